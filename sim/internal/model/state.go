package model

import "fmt"

// Capacity is a token bucket without its level.
type Capacity struct{ Rate, Burst int8 }

var nothing Capacity

// String writes the rate per tick and the burst.
func (c Capacity) String() string { return fmt.Sprintf("%d/t+%d", c.Rate, c.Burst) }

func (c Capacity) plus(o Capacity) Capacity  { return Capacity{c.Rate + o.Rate, c.Burst + o.Burst} }
func (c Capacity) minus(o Capacity) Capacity { return Capacity{c.Rate - o.Rate, c.Burst - o.Burst} }

func (c Capacity) larger(o Capacity) Capacity {
	return Capacity{max(c.Rate, o.Rate), max(c.Burst, o.Burst)}
}

func (c Capacity) smaller(o Capacity) Capacity {
	return Capacity{min(c.Rate, o.Rate), min(c.Burst, o.Burst)}
}

func (c Capacity) covers(o Capacity) bool { return c.Rate >= o.Rate && c.Burst >= o.Burst }

// fill returns the level one tick later.
func (c Capacity) fill(level int8) int8 { return min(c.Burst, level+c.Rate) }

// state is everything that influences what can happen next. Times are the ticks that remain, and
// epochs count from the last confirmed one. So the number of states is finite.
type state struct {
	filled bool // the buckets have their tokens of this tick
	audit  int8 // level of the central bucket of the Bound
	level  int8 // of the pool
	sure   int8 // ticks for which all sleeping shares certainly sleep, as the leader knows
	due    int8 // ticks for which the pool refills later, if all shares have slept in them
	side   [2]side
}

// side is one region: what the ledger and the leader know of it, its messages, and its store.
type side struct {
	// The ledger.
	open    bool     // there is a session
	gone    bool     // no store uses the session any more
	lease   Capacity // confirmed; without one, the standing share
	flying  bool     // an assignment is in flight, with epoch 1
	flight  parcel
	silent  bool
	silence int8 // ticks since the mark, at most a life

	// The leader's memory.
	timer int8 // ticks until the session may be ended
	heard int8 // ticks for which the region's share certainly sleeps

	// The network.
	answered bool // the region has answered the assignment in flight
	returned int8 // the tokens it surrendered
	stray    bool // the session of flight has ended, but flight can still arrive
	late     late // an answer that has not arrived yet

	// The store.
	bond     bond // the session it has
	deposed  bool // it uses a leader that has been replaced; only for noLeadershipCheck
	deadline int8 // ticks until its lease expires
	trust    int8 // ticks for which the shares of others certainly sleep
	wake     int8 // ticks until its own share wakes
	stored   int8 // the next value of heard, when the leader learns that the last answer was stored
	held     Capacity
	epoch    int8 // of the last assignment applied: 0 confirmed, 1 the one in flight
	tokens   int8
	// spare is the level while the lease has expired. The record in the store is cut only when
	// somebody takes a token. Until then a renewal brings back the full record.
	spare int8
}

// parcel is the content of an assignment.
type parcel struct {
	lease  Capacity
	credit int8
}

// late is an answer that has not arrived yet.
type late struct {
	sent  bool
	trust int8 // the value of sure in it
	age   int8 // ticks since the sync
}

// bond is the session of a store: none, the last one that ended, or the open one.
type bond int8

const (
	unbound bond = iota
	before
	current
)

func name(i int) string { return string(rune('A' + i)) }

// initial returns the first state: every bucket is full.
func (c *Config) initial() state {
	s := state{audit: c.Limit.Burst, sure: c.asleep()}
	for i, share := range c.Shares {
		r := &s.side[i]
		r.lease, r.held, r.tokens = share, share, share.Burst
	}
	s.level = c.pool(&s).Burst
	return s
}

// broken returns which invariant a state breaks, "" for none.
func (c *Config) broken(s *state) string {
	if s.audit < 0 {
		return "more was admitted than the Bound allows"
	}
	if c.BoundOnly {
		return ""
	}
	sum := nothing
	if c.gains(s) {
		sum.Rate = max(0, c.pool(s).Rate)
	}
	for i := range s.side {
		r := &s.side[i]
		sum = sum.plus(c.inForce(r, i))
		switch {
		case r.bond == before && c.leased(r):
			return name(i) + " outlives the session that its lease belongs to"
		case r.epoch < 0 || r.epoch > 1 || r.epoch == 1 && r.bond == current && !r.flying:
			return name(i) + " applied an epoch that the ledger has not given out"
		case r.bond == current && (r.gone || r.epoch == 0 && r.held != r.lease || r.epoch == 1 && r.held != r.flight.lease):
			return name(i) + " holds a lease that the ledger does not count"
		case r.tokens < 0 || r.tokens > r.held.Burst || r.spare > c.Shares[i].Burst:
			return name(i) + " has more tokens than burst"
		}
	}
	switch {
	case !c.Limit.covers(sum):
		return fmt.Sprintf("the regions' buckets and the pool gain %v together, the limit is %v", sum, c.Limit)
	case s.level < 0 || s.level > max(0, c.pool(s).Burst):
		return fmt.Sprintf("the pool is %v with %d tokens", c.pool(s), s.level)
	}
	return ""
}
