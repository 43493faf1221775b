package world

import (
	"maps"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/bookcheck"
	"github.com/quorate/quorate/sim/internal/invoicecheck"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// companyAudit translates log entries into steps for the invoice auditor.
type companyAudit struct {
	auditor *invoicecheck.Auditor
	// owners maps each key whose charges must reach an account to its customer. That covers the current key, and the
	// former keys since the account was last stranded.
	owners map[quota.Key]string
	// last is the key that each customer had in the last step.
	last map[string]quota.Key
	// batches holds the batches seen in the log.
	batches map[batchName]bool
	// lastBooked has the lines of a removed region that the last entry has booked.
	lastBooked budget.Set
	// forwarded has the customers whom the last entry has charged under a former key.
	forwarded []*buyer
	// cursor is the ID of the last event passed to the auditor.
	cursor uint64
	// foreseen holds the events read from a caught-up copy of the books but not yet emitted, and when they were read.
	foreseen map[eventName]quota.Micros
	zones    map[string]*time.Location
	// traced is the last statement of each account in the trace.
	traced map[quota.Key]string
}

type eventName struct {
	key      quota.Key
	occasion uint64
}

type batchName struct {
	region string
	shard  int
	id     uint64
}

// begin resets the audit for a newly founded cluster.
func (a *companyAudit) begin(t tariff) {
	*a = companyAudit{
		auditor: a.auditor, owners: map[quota.Key]string{}, batches: map[batchName]bool{},
		zones: map[string]*time.Location{}, last: map[string]quota.Key{},
		foreseen: map[eventName]quota.Micros{}, traced: map[quota.Key]string{},
	}
	a.follow(t)
}

func (a *companyAudit) follow(t tariff) {
	if t.stranded {
		clear(a.owners)
	}
	for _, customer := range companyCustomers {
		a.owners[t.account(customer)] = customer
		if t.was != "" { // also in a restored cluster, which has not seen the edit
			a.owners[tariff{counter: t.was}.account(customer)] = customer
		}
	}
}

func (a *companyAudit) zone(name string) *time.Location {
	if a.zones[name] == nil {
		a.zones[name], _ = time.LoadLocation(name) // the rules have loaded it, too
	}
	return a.zones[name]
}

// violate reports an auditor's violation, unless it is a known issue.
func (c *company) violate(promise, format string, args ...any) {
	if promise != invoicecheck.ReusedName {
		c.w.violate(promise, format, args...)
		return
	}
	c.w.meet(tolerance.ReusedEventID, format, args...)
}

// applied audits an entry after the reference ledger has applied it.
func (c *company) applied(b ledger.Batch, res ledger.Result) {
	if c == nil || res.Refused != nil {
		return
	}
	steps := map[string]*invoicecheck.Step{"": {}} // "" collects the keys without an owner
	for _, customer := range companyCustomers {
		steps[customer] = &invoicecheck.Step{}
	}
	concerned := false
	heard := false
	var booked []batchName
	for i, op := range b.Ops {
		switch op := op.(type) {
		case ledger.SetRules:
			concerned = true
			sources := c.w.truth.Current().Sources
			c.follow(c.tariffs[sources[len(sources)-1].Text])
		case ledger.Post:
			concerned = true
			heard = heard || len(op.Bookings) > 0
			if op.Erase != nil {
				c.erased(op.Erase)
			}
			c.readOrders(&op.Posting, res.Err(i), steps)
			if res.Err(i) == nil {
				booked = c.readBookings(&op.Posting, steps)
			}
			for i := 0; c.w.budgets.tookOver && i < len(op.Handed); i++ {
				c.readCharges(op.Region, op.Handed[i].Entries, steps)
			}
		}
	}
	if !concerned {
		return
	}
	books := c.booksForBilling()
	c.readEvents(books, steps)
	for _, customer := range companyCustomers {
		steps[customer].Heard = heard
		c.complete(books, customer, steps[customer])
		c.audit.auditor.Step(customer, *steps[customer])
	}
	c.tellTill(books)
	for _, name := range booked {
		c.checkCaps(name)
	}
}

// follow adopts a newly committed tariff.
func (c *company) follow(t tariff) {
	for _, b := range c.buyers {
		if b.kind == merged && t.merged {
			b.Merge()
		}
	}
	c.tariff = t
	c.logged = append(c.logged, t)
	c.audit.follow(t)
	if t.stranded {
		c.wasStranded = true
	}
}

// booksForBilling returns the books as a call of the billing API would find them. It waits until all accounts have
// caught up with the last edit, so a copy of the books does that here.
func (c *company) booksForBilling() *budget.Books {
	if !c.w.truth.BooksAreBehind() {
		return c.w.truth.Books()
	}
	c.w.count("audits while accounts are behind")
	copied, err := ledger.Restore(c.w.truth.Snapshot())
	if err == nil {
		err = copied.Books().Post(budget.Posting{Turn: copied.Books().Behind()})
	}
	if err != nil {
		c.w.violate("Bill", "a copy of the books does not catch up: %v", err)
		return c.w.truth.Books()
	}
	return copied.Books()
}

// readOrders adds the company's orders in a posting to steps.
func (c *company) readOrders(p *budget.Posting, refusal error, steps map[string]*invoicecheck.Step) {
	for _, key := range p.Forgive {
		steps[c.audit.owners[key]].Order.Resets = true
		if b := c.ownerOf(key); b != nil {
			b.Order(invoicecheck.Order{Resets: true})
		}
	}
	if p.Amendment == nil {
		return
	}
	for _, change := range p.Amendment.Changes {
		if b := c.ownerOf(change.Key); b != nil && refusal == nil {
			b.Order(invoicecheck.Order{ID: change.ID, Amount: int64(change.TopUp + change.Brought.Balance)})
			c.noteCustomLimit(b, &change)
		}
		switch order := &steps[c.audit.owners[change.Key]].Order; {
		case change.Remove:
			order.Removes = refusal == nil
		case change.Renewal != "":
			*order = invoicecheck.Order{ID: change.Renewal, Renews: true}
		case change.Brought != budget.Brought{}:
			*order = invoicecheck.Order{
				ID: "import", Brings: true, Amount: int64(change.Brought.Balance), Used: int64(change.Brought.Used),
			}
		default:
			*order = invoicecheck.Order{ID: change.ID, Amount: int64(change.TopUp)}
		}
	}
}

// readBookings adds the charges of a posting's booked batches to steps. It returns those that concern a customer.
func (c *company) readBookings(p *budget.Posting, steps map[string]*invoicecheck.Step) (booked []batchName) {
	shards := c.shards()
	for _, bk := range p.Bookings {
		name := batchName{p.Region, bk.Shard, bk.ID}
		isRepeated := c.audit.batches[name]
		c.audit.batches[name] = true
		concerns := func(e budget.Entry) bool { return isOfCompany(e.Key) }
		hasEntries := slices.ContainsFunc(slices.Concat(bk.Entries, bk.Denied), concerns)
		isRelevant := hasEntries || shards.Has(bk.Shard)
		if isRepeated || !isRelevant || !c.isBooked(p.Region, &bk) {
			continue
		}
		booked = append(booked, name)
		if !hasEntries {
			continue
		}
		c.noteChecks(name, bk.Entries)
		c.readCharges(p.Region, bk.Entries, steps)
		for _, e := range bk.Denied {
			if customer := c.audit.owners[e.Key]; e.Key == c.tariff.account(customer) {
				steps[customer].Denied = int64(e.Net)
			}
		}
	}
	return booked
}

// isBooked reports whether the last entry has booked a batch. That entry may have ended a removed region.
func (c *company) isBooked(region string, bk *budget.Booking) bool {
	if c.w.truth.Region(region) == nil {
		return c.audit.lastBooked.Has(bk.Shard)
	}
	return c.lastBatch(region, bk.Shard) == bk.ID
}

func (c *company) lastBatch(region string, shard int) uint64 {
	read := &budget.Request{Read: budget.Only(shard)}
	return c.w.budgets.observer.Answer(0, c.w.truth.Books(), region, read).Tables[0].Last
}

// applying is called before the reference ledger applies an entry.
func (c *company) applying(b ledger.Batch) {
	if c == nil {
		return
	}
	c.audit.lastBooked = 0
	c.audit.forwarded = nil
	for _, op := range b.Ops {
		post, _ := op.(ledger.Post)
		if r := c.w.truth.Region(post.Region); r == nil || !r.Lingers {
			continue
		}
		for _, bk := range post.Bookings {
			if bk.Prev == c.lastBatch(post.Region, bk.Shard) {
				c.audit.lastBooked |= budget.Only(bk.Shard)
			}
		}
	}
}

// inBookingOrder sorts the entries of a batch. If they have no times, only the refunds under a late key come last.
func (c *company) inBookingOrder(entries []budget.Entry) []budget.Entry {
	if c.isDated() {
		return bookcheck.InBookingOrder(entries, c.w.truth.Version())
	}
	isLate := func(e budget.Entry) bool { return budget.IsLate(e.Key) }
	late := slices.DeleteFunc(slices.Clone(entries), func(e budget.Entry) bool { return !isLate(e) })
	return append(slices.DeleteFunc(slices.Clone(entries), isLate), late...)
}

// readCharges adds the entries of a region to steps, and books them in the till.
func (c *company) readCharges(region string, entries []budget.Entry, steps map[string]*invoicecheck.Step) {
	for _, e := range c.inBookingOrder(entries) {
		key, reserved := budget.SplitLate(e.Key)
		charge := invoicecheck.Charge{Net: int64(e.Net), Reserved: int64(reserved)}
		if key == c.tariff.account(c.audit.owners[key]) { // if undated, it chooses no plan for a successor
			charge.Plan = int64(e.Chosen)
		}
		if c.isDated() {
			charge = c.datedCharge(e)
		}
		c.checkHasTime(e)
		step := steps[c.audit.owners[key]]
		step.Charges = append(step.Charges, charge)
		if b := c.ownerOf(key); b != nil {
			b.Book(int64(c.w.truth.Books().Now()), charge)
			latest := int64(max(e.Latest, e.Netted))
			b.NoteBooked(region, invoicecheck.Charge{Net: charge.Net, Made: charge.Made, Latest: latest})
			c.excuseLateCost(b, key, charge)
			if !slices.Contains(b.counts, key) {
				c.audit.forwarded = append(c.audit.forwarded, b)
			}
			if cause := c.strandedBy(b, key); cause != nil {
				c.w.tolerances.Apply(cause, b.key())
				b.Strand(charge.Net)
			} else if b.Prepaid && charge.Net > 0 && c.hasLostRecord(key) {
				c.w.tolerances.Apply(tolerance.LostRecord, b.key())
				b.SkipBalance(charge.Net)
			}
		}
	}
}

// readEvents adds the new events to steps. A caught-up copy of the books can emit some ahead of the real books.
func (c *company) readEvents(books *budget.Books, steps map[string]*invoicecheck.Step) {
	lastReal := c.w.truth.Books().Events().Last()
	if c.w.truth.Books().Events().Gone > c.audit.cursor {
		defer c.audit.expireForeseen(books.Now())
	}
	for e := range books.Events().Since(c.audit.cursor) {
		name := eventName{e.Key, e.Occasion}
		_, foreseen := c.audit.foreseen[name]
		if e.ID > lastReal {
			c.audit.foreseen[name] = books.Now()
		} else {
			c.audit.cursor = e.ID
			delete(c.audit.foreseen, name)
		}
		if foreseen {
			continue
		}
		c.w.count("events of the type " + e.Type())
		c.w.note("event %s of %s", e.Type(), e.Key)
		kinds := map[string]int{
			budget.PeriodEnded: invoicecheck.Ended, budget.ThresholdReached: invoicecheck.Threshold,
			budget.CustomerRefused: invoicecheck.Refused,
		}
		if e.Corrected > 0 {
			c.w.count("periods with corrections")
		}
		if customer := c.audit.owners[e.Key]; e.Key == c.audit.last[customer] || e.Key == c.tariff.account(customer) {
			steps[customer].Events = append(steps[customer].Events, invoicecheck.Event{
				Kind: kinds[e.Type()], Name: e.Occasion, Percent: int64(e.Percent), Period: auditedPeriod(e.Period),
			})
		}
	}
}

// expireForeseen handles an entry that both emitted events and advanced time past their retention.
func (a *companyAudit) expireForeseen(now quota.Micros) {
	maps.DeleteFunc(a.foreseen, func(_ eventName, at quota.Micros) bool { return now-at > budget.KeepEvents })
}

// complete fills in a step's rule settings and the customer's statement.
func (c *company) complete(books *budget.Books, customer string, s *invoicecheck.Step) {
	key := c.tariff.account(customer)
	u := books.Usage(key)
	c.audit.last[customer] = key
	s.Now = int64(books.Now())
	s.Thresholds = tariffThresholds
	s.Dated = c.isDated()
	s.CoversLate = c.coversLateUsage()
	s.After = statementOf(u)
	if c.tariff.stranded {
		return
	}
	s.Calendar = &invoicecheck.Calendar{Unit: c.tariff.unit, Zone: c.audit.zone(c.tariff.zone), Hour: c.tariff.hour}
	if r := u.Customer.Record; r != nil && r.Anchor != 0 {
		s.Calendar.Timed = r.AnchorTime != 0
		s.Calendar.Anchor, _ = time.Parse(either(s.Calendar.Timed, "2006-01-02T15:04:05", time.DateOnly),
			r.Anchored().String())
	}
	s.Named = slices.ContainsFunc(books.Windows(), func(w budget.Window) bool {
		return u.Counted != nil && w.Calendar == u.Counted.Calendar() && w.End > books.Now()
	})
}

// leavesCopies are the faults after which an amount can exist only as a copy or a deferred settlement.
const leavesCopies = tolerance.StoreFailure | tolerance.NewStore | tolerance.AgentKill | tolerance.AgentStop |
	tolerance.Removal | tolerance.Restore

// finish runs the checks that need a quiescent cluster.
func (c *company) finish() {
	if c == nil {
		return
	}
	c.audit.auditor.Finish()
	for name := range c.audit.foreseen {
		c.w.violate("Tell", "an event of %s never came, which the account had when it caught up earlier", name.key)
	}
	c.checkErased()
	c.checkLeftovers()
	for _, r := range c.w.regions {
		r.lines.loseRemains()
	}
	c.countAbandoned()
	c.till.HadCopies = c.w.tolerances.HasHappened(leavesCopies)
	estimated, final := c.till.Finish()
	for what, n := range map[string]int{
		"customers whose invoices are checked to the token": estimated.Exact,
		"accounts with estimates that are too high":         estimated.TooMuch,
		"accounts with estimates that are too low":          estimated.TooLittle,
		"final meters that are checked to the token":        final.Exact,
		"final meters that are too high":                    final.TooMuch,
		"final meters that are too low":                     final.TooLittle,
	} {
		if n > 0 {
			c.w.counts[what] += n
		}
	}
}
