package planner

import (
	"errors"
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/text/shell"
)

// Bookkeeper processes budget rounds on the leader for one term. It is internal to quorate: coordinators drive it from
// goroutines, and the simulator from its event loop. It is not safe for concurrent use.
//
//	an agent's round     Open ──► Plan, while it returns true ──► commit its Command ──► Answer
//	an agent's poll      Poll, and again after its wait and after each Answer, Sweep or Tick
//	each TickEvery       Tick ──► commit its commands
//	after each entry     Sweep, while it returns true
//
// Sweep does one shard at a time, so that a driver can let others use the ledger in between.
type Bookkeeper struct{ *budget.Planner }

// NewBookkeeper returns a Bookkeeper for a new term.
func NewBookkeeper() Bookkeeper { return Bookkeeper{budget.NewPlanner()} }

// Sender identifies the agent that makes a budget call.
type Sender struct {
	Cluster, Region string
	// Incarnation is that of the agent's last answered sync. NextIncarnation is empty unless its store has begun another
	// one since, as after a failover.
	Incarnation, NextIncarnation string
}

// usesStoreOf reports whether a session belongs to the sender's store. After a failover, any agent's sync can move the
// session to the next incarnation while a round is on its way, so both count.
func (from Sender) usesStoreOf(s *ledger.Session) bool {
	return s.Incarnation == from.Incarnation || s.Incarnation == from.NextIncarnation
}

// ErrSender is returned if an agent belongs to another cluster, or uses a different store from the rest of its region.
var ErrSender = errors.New("the agent was rejected")

// validate returns an error if the sender must be rejected. forStore is set if it acts on behalf of its region's store.
// Regions that have no session or are being removed are accepted, because their usage must be committed.
func (from Sender) validate(l *ledger.Ledger, forStore bool) error {
	r := l.Region(from.Region)
	switch {
	case from.Cluster != "" && from.Cluster != l.Cluster():
		return fmt.Errorf("%w: this is cluster %s and the agent belongs to cluster %s; check its coordinator addresses",
			ErrSender, l.Cluster(), from.Cluster)
	case r == nil:
		return fmt.Errorf("%w %q; add it with `quoratectl regions add %s`",
			ledger.ErrUnknownRegion, from.Region, shell.Quote(from.Region))
	case forStore && r.Session != nil && !from.usesStoreOf(r.Session) && !l.Leaves(r):
		return fmt.Errorf("%w: region %s has a live session with store %s, but this agent uses store %s; "+
			"point all agents of the region at one Redis, or wait until the session ends",
			ErrSender, r.Name, r.Session.Incarnation, from.Incarnation)
	}
	return nil
}

// Round is the state of an agent's round, from request to response.
type Round struct {
	// Command accumulates the output of Plan.
	Command budget.Command

	region string
	req    *usage.Request
	wants  [usage.Shards][]usage.Want
	// planned is the number of req's batches in Command.
	planned int
	// bytes is the estimated size of Command.
	bytes int
}

// commandBytes is a soft limit on a command's size, above which no more batches or wishes are added. It leaves enough
// space in the log entry for the largest batch.
const commandBytes = 2 << 20

// Open validates the sender and starts a round.
func (Bookkeeper) Open(l *ledger.Ledger, from Sender, req *usage.Request) (*Round, error) {
	if err := from.validate(l, len(req.Batches) > 0); err != nil {
		return nil, err
	}
	r := &Round{region: from.Region, req: req}
	for _, w := range req.Wants {
		shard := usage.ShardOf(w.Key)
		r.wants[shard] = append(r.wants[shard], w)
	}
	return r, nil
}

// Plan plans the next batch of a round, and reports whether to call it again. Omitted batches are not acknowledged, so
// the agent resends them. wall is the leader's clock, in Unix time.
func (k Bookkeeper) Plan(now, wall quota.Micros, b *budget.Books, r *Round) (more bool) {
	if !r.Writes() {
		return false
	}
	single := *r.req
	single.Batches = r.req.Batches[r.planned:min(r.planned+1, len(r.req.Batches))]
	if len(single.Batches) > 0 {
		single.Wants = r.wants[single.Batches[0].Shard]
	}
	earlier := r.Command
	if r.planned > 0 { // the first call has handled them
		single.Copies = nil
	}
	r.Command = k.Receive(now, wall, b, r.region, &single)
	if len(r.Command.Bookings) == 0 { // there is only a handover, the region is gone, or the time is in doubt
		return false
	}
	booking := r.Command.Bookings[0]
	r.bytes += trim(&booking)
	r.Command.Bookings = append(earlier.Bookings, booking)
	if r.planned > 0 {
		r.Command.Copies = earlier.Copies
	}
	r.planned++
	return r.planned < len(r.req.Batches) && r.bytes < commandBytes
}

// trim truncates a booking's per-key wishes to commandBytes, and returns its estimated size. The planner proposes the
// omitted keys again later.
func trim(bk *budget.Booking) (bytes int) {
	const overhead = 24
	for i, w := range bk.Wishes.Exceptions {
		bytes += len(w.Name) + overhead
		if bytes > commandBytes {
			bk.Wishes.Exceptions = bk.Wishes.Exceptions[:i]
			break
		}
	}
	for _, w := range bk.Wishes.Defaults {
		bytes += len(w.Name) + overhead
	}
	for _, s := range bk.WriteIDs {
		bytes += overhead + 4*len(s.Bounds)
	}
	for _, e := range bk.Entries {
		bytes += len(e.Key) + overhead
		if e.Made != 0 {
			bytes += overhead
		}
	}
	return bytes
}

// Writes reports whether Command must be committed before responding. A read-only round needs a leadership check
// instead.
func (r *Round) Writes() bool {
	return len(r.req.Batches)+len(r.req.Handed)+len(r.req.Deferred)+len(r.req.Copies) > 0
}

// Answer builds the response to a round.
func (k Bookkeeper) Answer(now quota.Micros, b *budget.Books, r *Round) usage.Response {
	return k.Planner.Answer(now, b, r.region, r.req)
}

// Poll evaluates an agent's long poll for lines that are due. left is how much longer the leader may hold the poll,
// initially budget.PollFor. The caller must respond when wait is 0.
func (k Bookkeeper) Poll(
	now, left quota.Micros, l *ledger.Ledger, from Sender,
) (due usage.Set, wait quota.Micros, err error) {
	if err := from.validate(l, true); err != nil {
		return 0, 0, err
	}
	due, wait = k.Due(now, l.Books(), from.Region)
	if due != 0 {
		return due, 0, nil
	}
	return 0, max(0, min(wait, left)), nil
}

// Tick returns the commands, if any, that advance the books' clock and close accounts. If they are not committed, a
// later tick finds the same accounts again.
func (k Bookkeeper) Tick(now, wall quota.Micros, b *budget.Books) []budget.Command {
	post, needed := k.Planner.Tick(now, wall, b)
	if !needed {
		return nil
	}
	return splitCommand(post)
}

// keysPerPost is how many maximum-length keys fit in a log entry, with a margin.
const keysPerPost = 128

// splitCommand splits a tick's command into parts that each fit in a log entry. Clients control the length of keys, and
// a single operation cannot span entries.
func splitCommand(tick budget.Command) []budget.Command {
	first := tick
	first.Forgive = nil
	first.Forget = nil
	first.Close = nil
	parts := []budget.Command{first}
	for keys := range slices.Chunk(tick.Forgive, keysPerPost) {
		parts = append(parts, budget.Command{Forgive: keys})
	}
	for keys := range slices.Chunk(tick.Forget, keysPerPost) {
		parts = append(parts, budget.Command{Forget: keys})
	}
	for keys := range slices.Chunk(tick.Close, keysPerPost) {
		parts = append(parts, budget.Command{Close: keys})
	}
	return parts
}
