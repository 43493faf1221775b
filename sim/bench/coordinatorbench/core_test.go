package coordinatorbench_test

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hashicorp/raft"

	"github.com/quorate/quorate/coordinator/core/fsm"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/core/planner"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// epoch is the Unix time at which a core starts.
const epoch = 1_800_000_000 * quota.Second

// core is a leader's state machine and budget planner, without Raft and a network, in virtual time. On a real leader,
// syncs and leases wait for this work.
type core struct {
	state   *fsm.FSM
	ledger  *ledger.Ledger
	keeper  planner.Bookkeeper
	now     quota.Micros
	regions []string
	// lastBatch has the id of the last booked batch of each region's lines.
	lastBatch map[string]*[usage.Shards]uint64
	// err is the first error. After it, no figure is valid.
	err error
}

// newCore returns a cluster whose regions use the rules, and have their default allowances.
func newCore(regions int, sources []quota.Source) *core {
	c := &core{
		state: fsm.New(), keeper: planner.NewBookkeeper(), now: 10 * quota.Second,
		lastBatch: map[string]*[usage.Shards]uint64{},
	}
	c.state.View(func(l *ledger.Ledger) { c.ledger = l })
	var shares quota.Shares
	for i := range regions {
		name := fmt.Sprintf("r%02d", i)
		c.regions = append(c.regions, name)
		c.lastBatch[name] = new([usage.Shards]uint64)
		shares = append(shares, quota.Share{Region: name, Weight: 1})
	}
	c.commit(ledger.Found{Cluster: "bench", Shares: shares, Version: quota.NewestVersion})
	for _, name := range c.regions {
		c.commit(ledger.OpenSession{Region: name, Incarnation: name})
	}
	c.commit(ledger.SetRules{Sources: sources})
	c.rollOut(c.regions, regions)
	for _, name := range c.regions {
		for c.round(name, nil) {
		}
		if len(c.ledger.Current().Rules().Budgets()) > 0 && !c.ledger.Books().Holds(name) {
			c.fail(fmt.Errorf("%s received no default allowances", name))
		}
	}
	c.sweep()
	return c
}

func (c *core) fail(err error) { c.err = cmp.Or(c.err, err) }

// commit encodes one log entry, and applies it.
func (c *core) commit(ops ...ledger.Op) {
	result := c.apply(ledger.Batch{Term: 1, At: c.now, Ops: ops})
	for i := range ops {
		c.fail(result.Err(i))
	}
}

func (c *core) apply(b ledger.Batch) ledger.Result {
	data, err := fsm.Encode(b)
	if err != nil {
		return ledger.Result{Refused: err}
	}
	applied := c.state.Apply(&raft.Log{Index: c.ledger.Index() + 1, Data: data})
	result, ok := applied.(ledger.Result)
	if !ok {
		return ledger.Result{Refused: fmt.Errorf("apply an entry: %v", applied)}
	}
	return result
}

// rollOut offers the newest configuration to some regions in one entry. They adopt it in groups, one for each entry.
func (c *core) rollOut(regions []string, group int) {
	var offers, adoptions []ledger.Op
	for _, name := range regions {
		offers = append(offers, ledger.Offer{Region: name, Version: c.ledger.Current().Version})
		adoptions = append(adoptions, ledger.Adopted{Region: name, Version: c.ledger.Current().Version})
	}
	c.commit(offers...)
	c.sweep()
	for some := range slices.Chunk(adoptions, group) {
		c.commit(some...)
	}
}

func (c *core) sweep() {
	for c.keeper.Sweep(c.now, c.ledger.Books()) {
	}
}

// round books a batch of each of a region's lines, with one token for each key. It reports whether the answers had any
// hints or allowances, or have reset a line.
func (c *core) round(region string, keys []quota.Key) (hasNews bool) {
	last := c.lastBatch[region]
	req := &usage.Request{Wall: epoch + c.now}
	for shard, id := range last {
		req.Batches = append(req.Batches, usage.Batch{Shard: shard, ID: id + 1, Prev: id})
	}
	for _, k := range keys {
		b := &req.Batches[usage.ShardOf(k)]
		b.Entries = append(b.Entries, usage.Entry{Key: k, Net: quota.Token, Made: req.Wall, Latest: req.Wall})
	}
	for len(req.Batches) > 0 && c.err == nil {
		answers := c.book(region, req)
		if len(answers) == 0 {
			c.fail(fmt.Errorf("no batch of %s was booked", region))
		}
		for _, a := range answers {
			last[a.Shard] = a.Last
			hasNews = hasNews || a.Last != a.To || len(a.Hints)+len(a.Table.Defaults)+len(a.Table.Exceptions) > 0
		}
		req.Batches = slices.DeleteFunc(req.Batches, func(b usage.Batch) bool { return b.Prev != last[b.Shard] })
	}
	return hasNews
}

func (c *core) book(region string, req *usage.Request) []usage.Answer {
	round, err := c.keeper.Open(c.ledger, planner.Sender{Region: region, Incarnation: region}, req)
	if err != nil {
		c.fail(err)
		return nil
	}
	for c.keeper.Plan(c.now, req.Wall, c.ledger.Books(), round) {
	}
	c.commit(ledger.Post{Command: round.Command})
	return c.keeper.Answer(c.now, c.ledger.Books(), round).Answers
}
