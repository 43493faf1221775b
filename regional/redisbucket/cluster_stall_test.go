package redisbucket

import (
	"errors"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

func TestCallsToAllNodesFailFastWhileOneHangs(t *testing.T) {
	t.Parallel()
	const timeout = time.Second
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
	eventually(t, "a reading and a lease fail before the timeout", func() bool {
		began := time.Now()
		_, stateErr := s.State(t.Context())
		_, applyErr := leaseIn(onLastNode)
		return errors.Is(stateErr, enforce.ErrStoreDown) && errors.Is(applyErr, enforce.ErrStoreDown) && time.Since(began) < timeout
	})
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
