package remotecharge

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// Further charges are declined, so that no flood under one rule or from one region takes the leader from the others.
const (
	maxOpenPerKey    = 256
	maxOpenPerRule   = 1024
	maxOpenPerRegion = 2048
)

// Keys is what a Router needs of the planner.
type Keys interface {
	// View returns the buckets of a key with open charges. The router may change the result.
	View(k quota.Key) View
	// MoveLeases says that only a lease can serve some request for the key.
	MoveLeases(k quota.Key)
	// Tally returns a region's tally for the key and the cost of a charge, or nil if it cannot have one.
	Tally(region string, id quota.ChargeID) Tally
}

// Tally counts what is stranded of a key in a region whose store is unavailable.
type Tally interface {
	// Level returns the tokens that it can give.
	Level(now quota.Micros) quota.Tokens
	// Approve takes a cost if it has that much, and reports whether it has.
	Approve(now quota.Micros, cost quota.Tokens) bool
}

// Sender is the origin of a charge.
type Sender struct{ Region, Agent, Rule string }

// Forward is a charge for a region. Reply is a result for an agent.
type (
	Forward struct {
		Region string
		quota.RemoteCharge
	}
	Reply struct {
		Sender
		quota.ChargeResult
	}
)

// Router has the open charges of one term. It is not safe for concurrent use.
type Router struct {
	term, lastNumber uint64

	open             map[quota.Key][]*charge // oldest first; never empty
	byRule, byRegion map[string]int

	payers   map[string]*payer
	attempts map[quota.ChargeID]*attempt // that regions have not answered, by the leader's ID
	pool     poolQueue

	forwards []Forward
	replies  []Reply
	doubtful int // attempts without a known outcome, since the last TakeDoubtful
}

// charge is the charge of an agent.
type charge struct {
	quota.RemoteCharge
	from                Sender
	arrivedAt, deadline quota.Micros
	attempt             *attempt   // nil while no bucket is asked
	denials             []*attempt // at buckets that only seemed to have the cost
	closed              bool
}

// mayBePaidBy reports whether a region's bucket may pay. That of the sender has just denied the request, or is out of
// reach. But it may have recovered since an unpaid hit was admitted.
func (c *charge) mayBePaidBy(region string) bool {
	return region != c.from.Region || c.Purpose != quota.ForRequest
}

// isPromising reports whether a region is another one than the sender's, and has not denied the charge.
func (c *charge) isPromising(region string) bool {
	return region != c.from.Region && c.lastDenial(region) == nil
}

// lastDenial returns the last attempt that a bucket has denied, or nil.
func (c *charge) lastDenial(region string) *attempt {
	for _, a := range slices.Backward(c.denials) {
		if a.region == region {
			return a
		}
	}
	return nil
}

// attempt asks one bucket to pay.
type attempt struct {
	charge *charge
	region string // or Pool
	sentAt quota.Micros
}

// NewRouter returns the router of a Raft term.
func NewRouter(term uint64) *Router {
	return &Router{
		term: term, open: map[quota.Key][]*charge{}, byRule: map[string]int{}, byRegion: map[string]int{},
		payers: map[string]*payer{}, attempts: map[quota.ChargeID]*attempt{},
	}
}

// Accept takes a charge for the next Route of its key. It declines the charge, and returns false, if too many are open.
func (r *Router) Accept(now quota.Micros, from Sender, c quota.RemoteCharge) bool {
	open := r.open[c.ID.Key]
	if slices.ContainsFunc(open, func(o *charge) bool { return o.ID == c.ID }) {
		return true
	}
	if r.isFull(from, c.ID) {
		r.Decline(from, c.ID)
		return false
	}
	deadline := now + quota.MicrosOf(min(c.Within, quota.PaymentLife))
	r.open[c.ID.Key] = append(open, &charge{RemoteCharge: c, from: from, arrivedAt: now, deadline: deadline})
	r.byRule[from.Rule]++
	r.byRegion[from.Region]++
	return true
}

// isFull reports whether too many charges are open for another one. Those without a session get only half of the room
// of their key and rule, because during an outage of its store, a region sends one for most requests.
func (r *Router) isFull(from Sender, id quota.ChargeID) bool {
	perKey, perRule := maxOpenPerKey, maxOpenPerRule
	if id.Session == 0 {
		perKey /= 2
		perRule /= 2
	}
	return len(r.open[id.Key]) >= perKey || r.byRule[from.Rule] >= perRule || r.byRegion[from.Region] >= maxOpenPerRegion
}

// Waive answers a charge for an old unpaid hit that needs no payment.
func (r *Router) Waive(to Sender, id quota.ChargeID) {
	r.replies = append(r.replies, Reply{to, quota.ChargeResult{ID: id, Outcome: quota.ChargeWaived}})
}

// Decline answers a charge that was not accepted.
func (r *Router) Decline(to Sender, id quota.ChargeID) {
	r.replies = append(r.replies, Reply{to, quota.ChargeResult{ID: id, Outcome: quota.ChargeDeclined}})
}

// Answered takes the result of a Forward. It returns false unless the region was asked exactly this, and has not
// answered before.
func (r *Router) Answered(now quota.Micros, region string, res quota.ChargeResult) bool {
	a := r.attempts[res.ID]
	if a == nil || a.region != region {
		return false
	}
	delete(r.attempts, res.ID)
	r.payer(region).answered(now, now-a.sentAt, res.Outcome)
	r.finish(a, res.Outcome == quota.ChargePaid)
	return true
}

// finish ends an attempt. A payment is passed on even if its charge is closed, so that the agent counts the loss.
func (r *Router) finish(a *attempt, paid bool) {
	switch c := a.charge; {
	case paid:
		r.reply(c, quota.ChargePaid)
	case c.attempt == a:
		c.attempt = nil
		c.denials = append(c.denials, a)
	}
}

// reply sends a result, and closes the charge.
func (r *Router) reply(c *charge, outcome quota.ChargeOutcome) {
	r.replies = append(r.replies, Reply{c.from, quota.ChargeResult{ID: c.ID, Outcome: outcome}})
	if c.closed {
		return
	}
	c.closed = true
	k := c.ID.Key
	r.open[k] = slices.DeleteFunc(r.open[k], func(o *charge) bool { return o == c })
	if len(r.open[k]) == 0 {
		delete(r.open, k)
	}
	decrement(r.byRule, c.from.Rule)
	decrement(r.byRegion, c.from.Region)
}

func decrement(counts map[string]int, name string) {
	counts[name]--
	if counts[name] == 0 {
		delete(counts, name)
	}
}

// ask sends a charge to a bucket.
func (r *Router) ask(now quota.Micros, c *charge, b *Bucket) {
	c.attempt = &attempt{charge: c, region: b.Region, sentAt: now}
	b.Level -= c.ID.Cost
	if b.Region == Pool {
		r.pool.queued = append(r.pool.queued, c.attempt)
		return
	}
	r.lastNumber++
	id := quota.ChargeID{Process: r.term, Number: r.lastNumber, Session: b.Session, Key: c.ID.Key, Cost: c.ID.Cost}
	r.attempts[id] = c.attempt
	within := c.deadline - now - r.latency(b)
	forwarded := quota.RemoteCharge{ID: id, Limit: c.Limit, Within: within.Duration()}
	r.forwards = append(r.forwards, Forward{b.Region, forwarded})
}

const (
	// RouteEvery is how often RouteAll is due while charges are open.
	RouteEvery = 20 * millisecond
	// attemptLife is how long a late payment is still recognized.
	attemptLife = 5 * quota.Second
)

// RouteAll calls Route for each key with open charges, and reports whether any remain.
func (r *Router) RouteAll(now quota.Micros, keys Keys) (open bool) {
	awaited := len(r.attempts)
	maps.DeleteFunc(r.attempts, func(_ quota.ChargeID, a *attempt) bool {
		return a.charge.closed && now-a.sentAt > attemptLife
	})
	r.doubtful += awaited - len(r.attempts)
	r.pool.withdraw()
	if len(r.open) == 0 {
		return false
	}
	for _, k := range slices.Sorted(maps.Keys(r.open)) {
		r.Route(now, keys, k)
	}
	return len(r.open) > 0
}

// Messages returns what is to be sent, each message once.
func (r *Router) Messages() ([]Forward, []Reply) {
	forwards, replies := r.forwards, r.replies
	r.forwards = nil
	r.replies = nil
	return forwards, replies
}

// TakeDoubtful returns how many buckets may have paid without saying so, since its last call.
func (r *Router) TakeDoubtful() int {
	n := r.doubtful
	r.doubtful = 0
	return n
}
