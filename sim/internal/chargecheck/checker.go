// Package chargecheck audits remote charges. It follows each payment from the bucket that made it to the request that
// it admits, and believes no result that has no take behind it:
//
//	take in a store ─► Reported by its agent ─┐
//	                                          ├─► Assigned to a charge by the leader ─► Used by a request
//	committed ledger.Spend ───────────────────┘
//
// Package ratecheck counts the takes themselves. Nothing here is safe for concurrent use.
package chargecheck

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

const (
	// life is how long a payment is valid, according to the manual.
	life = quota.Second
	// memory is how long charges and payments are followed. Any request has ended by then.
	memory = 5 * quota.Second
)

// Clock is the true time of a run.
type Clock interface {
	Now() quota.Micros
	After(d quota.Micros, do func())
}

// Config describes a run.
type Config struct {
	Clock    Clock
	DriftPPM int64
	// Violate reports a violation of the promise Payment.
	Violate func(format string, args ...any)
	// Log may be nil.
	Log *tolerance.Log
}

// Checker audits one run. Agents are named by their process.
type Checker struct {
	Config
	charges map[chargeName]*charge
	// unreported has the payments of each agent that no result has named yet, oldest first.
	unreported map[string][]*Payment
	unpaid     map[unpaidHitName]*unpaidHit
}

// Price is what a request lacks, or what a bucket has paid.
type Price struct {
	Key  quota.Key
	Cost quota.Tokens
	// Limit is the key's global limit by the rules under which that happened.
	Limit quota.Capacity
}

// Payment is one take from a bucket.
type Payment struct {
	Price
	At quota.Micros
	// IsSpend says that a pool has paid, for Session. A take in a store does not know who has asked.
	IsSpend bool
	Session quota.SessionID

	assigned, used bool
}

func (p *Payment) fits(id quota.ChargeID) bool {
	return !p.assigned && p.Key == id.Key && p.Cost == id.Cost && (!p.IsSpend || p.Session == id.Session)
}

type chargeName struct {
	agent string
	id    quota.ChargeID
}

type charge struct {
	sentAt quota.Micros
	// payment is the first that a leader has assigned to it, or nil.
	payment *Payment
	// repays is the unpaid hit that it is for, or nil.
	repays *unpaidHit
}

// New returns a checker that has seen nothing.
func New(c Config) *Checker {
	return &Checker{
		Config: c, charges: map[chargeName]*charge{}, unreported: map[string][]*Payment{},
		unpaid: map[unpaidHitName]*unpaidHit{},
	}
}

// Sent records a charge that leaves an agent.
func (c *Checker) Sent(agent string, id quota.ChargeID) {
	name := chargeName{agent, id}
	if c.charges[name] != nil {
		c.Violate("%s sends charge %d twice", agent, id.Number)
	}
	c.charges[name] = &charge{sentAt: c.Clock.Now()}
	c.Clock.After(memory, func() { delete(c.charges, name) })
}

// Paid records a payment. If no request uses it, it is lost.
func (c *Checker) Paid(p *Payment) {
	c.Clock.After(memory, func() {
		if !p.used {
			c.Log.Apply(tolerance.LostPayment, p.Key)
		}
	})
}

// Confirmed records that a store has told an agent of a payment.
func (c *Checker) Confirmed(agent string, p *Payment) {
	c.unreported[agent] = append(c.unreported[agent], p)
}

// Reported checks the results that an agent sends, and returns their payments.
func (c *Checker) Reported(agent string, results []quota.ChargeResult) (payments []*Payment) {
	for _, res := range results {
		if res.Outcome != quota.ChargePaid {
			continue
		}
		own := c.unreported[agent]
		i := slices.IndexFunc(own, func(p *Payment) bool { return p.fits(res.ID) })
		if i < 0 {
			c.Violate("%s says that it has paid %v of %s, and its store has not", agent, res.ID.Cost, res.ID.Key)
			continue
		}
		payments = append(payments, own[i])
		c.unreported[agent] = slices.Delete(own, i, i+1)
	}
	return payments
}

// Assigned checks that a leader, which tells an agent that a charge is paid, has just learned of a payment for it.
func (c *Checker) Assigned(agent string, id quota.ChargeID, learned []*Payment) {
	asked := c.charges[chargeName{agent, id}]
	if asked == nil {
		asked = &charge{} // it has expired, so Used refuses it
	}
	i := slices.IndexFunc(learned, func(p *Payment) bool { return p.fits(id) && p.At >= asked.sentAt })
	if i < 0 {
		c.Violate("%s is told that %v of %s are paid, and no bucket has paid them since it asked", agent, id.Cost, id.Key)
		return
	}
	learned[i].assigned = true
	if asked.payment == nil {
		asked.payment = learned[i]
	}
	if asked.repays != nil {
		learned[i].used = true
		c.end(asked.repays)
	}
}

// Approved records that a leader tells an agent that a charge needs no payment. The approval then admits one request,
// as a payment does. Whether the leader may give it is not judged here.
func (c *Checker) Approved(agent string, id quota.ChargeID) {
	c.Assigned(agent, id, []*Payment{{Price: Price{Key: id.Key, Cost: id.Cost}, At: c.Clock.Now()}})
}

// Use is a request that is admitted by a payment.
type Use struct {
	Price
	Agent string
	// Session is the newest that the agent has renewed.
	Session quota.SessionID
	// AskedAt is when the request made its charge, and At when it went on without a take of its own.
	AskedAt, At quota.Micros
}

// Used checks a request that names the charge by which it is admitted.
func (c *Checker) Used(id quota.ChargeID, u Use) {
	asked := c.charges[chargeName{u.Agent, id}]
	if flaw := c.flawOf(asked, id, u); flaw != "" {
		c.Violate("%s admits %v of %s by a remote charge that %s", u.Agent, u.Cost, u.Key, flaw)
		return
	}
	asked.payment.used = true
}

func (c *Checker) flawOf(asked *charge, id quota.ChargeID, u Use) string {
	age := u.At - u.AskedAt
	switch {
	case age-age*quota.Micros(c.DriftPPM)/quota.PPM > life:
		return "has expired"
	case asked == nil || asked.sentAt < u.AskedAt:
		return "this request has not made"
	case asked.payment == nil:
		return "nobody has paid"
	case asked.payment.used:
		return "has admitted another request"
	case asked.payment.Key != u.Key, asked.payment.Cost != u.Cost, id.Session != 0 && asked.payment.Limit != u.Limit:
		return "was paid for another key, cost or limit"
	case id.Session != 0 && id.Session < u.Session:
		return "belongs to an earlier session"
	}
	return ""
}
