package ledger

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

const (
	// MaxEdits is how many edits of the rules the history has, and how many of regions.
	MaxEdits = 50
	// maxHistoryBytes bounds the documents in the history. There is always room for those of two versions.
	maxHistoryBytes = 2 * rules.MaxBytes
)

// Edit is one edit of the rules or of a region, or an upgrade of the cluster.
type Edit struct {
	Rules     uint64 // the version of the rules that it made, 0 for other edits
	Config    uint64 // the version of the configuration that it made
	Origin    Origin
	Sources   []quota.Source // the documents of this version of the rules
	Forgotten bool           // Sources are not kept any more
	// Raised is set for an upgrade to quota.SettlementVersion or later. Read it through Upgraded.
	Raised Versions
}

// Versions are the cluster versions before and after an upgrade.
type Versions struct{ From, To quota.ClusterVersion }

// String describes the upgrade for operators.
func (v Versions) String() string { return fmt.Sprintf("cluster version %d → %d", v.From, v.To) }

// Reaches reports whether the upgrade has brought the cluster to a version, or past it.
func (v Versions) Reaches(version quota.ClusterVersion) bool {
	return v.From < version && version <= v.To
}

// Upgraded returns the versions of an upgrade, and the zero value for any other edit.
func (e Edit) Upgraded() Versions {
	if e.Rules > 0 || e.Raised != (Versions{}) {
		return e.Raised
	}
	// Frozen: up to cluster version 15, an upgrade has its numbers only in this text.
	var v Versions
	if _, err := fmt.Sscanf(e.Origin.Change, "cluster version %d → %d", &v.From, &v.To); err != nil {
		return Versions{}
	}
	return v
}

// edits is the history, oldest first, with its hash. The slice is never changed in place, because
// snapshots share it.
type edits struct {
	all  []Edit
	hash [32]byte
}

func newEdits(all []Edit) edits {
	if len(all) == 0 {
		return edits{}
	}
	return edits{all, sha256.Sum256(appendList(nil, all, appendEdit))}
}

// with returns the history with one more edit. It forgets edits beyond MaxEdits, and the
// oldest documents beyond maxHistoryBytes.
func (h edits) with(e Edit) edits {
	all := append(slices.Clone(h.all), e)
	same := func(old Edit) bool { return (old.Rules > 0) == (e.Rules > 0) }
	count := 0
	for _, old := range all {
		if same(old) {
			count++
		}
	}
	if count > MaxEdits {
		i := slices.IndexFunc(all, same)
		all = slices.Delete(all, i, i+1)
	}
	size := 0
	for i := len(all) - 1; i >= 0; i-- {
		for _, s := range all[i].Sources {
			size += len(s.Name) + len(s.Text)
		}
		if size > maxHistoryBytes {
			all[i].Sources, all[i].Forgotten = nil, all[i].Rules > 0
		}
	}
	return newEdits(all)
}
