package planner

import (
	"slices"

	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// division is one key while it is planned. The operations of the plan are applied at once to a copy of its account.
type division struct {
	account     *ledger.Draft
	key         quota.Key
	limit       quota.Limit
	orphaned    bool
	exists      bool           // the account exists
	fixedWindow bool           // there is no refill, see fixedwindow.go
	pool        quota.Capacity // negative while regions have to give capacity back
	level       quota.Tokens   // of the pool
	scale       scale
	allocations []*allocation
	inReach     []*allocation // see reachable
	parts       []int64       // buffer of split
	deferred    bool          // a change has to wait: plan the key again soon
	lacksTokens bool          // the pool lacks tokens, and regions give some back
	lacksRate   bool          // some region gets less rate than it needs
	turn        uint64        // a random number for burstTurn and tokenTurn
}

// allocation is what one region has of the key, and what it should have.
type allocation struct {
	region string
	weight int64
	rank   uint64
	// share is the standing share that the ledger counts. nextShare is that of the newest
	// configuration; the region may adopt it when there is room for it.
	share, nextShare quota.Capacity
	canSleep         bool // the lease may be smaller than the share
	neverRefills     bool // the key is a fixed window
	held             bool // holding is set
	holding          ledger.Holding
	session          quota.SessionID
	incarnation      string // of the session
	// reachable is set if the region would probably confirm an assignment.
	reachable bool
	adopting  bool // the region may be adopting another share, and gets no slots of a sliding window before it has
	lostLease bool // the region's store has lost its lease
	// mustStayAwake keeps the share from sleeping: an agent does not reach the region's store, or
	// may not have read yet that there is a session, or the region can get nothing else.
	mustStayAwake bool
	full          bool // the region can get no more than its share, see ledger.Full

	// What the region needs, and what it should get.
	idleFor    quota.Micros // time since the last request
	usedLately bool         // there were requests lately
	active     bool         // and the region needs more than its share, or has a lease
	asks       bool         // it has refused a request a moment ago, see demand.asks
	misses     bool         // and still has too few tokens for it
	denies     bool         // it has denied some of its last requests
	wish
	slots           // of a sliding window
	stock           // if tokens are divided, see divide_tokens.go
	fair, goal part // fair part of what is needed; the same plus a part of the surplus
	growth     part // part of what the pool can give now
}

// part is a part of a limit: the rate in micro-tokens a period, and the burst in whole
// tokens. These two dimensions are divided separately.
type part [2]int64

const (
	rate  = 0
	burst = 1
)

// partOf rounds the burst up.
func partOf(c quota.Capacity) part { return part{int64(c.Rate.Tokens), ceilTokens(c.Burst)} }

func (p part) sub(q part) part { return part{p[rate] - q[rate], p[burst] - q[burst]} }
func (p part) max(q part) part { return part{max(p[rate], q[rate]), max(p[burst], q[burst])} }
func (p part) min(q part) part { return part{min(p[rate], q[rate]), min(p[burst], q[burst])} }

// reserved returns what the ledger counts for the region (I1).
func (s *allocation) reserved() quota.Capacity {
	if !s.held {
		return s.share
	}
	return s.holding.Reserve(s.share, s.canSleep)
}

// arriving returns what the ledger will count when the assignment in flight is confirmed.
func (s *allocation) arriving() quota.Capacity {
	if c := s.holding.Flight.Lease; s.canSleep && !s.holding.Flight.Release {
		return c
	}
	return s.share.Max(s.holding.Flight.Lease)
}

// lease returns the confirmed lease, or the share if there is none.
func (s *allocation) lease() quota.Capacity {
	if s.leased() {
		return s.holding.Lease
	}
	return s.share
}

func (s *allocation) leased() bool   { return s.held && s.holding.Leased }
func (s *allocation) inFlight() bool { return s.held && s.holding.Flight != nil }

// assignable reports whether the region can get an assignment now.
func (s *allocation) assignable() bool { return s.reachable && !s.inFlight() }

// canGive reports whether the region has anything that can be recalled.
func (s *allocation) canGive() bool { return s.leased() || s.canSleep && !s.held && !s.share.IsZero() }

// awakeShare returns how much room the standing share needs, now and under the newest
// configuration. A sleeping share needs none.
func (s *allocation) awakeShare() part {
	if s.canSleep && s.held {
		return part{}
	}
	return partOf(s.share.Max(s.nextShare))
}

// floor returns what the region must keep: a share that cannot sleep, or one that has to grow,
// because the region adopts no configuration before there is room for its new share.
func (s *allocation) floor() part {
	if s.canSleep && s.share.Covers(s.nextShare) {
		return part{}
	}
	return s.awakeShare()
}

func (s *allocation) cur() part { return partOf(s.lease()) }

// ceilTokens rounds up to whole tokens.
func ceilTokens(t quota.Tokens) int64 { return (t + quota.Token - 1).Floor() }

// reachable returns the allocations of the reachable regions.
func (t *division) reachable() []*allocation {
	if t.inReach == nil {
		t.inReach = slices.DeleteFunc(slices.Clone(t.allocations), func(s *allocation) bool { return !s.reachable })
	}
	return t.inReach
}

// read reads from the account what an operation for a region has changed.
func (t *division) read(s *allocation) {
	s.holding, s.held = t.account.Holding(s.region)
	t.pool, t.level = t.account.Pool(), t.account.Level()
}

// fits reports whether the pool has enough to raise region s to c.
func (t *division) fits(c quota.Capacity, s *allocation) bool {
	growth, pool := c.Sub(s.reserved()), t.pool
	return growth.Rate.Tokens <= max(pool.Rate.Tokens, 0) && growth.Burst <= max(pool.Burst, 0)
}

// spare returns what the pool can give away, in whole tokens of burst.
func (t *division) spare() part {
	p := t.pool
	return part{max(int64(p.Rate.Tokens), 0), max(p.Burst, 0).Floor()}
}

// total returns the whole limit.
func (t *division) total() part { return part{int64(t.limit.Rate.Tokens), t.scale.burst} }

// confirm plans the end of an assignment that the region has answered.
func (t *division) confirm(s *allocation, answer quota.Applied) ledger.Confirm {
	op := ledger.Confirm{
		Region: s.region, Session: s.session, Key: t.key, Epoch: s.holding.Epoch, Surrendered: answer.Surrendered, InUse: answer.InUse,
	}
	t.account.Confirm(op, s.incarnation)
	t.read(s)
	return op
}

// assign plans a lease. If the burst grows, credit fills the growth as far as the pool has
// tokens. If tokens are divided, the credit is only what the region should get, plus what no
// longer fits into the smaller pool.
func (t *division) assign(s *allocation, p part, credit bool) ledger.Assign {
	op := ledger.Assign{Lease: t.capacity(s, p)}
	growth := op.Lease.Burst - s.reserved().Burst
	if credit && growth > 0 {
		op.Credit = max(0, min(t.level, growth))
		if t.scale.dividesTokens {
			kept := max(0, t.pool.Burst-growth)
			op.Credit = min(op.Credit, max(quota.Whole(uint64(s.fromPool)), t.level-kept))
		}
	}
	return t.send(s, op)
}

// release plans the end of a lease. If this wakes the share, the share gets tokens from the pool, credit at most.
func (t *division) release(s *allocation, credit quota.Tokens) ledger.Assign {
	credit = max(0, min(t.level, credit, s.share.Burst-s.reserved().Burst))
	return t.send(s, ledger.Assign{Lease: s.share, Release: true, Credit: credit})
}

// send plans an assignment for a region, and returns it with all its fields.
func (t *division) send(s *allocation, op ledger.Assign) ledger.Assign {
	op.Region, op.Session, op.Key, op.Prev = s.region, s.session, t.key, s.holding.Epoch
	t.account.Assign(op)
	t.exists = true
	t.read(s)
	return op
}

// capacity turns p into a lease for region s. It is limited to what the pool can add, and is at
// least the share if that cannot sleep.
func (t *division) capacity(s *allocation, p part) quota.Capacity {
	c := quota.Capacity{Rate: quota.Rate{Tokens: quota.Tokens(max(p[rate], 0)), Per: t.limit.Rate.Per}, Burst: quota.Whole(uint64(max(p[burst], 0)))}
	most := s.reserved()
	spare := t.pool
	c.Rate.Tokens = min(c.Rate.Tokens, most.Rate.Tokens+max(spare.Rate.Tokens, 0))
	c.Burst = min(c.Burst, most.Burst+max(spare.Burst, 0))
	if s.canSleep {
		return c
	}
	return c.Max(s.share)
}
