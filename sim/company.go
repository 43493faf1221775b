package sim

import (
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/invoicecheck"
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

// openCompany schedules the company's part of a world. Each world has only some kinds of changes, so that it goes deep.
func (w *World) openCompany() {
	first := firstTariff(w.seed)
	f := w.plan.Faults
	c := &company{
		w: w, rand: rand.New(rand.NewPCG(w.seed, 0xc0117a10)), tariff: first, served: map[string]quota.Tokens{},
		tariffs: map[string]tariff{first.sources()[0].Text: first},
		exact:   f.Resets+f.Outages+f.Kills+f.Steps == 0 && f.LostReplies == 0,
	}
	c.audit = companyAudit{auditor: invoicecheck.New(w.violate)}
	c.audit.begin(first)
	w.company = c
	unhealed := func() bool { return !w.healed }
	w.loop.At(w.plan.Start, func() {
		w.every(quota.Second/5, unhealed, c.request)
		w.every(oneOf[quota.Micros](c.rand, 3, 6, 12)*quota.Second, unhealed, c.skip)
		for _, kind := range []struct {
			mean quota.Micros
			do   func()
		}{
			{3, c.setPlan}, {4, c.setAnchor}, {6, c.renew}, {2, c.topUp}, {6, c.takeBack}, {8, c.remove}, {10, c.bring},
			{10, c.reset}, {4, c.edit}, {25, c.backUp},
		} {
			if c.rand.IntN(3) > 0 {
				w.every(kind.mean*quota.Second, unhealed, kind.do)
			}
		}
	})
	w.loop.At(max(0, w.plan.Heal-1), func() { w.plan.Rules = w.truth.Current().Sources }) // healing keeps these
}

func (c *company) anyCustomer() string { return oneOf(c.rand, companyCustomers...) }

func (c *company) anyAmount() quota.Tokens { return quota.Whole(1 + c.rand.Uint64N(80)) }

// request sends a request. Most are reservations, which are settled some seconds later.
func (c *company) request() {
	w, customer := c.w, c.anyCustomer()
	r := oneOf(c.rand, w.regions...)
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
	d := w.between(0, oneOf(c.rand, length/4, length, 5*length/2))
	if end := w.truth.Books().Usage(c.tariff.account(c.anyCustomer())).Window.End; end > w.wall() && c.rand.IntN(3) > 0 {
		d = max(0, end-w.wall()-w.between(0, 3*quota.Second))
	}
	(&explorer{w: w}).skipBy(d)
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
	c.amend(budget.Change{Limit: new(oneOf(c.rand, budget.None, c.anyAmount(), 3*c.anyAmount()))})
}

// local returns a time on the clock of the rule.
func (c *company) local(at quota.Micros) time.Time {
	return time.UnixMicro(int64(at)).In(c.audit.zone(c.tariff.zone))
}

// setAnchor sets a date, a time that comes in a few seconds, any time, or no anchor.
func (c *company) setAnchor() {
	const year = 365 * 24 * 3600 * quota.Second
	at := c.local(c.w.wall() + oneOf(c.rand, c.w.between(-year, year), c.w.between(-5*quota.Second, 5*quota.Second)))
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
	(&explorer{w: c.w}).propose(ledger.Post{Posting: forgive}, func() {})
}

func (c *company) edit() {
	next := c.tariff.edited(c.rand, len(c.tariffs))
	sources := next.sources()
	c.tariffs[sources[0].Text] = next
	op := ledger.SetRules{Sources: sources, IfVersion: new(c.w.truth.Current().RulesVersion)}
	(&explorer{w: c.w}).propose(op, func() {})
}

// backUp takes a backup, and founds a new cluster from it later.
func (c *company) backUp() {
	w, config, books := c.w, c.w.truth.Current(), c.w.truth.Books()
	in := w.between(0, 8*quota.Second)
	down := quota.MicrosOf(w.plan.Timing.TTL) + 2*quota.Second // until the sessions of the old cluster are over
	if w.loop.Now()+in+down >= w.plan.Heal || books.Now() == 0 || c.audit.restoring {
		return
	}
	if books.NextTurn(budget.All) != 0 { // a backup waits for the turns
		w.loop.After(quota.Second/10, c.backUp)
		return
	}
	post := budget.Posting{Now: books.Now(), Windows: books.Windows(), Absences: books.Absences(), Restored: true}
	for shard := range budget.Shards {
		post.Accounts = books.AppendAccounts(post.Accounts, shard)
	}
	restored := c.audit.auditor.Backup(int64(books.Now()))
	each := func(kind Kind) {
		for _, r := range w.regions {
			w.happen(Event{Kind: kind, Region: r.name})
		}
	}
	c.audit.restoring = true
	w.loop.After(in, func() { each(Cut) })
	w.loop.After(in+down, func() {
		w.count("restores of a company")
		restored()
		c.exact = false
		c.tariff = c.tariffs[config.Sources[0].Text]
		c.audit.begin(c.tariff)
		(&explorer{w: w}).found(config, ledger.Post{Posting: post})
		each(Mend)
	})
}
