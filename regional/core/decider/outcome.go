package decider

import (
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/decider/internal/cache"
	"github.com/quorate/quorate/regional/core/decider/internal/coldstart"
)

// outcome holds the results of one request so far. It mirrors the request's plan, which does not change, so that a
// stage can discard results and ask again:
//
//	outcome   the request
//	group     its enforced rules, or its shadow rules
//	count     one key under one rule, such as user=ann (in the plan: a claim)
//	item      one limit of that rule, such as 10 a second (in the plan: a question)
type outcome struct {
	plan              *plan
	counts            []count // one for each claim
	items             []item  // one for each question
	enforced, shadows group   // each count is in one of them, unless it is that of a meter
	meters            []*item
	groups            []quotaGroup // one for each of the plan's
	last              step         // the last take

	path     path
	blocked  time.Duration // how long the store was waited for at most, without an answer
	degraded bool          // the in-memory fallback has answered
	resumed  bool          // the request has waited
	timedOut bool          // Decision.TimedOut
	// chargedDenied says that a limit was charged a cost that it has not admitted.
	chargedDenied bool
	// owesStore says that the in-memory fallback has taken such a cost for a rate limit.
	owesStore bool

	heldSince quota.Micros // the result of holdsBegin, 0 until it is needed
}

// path says whether a request may still use tokens that the agent has prefetched. Their expiry is checked against the
// request's start time, which is out of date after a store call or a wait. The value only increases.
type path uint8

const (
	noPath   path = iota // nothing was asked, or the cache has denied
	fastPath             // prefetched tokens have paid for something
	slowPath             // it has called the store or waited, and must not use prefetched tokens
)

// group has the counts of the enforced rules, or of the shadow rules, in request order. They share a store call.
type group struct {
	shadow bool
	counts []*count
	items  []*item
	again  bool // they were asked before, so only the store may answer
}

// count is the outcome of a claim: one cost against all limits of a rule, which are charged together.
type count struct {
	*claim
	items      []item
	quotaGroup *quotaGroup // nil outside of one
	charged    bool
	billed     bool // shadow mode has served it, and only its budgets are charged
}

// item is the outcome of a question: one cost against one limit of one key.
type item struct {
	// question is normally the plan's. A stage may substitute a variant: an overdraft, or one with the customer's
	// custom limit.
	*question
	planned     *question // the plan's
	count       *count
	budgetState *budgetState // nil for a rate limit

	state      state
	lateBy     time.Duration      // by how much its delay is too long, if it is tooLate
	prospect   coldstart.Prospect // zero unless it was denied since it was last pending
	basis      basis
	v          bucket.Verdict // the last one; zero if unasked
	answeredAt quota.Micros   // the store's clock for v, 0 if the cache has answered
	waited     bool           // Demand was told that the request waits for it

	paidRemotely bool // another bucket has paid, so the last take only probed this one
	isUnpaid     bool // the fallback admits it before any bucket has paid
	isForfeited  bool // its budget has counted all of its denied cost
	needsLease   bool // too many remote charges are open
	isBystander  bool // another limit, which is spent in all regions, has denied the request

	elsewhere      quota.Tokens  // the tokens of the key outside of this region
	elsewhereKnown bool          // elsewhere is from the coordinator, and not assumed
	nextFree       time.Duration // how long until a slot of its sliding window is free in any region, 0 if unknown
	reach          reach         // zero unless an unreachable region holds tokens of the key
	advice         quota.Advice
}

// state is the outcome of one limit.
type state uint8

const (
	pending     state = iota // it is still to be asked, or to be asked again
	fits                     // its bucket has the cost. Whether that was charged is a matter of the whole count
	onOverdraft              // it admits by an overdraft: see overdraft.go
	excused                  // it was over, but that is not held against the client: see excuse
	// The remaining states are denials.
	short     // its bucket lacks the cost, or a policy denies
	tooLate   // its delay would be too long: see delay.go
	overdrawn // its cost was already spent and is charged, but was more than was left: see spent.go
)

// basis says where the verdict of an item is from.
type basis uint8

const (
	unasked     basis = iota
	inSession         // the store or the cache, while the region had a session
	partitioned       // the same without a session
	local             // the fallback
)

// reset begins the outcome of a plan, and reuses the slices of the last one.
func (o *outcome) reset(p *plan) {
	clear(o.counts)
	clear(o.items)
	*o = outcome{
		plan:     p,
		counts:   slices.Grow(o.counts[:0], len(p.claims))[:len(p.claims)],
		items:    slices.Grow(o.items[:0], len(p.questions))[:len(p.questions)],
		enforced: group{counts: o.enforced.counts[:0], items: o.enforced.items[:0]},
		shadows:  group{counts: o.shadows.counts[:0], items: o.shadows.items[:0], shadow: true},
		meters:   o.meters[:0],
		last:     o.last.emptied(),
	}
	for i := range o.counts {
		c, g := &o.counts[i], &o.enforced
		if c.claim = &p.claims[i]; c.rule.Shadow {
			g = &o.shadows
		}
		c.items = o.items[c.first : c.first+c.n]
		items := &o.meters
		if !c.meter {
			g.counts = append(g.counts, c)
			items = &g.items
		}
		for j := range c.items {
			it, q := &c.items[j], &p.questions[c.first+j]
			it.question, it.planned, it.count = q, q, c
			*items = append(*items, it)
			if q.budget {
				it.budgetState = budgetStateOf(q, o.items[:c.first+j])
			}
		}
	}
	if len(p.groups) > 0 {
		o.formGroups()
	}
}

// over reports whether the request is denied, as far as is known. A normal rule that is over denies it. For rules in
// quota_mode, see alternatives.go.
func (o *outcome) over() bool {
	if slices.ContainsFunc(o.enforced.counts, func(c *count) bool { return !c.quota && c.over() }) {
		return true
	}
	return o.plan.hasAlternatives && o.quotasDeny()
}

// askAgain resets the items of a group to pending, for a retry that bypasses the cache.
func (o *outcome) askAgain(g *group) {
	o.path, g.again = slowPath, true
	for _, it := range g.items {
		it.state, it.lateBy, it.prospect = pending, 0, coldstart.Prospect{}
	}
}

// over reports whether a limit of the count denies.
func (c *count) over() bool {
	for i := range c.items {
		if c.items[i].over() {
			return true
		}
	}
	return c.early != ""
}

// open reports whether the count is neither charged nor denied.
func (c *count) open() bool { return !c.charged && !c.isOut() }

// pays reports whether the count is to be charged if its request is admitted.
func (c *count) pays() bool { return !c.isCheck && !c.isOut() }

func (it *item) over() bool { return it.state >= short }

// connected reports whether the region had a session when the store or the cache answered.
func (it *item) connected() bool { return it.basis == inSession }

// setVerdict records the verdict on the item's ask, and where it came from.
func (it *item) setVerdict(v *bucket.Verdict, b basis) {
	it.v, it.basis, it.state = *v, b, short
	if v.Admitted {
		it.state = fits
	}
}

// recordProbe takes the verdict on a probe, and stores the one that the item's real cost would get. It leaves it.state.
func (it *item) recordProbe(v *bucket.Verdict, at quota.Micros, b basis) {
	it.v, it.answeredAt, it.basis = rejudge(&it.ask, v), at, b
}

// rejudge evaluates an ask against the bucket level in an earlier verdict, without a store call.
func rejudge(a *bucket.Ask, v *bucket.Verdict) bucket.Verdict {
	return bucket.Judge(a, cache.BalanceOf(v), false)
}
