package shed

import (
	"math"
	"slices"
	"time"
)

// permitPool holds the permits of the current round for one resource, and the admission queues that compete for them.
// The agent as a whole has one, and so has each shard of a Redis Cluster. The gate's lock guards it.
type permitPool struct {
	gate     *Gate
	queues   []*AdmissionQueue
	turn     int   // index of the admission queue that is served next
	permits  int   // left in this round; 0 while any request waits
	lowWater int   // at this many permits the next round is requested, so that they seldom run out
	stall    stall // the resource's most recent one
}

// sizeOfRound returns the maximum permits of the next round, and how many requests may wait for the next Redis batch.
func (p *permitPool) sizeOfRound() (permits, batch int) {
	if !slices.ContainsFunc(p.queues, (*AdmissionQueue).shedsShortDeadlines) {
		return p.gate.fullRound, math.MaxInt
	}
	permits = shortRoundPermitsPerProcessor * p.gate.cfg.Processors
	return permits, 2 * permits
}

// round replaces the permits, sheds the requests that have waited too long, and admits others in order of priority. It
// reports whether any still wait.
func (p *permitPool) round(now time.Duration, permits int, stalled time.Duration) (waiting bool) {
	if stalled > 0 {
		p.stall = stall{from: now - stalled, until: now}
	}
	p.permits = max(0, permits)
	p.lowWater = p.permits / 4
	for _, a := range p.queues {
		a.expire(now)
	}
	for kind := range kinds {
		p.serve(kind)
	}
	for _, a := range p.queues {
		a.endRound(now)
		waiting = waiting || a.held() > 0
	}
	return waiting
}

// serve spends permits on one kind of requests. It goes round-robin, so that a flood over HTTP does not starve gRPC.
func (p *permitPool) serve(kind Kind) {
	for empty := 0; empty < len(p.queues) && p.permits > 0; {
		q := &p.queues[p.turn].byKind[kind]
		p.turn = (p.turn + 1) % len(p.queues)
		if len(q.waiters) == 0 {
			empty++
			continue
		}
		empty = 0
		p.spendPermit()
		q.admitOldest()
	}
}

func (p *permitPool) spendPermit() {
	p.permits--
	if p.permits == p.lowWater {
		p.gate.askForRound()
	}
}

func (p *permitPool) releaseAll() {
	for _, a := range p.queues {
		a.releaseAll()
	}
}
