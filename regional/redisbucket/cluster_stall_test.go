package redisbucket

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

func TestCallsToAllNodesFailFastWhileOneHangs(t *testing.T) {
	t.Parallel()
	const timeout = 2 * time.Second
	c := redistest.RunCluster(t, 3, false)
	s := openAt(t, c.URL(), func(cfg *Config) { cfg.Timeout, cfg.Budget = timeout, 100*time.Millisecond })
	st := connected(t, s)
	share := full(per(0, day, 10))
	leaseIn := func(partition int) (applied bool, err error) {
		lease := quota.Assignment{Key: in(partition, 1)[0], Session: st.Session, Epoch: 1, Lease: share.Capacity}
		done, err := s.Apply(t.Context(), st.Incarnation, []bucket.ApplyAsk{{Assignment: lease, Standing: share}})
		return len(done) == 1, err
	}
	const onFirstNode, onLastNode = 0, partitions - 1

	succeed(t, c.Nodes[2].Pause())
	if _, err := s.State(t.Context()); !errors.Is(err, enforce.ErrStoreDown) {
		t.Fatalf("have %v, want a timeout", err)
	}
	var took []time.Duration
	for range 3 { // a busy machine may delay some
		began := time.Now()
		_, stateErr := s.State(t.Context())
		_, applyErr := leaseIn(onLastNode)
		took = append(took, time.Since(began))
		if !errors.Is(stateErr, enforce.ErrStoreDown) || !errors.Is(applyErr, enforce.ErrStoreDown) {
			t.Fatalf("have %v and %v, want both to fail", stateErr, applyErr)
		}
	}
	if slices.Min(took) >= timeout {
		t.Errorf("a reading and a lease take %v, want them to fail before the timeout", took)
	}
	eventually(t, "another node gets its lease", func() bool {
		applied, _ := leaseIn(onFirstNode)
		return applied
	})

	succeed(t, c.Nodes[2].Resume())
	eventually(t, "the same incarnation goes on", func() bool {
		now, err := s.State(t.Context())
		return err == nil && now.Incarnation == st.Incarnation
	})
}
