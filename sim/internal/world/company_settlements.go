package world

import (
	"cmp"
	"fmt"
	"math"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/invoicecheck"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// settlement reports the actual cost of a sale. The client sends it with the reservation ID.
type settlement struct {
	sale
	id   string
	req  enforce.Request
	adds amounts
	call *openCall
	// giveUpAt is when its client stops retrying.
	giveUpAt quota.Micros
	// applied counts the attempts to apply it, and lostMarks how often the store lost its idempotency mark.
	applied, lostMarks int
}

var _ = companyActivity(draw.FailingClients, (*company).crashClient, 12)

// crashClient makes the client in some region forget its reservations, and the settlements that it retries.
func (c *company) crashClient() {
	c.w.count("clients crashed")
	c.crashes[draw.OneOf(c.rand, c.w.regions...)]++
}

func (c *company) isForgotten(s *sale) bool { return c.crashes[s.region] != s.crashes }

// end settles a sale. Most cost less than their estimate.
func (c *company) end(s sale) {
	if c.isForgotten(&s) {
		s.buyer.open--
		return
	}
	actual := c.rand.Uint64N(s.estimate)
	if c.maySettleByDescriptors(s.buyer) && c.rand.IntN(4) == 0 {
		c.refundUnnamed(s, actual)
		return
	}
	if c.rand.IntN(8) == 0 {
		actual += s.estimate
	}
	st := c.newSettlement(s, actual)
	repeatWithin := 2 * quota.Second
	if c.w.has(draw.FailingClients) {
		st.giveUpAt = c.w.loop.Now() + draw.OneOf(c.rand, 0, quota.Second, 60*quota.Second)
		repeatWithin = 10 * quota.Second
	}
	c.send(st, func(accepted bool) {
		s.buyer.open--
		if !accepted {
			c.giveUp(st)
		}
	})
	if c.rand.IntN(5) == 0 { // the client missed the reply, and retries
		c.w.loop.After(c.w.between(0, repeatWithin), func() { c.send(st, func(bool) {}) })
	}
}

// maySettleByDescriptors follows the manual, which asks for the reservation's id across an edit of `counts`.
func (c *company) maySettleByDescriptors(b *buyer) bool {
	return c.w.has(draw.UnnamedRefunds) && b.kind != guest && (b.meter == nil || b.meter.Final)
}

// newSettlement returns the settlement of a sale, and tells the till to expect it.
func (c *company) newSettlement(s sale, actual uint64) *settlement {
	c.settlements++
	st := &settlement{sale: s, id: fmt.Sprint("reservation ", c.settlements), giveUpAt: math.MaxInt64}
	st.req, _ = enforce.Settlement(s.asked, s.estimate, actual) // asked has no costs
	s.reservation.Complete(&st.req)
	st.req.ChargedBy = s.chargedBy
	st.adds = s.settled(actual)
	st.call = c.beginCall(&s, st.adds)
	s.buyer.owe(st.adds)
	s.noteOwed(s.reservation.At, st.adds)
	s.buyer.Refund(int64(max(0, -st.adds.budget)), true)
	if s.buyer.meter != nil && s.isFinal != c.tariff.final {
		c.w.count("settlements across an edit of counts")
	}
	if s.buyer.meter != nil && c.w.upgradedSince(s.version) {
		c.w.count("settlements of a meter across an upgrade")
	}
	return st
}

// send sends a settlement to the agents of its region, until one accepts it or the client fails.
func (c *company) send(st *settlement, done func(accepted bool)) {
	st.region.anyAgent(c.rand).rounds.settler.settle(st, func(accepted bool) {
		if accepted || c.w.loop.Now() >= st.giveUpAt || c.isForgotten(&st.sale) {
			done(accepted)
			return
		}
		c.w.loop.After(quota.Second/2, func() { c.send(st, done) })
	})
}

func (c *company) giveUp(st *settlement) {
	c.w.count("settlements given up")
	c.w.tolerances.Happen(tolerance.ClientFailure)
	c.doubtCall(st.call, tolerance.AbandonedSettlement)
}

// settling records that an agent starts to apply a settlement. It may do so twice only if the mark was lost.
func (c *company) settling(st *settlement) {
	b := st.buyer
	c.w.note("%s applies %s of %s, made at %s: %v to the budget and %v to the meter",
		st.region.name, st.id, invoicecheck.Name(b.name), date(st.req.Reserved), st.adds.budget, st.adds.meter)
	st.applied++
	switch {
	case st.applied == 1:
	case st.applied > 1+st.lostMarks:
		c.w.violate("Once", "%s of %s is applied again, although the store has not lost its mark",
			st.id, invoicecheck.Name(b.name))
	default:
		c.w.count("settlements repeated without their mark")
		c.w.tolerances.Apply(tolerance.RepeatedSettlement, b.key())
		b.Repeat(int64(st.adds.budget))
		if b.meter != nil {
			b.meter.Repeat(int64(st.adds.meter))
		}
	}
}

// settled records the decision on a settlement that has an ID.
func (c *company) settled(st *settlement, d enforce.Decision) {
	c.endCall(st.call)
	switch {
	case d.Statuses[0].Rule == nil && c.wasStranded:
		c.loseAmounts(st.buyer, st.adds, tolerance.StrandedInvoice)
	case st.adds.budget >= 0:
		st.buyer.Waive(int64(d.Statuses[0].Uncharged))
	}
}

// refundUnnamed settles a sale without its reservation or retries, so the current rules and time apply.
func (c *company) refundUnnamed(s sale, actual uint64) {
	req, _ := enforce.Settlement(s.asked, s.estimate, actual) // asked has no costs
	req.AfterReserve = s.isFinal
	a := s.region.anyAgent(c.rand)
	b := s.buyer
	adds := s.settled(actual)
	unnamed := invoicecheck.Unnamed{
		Amount: int64(-adds.budget), Start: s.start, Charged: int64(s.reservation.At), Made: int64(a.wall()),
	}
	b.Refund(unnamed.Amount, false)
	// The till expects the cost at once, but the refund only after the reply, so a fault excuses only underbilling.
	b.owe(amounts{meter: adds.meter})
	call := c.beginCall(&s, amounts{budget: -adds.budget, meter: adds.meter})
	life := a.lives
	a.decide(req, func(d enforce.Decision, ok bool) {
		b.open--
		c.endCall(call)
		switch {
		case ok && d.Statuses[0].Rule != nil:
			b.RefundUnnamed(unnamed)
			s.noteOwed(cmp.Or(d.Charges.At, a.wall()), adds)
		case a.lives == life: // it was refused, or no rule counts it
			b.owe(amounts{meter: -adds.meter})
		}
	})
}
