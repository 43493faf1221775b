package main

import (
	"context"
	"fmt"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// measureSnapshot measures a snapshot of customers with records and allowances.
func measureSnapshot(_ context.Context, o options) ([]figure, error) {
	c := newCore(3, usualPlan.sources())
	empty := ownHeap()
	c.addRecords(o.customers)
	full := ownHeap()

	var counting snapshotSink
	writing := cpuMillis(func() { c.snapshot(&counting) })
	weighing := snapshotSink{weighEvery: 1 + counting.bytes/8}
	c.snapshot(&weighing)
	return []figure{
		{"snapshot, CPU µs", 1000 * writing / float64(o.customers)},
		{"extra live heap during a snapshot, %", 100 * (weighing.peak - full) / (full - empty)},
	}, c.err
}

// measureUpkeep measures a rename and pending wants, with a tenth of the customers.
func measureUpkeep(_ context.Context, o options) ([]figure, error) {
	customers := max(1, o.customers/10)
	c := newCore(3, usualPlan.sources())
	c.addRecords(customers)
	each := 1000 / float64(customers)
	figures := []figure{
		{"rename, until all allowances have followed, CPU µs", cpuMillis(func() { c.rename(customers) }) * each},
	}
	c.wantTooMuch(min(customers, 8000))
	return append(figures, figure{"empty round with up to 8,000 hopeless wants, CPU ms", c.roundMillis(nil)}), c.err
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
		c.commit(ledger.Post{Posting: c.keeper.Amend(c.now, epoch+c.now, c.ledger.Books(), m)})
		c.keeper.Amended(c.now, c.ledger.Books(), m)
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

const renamedPlan plan = "monthly"

func (c *core) rename(customers int) {
	c.commit(ledger.SetRules{Sources: renamedPlan.sources()})
	books := c.ledger.Books()
	for books.Behind() != 0 && c.err == nil {
		c.commit(ledger.Post{Posting: budget.Posting{Turn: books.NextTurn(books.Behind())}})
	}
	c.settle()
	c.rollOut(c.regions, adoptionsPerEntry)
	c.settle()
	for range budget.Shards { // each posting without bookings finds one shard free of old allowances
		c.commit(ledger.Post{})
	}
	if last := renamedPlan.key(customers - 1); books.Usage(last).Customer.Record == nil {
		c.fail(fmt.Errorf("the rename has not moved the record to %s", last))
	}
}

// wantTooMuch has requests wait for more than their customers' limits.
func (c *core) wantTooMuch(customers int) {
	const cost = 2_000_000 * quota.Token
	var wants []budget.Want
	for n := range customers {
		wants = append(wants, budget.Want{Key: renamedPlan.key(n), Least: cost, Total: cost, Made: epoch + c.now})
	}
	c.round(c.regions[1], nil, wants...)
	c.settle()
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
