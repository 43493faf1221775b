package coordinatorbench_test

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

func TestASnapshotHasOneShardInMemory(t *testing.T) {
	c := newCore(3, usualPlan.sources())
	empty := ownHeap()
	c.addRecords(10_000)
	full := ownHeap()
	sink := snapshotSink{weighEvery: 1 << 20}
	c.snapshot(&sink)
	if extra := (sink.peak - full) / (full - empty); c.err != nil || extra <= 0 || extra > 0.25 {
		t.Errorf("a snapshot adds %.2f of the heap, want at most 0.25; error: %v", extra, c.err)
	}
}

// addRecords gives each customer a record, usage, and an allowance in each region.
func (c *core) addRecords(customers int) {
	for first := 0; first < customers; first += customersPerCall {
		m := &budget.Amendment{At: epoch + c.now, Who: "billing"}
		for n := first; n < min(first+customersPerCall, customers); n++ {
			m.Changes = append(m.Changes, budget.Change{
				Key: usualPlan.key(n), Limit: new(quota.Whole(uint64(limitOf(n)))), Anchor: new(rules.Date(20250102 + n%27)),
			})
		}
		c.commit(ledger.Post{Command: c.keeper.Amend(c.now, epoch+c.now, c.ledger.Books(), m)})
	}
	for _, keys := range usualPlan.rounds(customers) {
		c.round(c.regions[0], keys)
	}
	c.settle()
	allowances := 0
	for _, line := range c.ledger.Books().Snapshot().Lines {
		allowances += len(line.Now.Exceptions)
	}
	if allowances < customers {
		c.fail(fmt.Errorf("%d records have only %d allowances", customers, allowances))
	}
}

// settle runs rounds until all regions have their hints and allowances.
func (c *core) settle() {
	for hasNews := true; hasNews; {
		hasNews = false
		c.sweep()
		for _, name := range c.regions {
			hasNews = c.round(name, nil) || hasNews
		}
	}
}

func (c *core) snapshot(sink *snapshotSink) {
	s, err := c.state.Snapshot()
	if err == nil {
		err = s.Persist(sink)
		s.Release()
	}
	c.fail(err)
}

// snapshotSink discards a snapshot. Unless weighEvery is 0, it measures the live heap after so many bytes.
type snapshotSink struct {
	bytes, weighEvery, weighAt int
	peak                       float64
}

func (s *snapshotSink) Write(p []byte) (int, error) {
	s.bytes += len(p)
	if s.weighEvery > 0 && s.bytes >= s.weighAt {
		s.peak = max(s.peak, ownHeap())
		s.weighAt += s.weighEvery
	}
	return len(p), nil
}

func (*snapshotSink) Close() error  { return nil }
func (*snapshotSink) ID() string    { return "" }
func (*snapshotSink) Cancel() error { return nil }
