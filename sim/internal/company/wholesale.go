package company

import (
	"fmt"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/settle"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/draw"
)

// wholesaler is a customer whose calls all cost billions, under a rule that never denies and is never edited. Their
// periods are too large for the reconciler, so they are checked here, in whole tokens: all invoices, less their
// corrections, must add up to what was served. A fault excuses only the amounts that it may have hit.
type wholesaler struct {
	// rule is the key of their descriptor.
	rule string
	// least and most bound what they owe.
	least, most int64
	// closed has the closed periods that the export has shown, by their end.
	closed  map[quota.Micros]wholesaleInvoice
	running wholesaleInvoice
	// firstCall is the Unix time of their first request.
	firstCall quota.Micros
	// isRestored is set once a restore has ended the checks.
	isRestored bool
}

// wholesaleInvoice is a period's charges less the corrections that came in it, and its unplaced refunds.
type wholesaleInvoice struct{ net, unplaced int64 }

const (
	wholesaleMeter = "bytes"
	wholesalePlan  = "traffic"
	wholesaleName  = "walt"

	hugePeriod = 100_000 * billion
	// keepsInvoicesFor is less than the 100 days for which a refund must find its closed period.
	keepsInvoicesFor = 90 * 24 * 3600 * quota.Second
)

// wholesaleRules returns the descriptors of the wholesalers as YAML.
func (rs ruleSet) wholesaleRules() []string {
	const plan = "{key: %s, rate_limit: {unit: month, requests_per_unit: %d, " +
		"quota: {algorithm: fixed_window, overage: true%s}}}"
	return []string{
		"{key: " + wholesaleMeter + ", rate_limit: {unit: month, quota: {meter: true}}}",
		fmt.Sprintf(plan, wholesalePlan, billion, rs.enforcement()),
	}
}

func (c *Company) signUpWholesalers() {
	for _, rule := range []string{wholesaleMeter, wholesalePlan} {
		c.wholesalers = append(c.wholesalers, &wholesaler{rule: rule, closed: map[quota.Micros]wholesaleInvoice{}})
	}
}

func (w *wholesaler) key() quota.Key { return quota.Key("firm|" + w.rule + "=" + wholesaleName) }

func (w *wholesaler) invoices() []wholesaleInvoice {
	return append(slices.Collect(maps.Values(w.closed)), w.running)
}

// serveWholesale sends a burst of calls to one region.
func (c *Company) serveWholesale() {
	w := draw.OneOf(c.rand, c.wholesalers...)
	r := draw.OneOf(c.rand, c.regions...)
	for range 1 + c.rand.IntN(12) {
		cost := billion + c.rand.Uint64N(enforce.MaxCost-billion+1)
		c.clock.After(c.clock.Between(0, quota.Second), func() {
			// The reservations of a meter are refunded after later charges.
			c.callWholesale(w, r, cost, w.rule == wholesaleMeter && c.rand.IntN(2) == 0)
		})
	}
}

// startHugePeriod has a wholesaler use a little more than hugePeriod, in all regions and within a few seconds.
func (c *Company) startHugePeriod() {
	const calls, atOnce = hugePeriod / enforce.MaxCost * 11 / 10, 100
	w := draw.OneOf(c.rand, c.wholesalers...)
	for range calls / atOnce {
		c.clock.After(c.clock.Between(0, 4*quota.Second), func() {
			r := draw.OneOf(c.rand, c.regions...)
			for range atOnce {
				c.callWholesale(w, r, enforce.MaxCost, false)
			}
		})
	}
}

// callWholesale sends a check, or a reservation that is settled at a lower cost.
func (c *Company) callWholesale(w *wholesaler, r Region, cost uint64, reserves bool) {
	if w.firstCall == 0 {
		w.firstCall = c.clock.Wall()
	}
	asked := enforce.Request{Domain: "firm", Descriptors: make([]enforce.Descriptor, 1)}
	asked.Descriptors[0].Entries = []rules.Entry{{Key: w.rule, Value: wholesaleName}}
	req := asked
	req.Descriptors = slices.Clone(asked.Descriptors)
	req.Descriptors[0].Hits = &cost
	req.Reserves = reserves
	a := r.AnyAgent(c.rand)
	w.send(a, req, int64(cost), func(d *enforce.Decision) {
		if !reserves {
			return
		}
		actual := c.rand.Uint64N(cost)
		settlement, _ := enforce.Settlement(asked, cost, actual) // asked has no costs
		settle.Reserve(d, a.Wall()).Complete(&settlement)
		c.clock.After(c.clock.Between(0, 6*quota.Second), func() {
			w.send(r.AnyAgent(c.rand), settlement, int64(actual)-int64(cost), func(*enforce.Decision) {})
		})
	})
}

// send sends a request that adds an amount. That is in doubt until its caller has heard that a rule counts it.
func (w *wholesaler) send(a Agent, req enforce.Request, amount int64, counted func(*enforce.Decision)) {
	w.least += min(0, amount)
	w.most += max(0, amount)
	a.Check(req, func(reply Reply) {
		d := &reply.Decision
		if !reply.OK || reply.IsLate || d.Over || d.Statuses[0].Rule == nil {
			return
		}
		w.least += max(0, amount)
		w.most += min(0, amount)
		counted(d)
	})
}

// loseWholesale records that a fault may drop an entry, if it is a wholesaler's.
func (c *Company) loseWholesale(e usage.Entry) {
	for _, w := range c.wholesalers {
		if w.key() == e.Key {
			w.least -= max(0, wholeTokens(quota.TotalOf(e.Net)))
			w.most += max(0, wholeTokens(quota.TotalOf(-e.Net)))
		}
	}
}

func wholeTokens(t quota.Total) int64 { return t.Tokens.Floor() + t.Carry }

// exportWholesale reads the wholesalers' invoices.
func (c *Company) exportWholesale(books *budget.Books) {
	for _, w := range c.wholesalers {
		u := books.Usage(w.key())
		invoiceOf := func(p budget.Period) wholesaleInvoice {
			invoice := wholesaleInvoice{net: wholeTokens(p.TotalCharged()), unplaced: p.Unplaced.Floor()}
			for _, x := range u.Customer.CorrectionsIn(p) {
				invoice.net -= x.Refunded.Floor()
			}
			return invoice
		}
		for _, p := range u.Customer.Closed {
			w.closed[p.End] = invoiceOf(p)
		}
		w.running = invoiceOf(u.Period())
	}
}

// checkWholesale compares the wholesalers' invoices with what they were served.
func (c *Company) checkWholesale() {
	for _, w := range c.wholesalers {
		if w.isRestored {
			continue
		}
		var net, unplaced int64
		for _, invoice := range w.invoices() {
			net += invoice.net
			unplaced += invoice.unplaced
			if invoice.net >= hugePeriod {
				c.report.Count("periods of 10^14 that are checked")
			}
		}
		most := w.most
		if c.clock.Wall()-w.firstCall > keepsInvoicesFor { // a refund may have come after its period has left the export
			most += unplaced
		}
		switch {
		case net < w.least:
			c.report.Violate("Underbilled", "%s is invoiced %d, but was served at least %d", w.key(), net, w.least)
		case net > most:
			c.report.Violate("Overbilled", "%s is invoiced %d, but was served at most %d", w.key(), net, most)
		case net > 0 && w.least == most:
			c.report.Count("wholesalers who are checked to the token")
		}
	}
}
