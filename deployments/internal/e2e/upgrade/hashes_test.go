package upgrade

import (
	"errors"
	"fmt"
	"testing"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

var (
	errDiverged      = errors.New("the replicas have diverged")
	errNoCommonEntry = errors.New("no common log entry yet")
)

// stateHashes compares replicas while the log grows. A follower learns of a commit from the leader's next message,
// so under steady load it is never at the leader's index. Hashes are therefore kept from one poll to the next.
type stateHashes struct {
	// from is the highest log index of the first poll. Agreement on an earlier entry does not count.
	from uint64
	// seen has the hashes by node and log index.
	seen map[string]map[uint64]string
}

// add records a poll of all nodes. It returns nil once every pair of nodes has agreed on a recent entry.
func (h *stateHashes) add(poll []*quoratev1.NodeStatusResponse) error {
	if h.seen == nil {
		h.seen = map[string]map[uint64]string{}
		for _, s := range poll {
			h.from = max(h.from, s.GetAppliedIndex())
			h.seen[s.GetNode()] = map[uint64]string{}
		}
	}
	for _, s := range poll {
		if s.GetStateHash() != "" {
			h.seen[s.GetNode()][s.GetAppliedIndex()] = s.GetStateHash()
		}
	}
	var errs []error
	for i, a := range poll {
		for _, b := range poll[i+1:] {
			errs = append(errs, h.compare(a, b))
		}
	}
	return errors.Join(errs...)
}

// compare checks every recent entry at which both nodes were seen.
func (h *stateHashes) compare(a, b *quoratev1.NodeStatusResponse) error {
	agreed := false
	for index, hash := range h.seen[a.GetNode()] {
		other, ok := h.seen[b.GetNode()][index]
		if !ok || index < h.from {
			continue
		}
		if hash != other {
			return fmt.Errorf("%w: at entry %d %s has the state %s, and %s has %s",
				errDiverged, index, a.GetNode(), hash, b.GetNode(), other)
		}
		agreed = true
	}
	if !agreed {
		return fmt.Errorf("%w, from %d on: %s is at %d, and %s at %d",
			errNoCommonEntry, h.from, a.GetNode(), a.GetAppliedIndex(), b.GetNode(), b.GetAppliedIndex())
	}
	return nil
}

func TestReplicasAreComparedWhileTheLogGrows(t *testing.T) {
	type poll [3]struct {
		index uint64
		hash  string
	}
	first := poll{{5, "e"}, {4, "d"}, {4, "d"}}
	for _, tc := range []struct {
		name  string
		polls []poll
		want  error
	}{
		{"an idle log", []poll{{{5, "e"}, {5, "e"}, {5, "e"}}}, nil},
		{"followers trail the leader", []poll{first, {{6, "f"}, {5, "e"}, {5, "e"}}}, nil},
		{"a follower differs", []poll{first, {{6, "f"}, {5, "e"}, {5, "x"}}}, errDiverged},
		{"the leader differs", []poll{first, {{6, "f"}, {5, "x"}, {5, "x"}}}, errDiverged},
		{"a follower is stuck", []poll{first, {{6, "f"}, {5, "e"}, {4, "d"}}}, errNoCommonEntry},
		{"followers share only an old entry", []poll{first, {{6, "f"}, {5, "e"}, {6, "f"}}}, errNoCommonEntry},
		{"no hashes", []poll{{{5, ""}, {5, ""}, {5, ""}}}, errNoCommonEntry},
	} {
		t.Run(tc.name, func(t *testing.T) {
			var hashes stateHashes
			var err error
			for _, p := range tc.polls {
				var statuses []*quoratev1.NodeStatusResponse
				for i, node := range p {
					statuses = append(statuses, &quoratev1.NodeStatusResponse{
						Node: fmt.Sprint("n", i+1), AppliedIndex: node.index, StateHash: node.hash,
					})
				}
				err = hashes.add(statuses)
			}
			if !errors.Is(err, tc.want) {
				t.Errorf("have %v, want %v", err, tc.want)
			}
		})
	}
}
