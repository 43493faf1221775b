package world

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/invoicecheck"
	"github.com/quorate/quorate/sim/internal/plan"
)

// company is the billing system and the customers of a world with Plan.Company. Its methods that the world calls do
// nothing for nil.
type company struct {
	w    *World
	rand *rand.Rand
	// tariffs has all that were proposed, by their texts. tariff is the one in the log.
	tariffs map[string]tariff
	tariff  tariff
	// served is what each customer has been served, less their refunds.
	served map[string]quota.Tokens
	// exact says that nothing has happened by which a charge may get lost.
	exact bool
	audit companyAudit
}

var companyCustomers = []string{"ann", "meg", "bob"}

// openCompany schedules the requests of a company's customers.
func (w *World) openCompany() {
	first := firstTariff(w.seed)
	c := &company{
		w: w, rand: rand.New(rand.NewPCG(w.seed, 0xc0117a10)), tariff: first, served: map[string]quota.Tokens{},
		tariffs: map[string]tariff{first.text(): first}, exact: !w.mayLoseCharges(),
	}
	c.audit = companyAudit{auditor: invoicecheck.New(w.violate)}
	c.audit.begin(first)
	w.company = c
	w.loop.At(w.activitiesBegin(), func() { w.often(quota.Second/5, c.request) })
}

// mayLoseCharges reports whether a world has faults of stores or agents, or removes regions.
func (w *World) mayLoseCharges() bool {
	f := w.plan.Faults
	hasOutage := slices.ContainsFunc(w.plan.Events, func(e Event) bool { return e.Kind == plan.Outage })
	if f.Resets+f.Outages+f.Kills+f.Steps > 0 || f.LostReplies > 0 || hasOutage {
		return true
	}
	return slices.ContainsFunc([]*draw.Feature{draw.SlowStores, draw.LostLines, draw.RemovedRegions}, w.has)
}

var _ = []bool{
	selling(draw.OwnLimits, (*company).setPlan, 3),
	selling(draw.Anchors, (*company).setAnchor, 4),
	selling(draw.Renewals, (*company).renew, 6),
	selling(draw.TopUps, (*company).topUp, 2),
	selling(draw.TakeBacks, (*company).takeBack, 6),
	selling(draw.RemovedRecords, (*company).remove, 8),
	selling(draw.Imports, (*company).bring, 10),
	selling(draw.CustomerResets, (*company).reset, 10),
	selling(draw.TariffEdits, (*company).edit, 4),
	selling(draw.QuietTimes, (*company).skip, 3, 6, 12),
}

// selling lets the company do something often, at one of some mean distances in seconds.
func selling(f *draw.Feature, do func(c *company), seconds ...quota.Micros) bool {
	return activity(f, func(w *World) {
		if c := w.company; c != nil {
			w.often(draw.OneOf(c.rand, seconds...)*quota.Second, func() { do(c) })
		}
	})
}

func (c *company) anyCustomer() string { return draw.OneOf(c.rand, companyCustomers...) }

func (c *company) anyAmount() quota.Tokens { return quota.Whole(1 + c.rand.Uint64N(80)) }

// request sends a request. Most are reservations, which are settled some seconds later.
func (c *company) request() {
	w, customer := c.w, c.anyCustomer()
	r := draw.OneOf(c.rand, w.regions...)
	look := []budget.Ask{{Key: c.tariff.account(customer)}}
	// The first round drops what shadow mode has served.
	if c.exact && r.lines.store.Take(r.lines.time(), look)[0].Unready {
		return
	}
	descriptor := enforce.Descriptor{Entries: []rules.Entry{{Key: "customer", Value: customer}}}
	asked := enforce.Request{Domain: "firm", Descriptors: []enforce.Descriptor{descriptor}}
	estimate := 1 + c.rand.Uint64N(1+c.rand.Uint64N(40))
	req := asked
	req.Hits = uint32(estimate)
	r.anyAgent(c.rand).decide(req, func(d enforce.Decision, ok bool) {
		if !ok || d.Over || d.Statuses[0].Rule == nil {
			return
		}
		c.served[customer] += quota.Whole(estimate)
		if c.rand.IntN(3) == 0 || !d.Statuses[0].Charged() {
			return
		}
		actual := c.rand.Uint64N(estimate)
		settlement, _ := enforce.Settlement(asked, estimate, actual) // asked has no costs
		if c.rand.IntN(5) > 0 {
			settlement.Reserved = w.wall()
		}
		w.loop.After(w.between(0, 6*quota.Second), func() {
			r.anyAgent(c.rand).decide(settlement, func(d enforce.Decision, ok bool) {
				if ok && d.Statuses[0].Rule != nil {
					c.served[customer] -= quota.Whole(estimate - actual)
				}
			})
		})
	})
}

// skip lets time pass: until just before a customer's period ends, or for up to two and a half periods.
func (c *company) skip() {
	w := c.w
	length := map[string]quota.Micros{"day": 1, "week": 7, "month": 30}[c.tariff.unit] * 24 * 3600 * quota.Second
	d := w.between(0, draw.OneOf(c.rand, length/4, length, 5*length/2))
	if end := w.truth.Books().Usage(c.tariff.account(c.anyCustomer())).Window.End; end > w.wall() && c.rand.IntN(3) > 0 {
		d = max(0, end-w.wall()-w.between(0, 3*quota.Second))
	}
	w.skip(d)
}

// amend has the leader change the record of some customer, as package billing does.
func (c *company) amend(change budget.Change) {
	l := c.w.leaders[len(c.w.leaders)-1]
	if l.memory == nil {
		return
	}
	change.Key = c.tariff.account(c.anyCustomer())
	m := &budget.Amendment{At: l.wall(), Who: "billing", Changes: []budget.Change{change}}
	post := l.books.Amend(l.booksNow(), l.wall(), l.ledger.Books(), m)
	l.propose([]ledger.Op{ledger.Post{Posting: post}}, func(errs []error) {
		if len(errs) > 0 && errs[0] == nil {
			l.books.Amended(l.booksNow(), l.ledger.Books(), m)
		}
	})
}

func (c *company) setPlan() {
	c.amend(budget.Change{Limit: new(draw.OneOf(c.rand, budget.None, c.anyAmount(), 3*c.anyAmount()))})
}

// local returns a time on the clock of the rule.
func (c *company) local(at quota.Micros) time.Time {
	return time.UnixMicro(int64(at)).In(c.audit.zone(c.tariff.zone))
}

// setAnchor sets a date, a time that comes in a few seconds, any time, or no anchor.
func (c *company) setAnchor() {
	const year = 365 * 24 * 3600 * quota.Second
	at := c.local(c.w.wall() + draw.OneOf(c.rand, c.w.between(-year, year), c.w.between(-5*quota.Second, 5*quota.Second)))
	switch c.rand.IntN(5) {
	case 0:
		c.amend(budget.Change{Anchor: new(rules.Date(0))})
	case 1:
		c.amend(budget.Change{Anchor: new(rules.DateOf(at))})
	default:
		c.amend(budget.Change{Anchor: new(rules.DateOf(at)), AnchorTime: rules.TimeOfDayOf(at)})
	}
}

func (c *company) renew() {
	now := c.local(c.w.wall())
	id := fmt.Sprint("invoice-", c.rand.IntN(4))
	c.amend(budget.Change{Renewal: id, Anchor: new(rules.DateOf(now)), AnchorTime: rules.TimeOfDayOf(now)})
}

// topUp and takeBack have few ids, so that many are repeated.
func (c *company) topUp() {
	n := 1 + c.rand.Uint64N(6)
	c.amend(budget.Change{ID: fmt.Sprint("order-", n), TopUp: quota.Whole(15 * n)})
}

func (c *company) takeBack() {
	n := 1 + c.rand.Uint64N(4)
	c.amend(budget.Change{ID: fmt.Sprint("chargeback-", n), TopUp: -quota.Whole(20 * n)})
}

func (c *company) remove() { c.amend(budget.Change{Remove: true}) }

func (c *company) bring() {
	c.amend(budget.Change{Brought: budget.Brought{Balance: c.anyAmount(), Used: c.anyAmount()}})
}

func (c *company) reset() {
	forgive := budget.Posting{Forgive: []quota.Key{c.tariff.account(c.anyCustomer())}}
	c.w.propose(ledger.Post{Posting: forgive}, func() {})
}

func (c *company) edit() {
	next := c.tariff.edited(c.rand, len(c.tariffs))
	c.tariffs[next.text()] = next
	now := c.w.truth.Current()
	op := ledger.SetRules{Sources: withTariff(now.Sources, next), IfVersion: new(now.RulesVersion)}
	c.w.propose(op, func() {})
}

// backUp returns what takes the company back to the present, for a cluster that is restored.
func (c *company) backUp() (restored func()) {
	tariff := c.tariff
	restoreAuditor := c.audit.auditor.Backup(int64(c.w.truth.Books().Now()))
	return func() {
		c.w.count("restores of a company")
		restoreAuditor()
		c.exact = false
		c.tariff = tariff
		c.audit.begin(tariff)
	}
}
