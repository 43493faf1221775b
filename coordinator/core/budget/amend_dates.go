package budget

import (
	"maps"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// This file passes a new billing date, and a renewal, from the records that an amendment names to the customer's other
// accounts (billing_date.go). That happens in the same log entry, so all their periods end at the same moment.

// dateChange is what an amendment does to the billing date of one customer.
type dateChange struct {
	// key is that of one of the accounts with exactly the customer's keys.
	key quota.Key
	// named has the accounts whose anchor the amendment itself sets or removes.
	named keys
	// setsDate says that the customer gets a date, and not only some account.
	setsDate bool
	// movesLonger says that some change has Change.MovesLonger.
	movesLonger bool
	// renewed is the length in months of the periods that the customer renews, or 0.
	renewed int
	// keepsLonger says that the new date is only for monthly periods, so that the others keep the date longer.
	keepsLonger bool
	// longer is the customer's date for longer periods before the amendment.
	longer rules.Anchor
	// accounts are the customer's monthly and yearly ones, sorted.
	accounts []*account
	// followers are those of them whose records repeat the customer's date before the amendment.
	followers []*account
}

// dateChanges has those of an amendment.
type dateChanges struct {
	inOrder []*dateChange
	// byKey has them by the keys of the changes.
	byKey map[quota.Key]*dateChange
}

// planDateChanges looks up the customers whose date some changes may move. Call it before they are applied.
func (b *Books) planDateChanges(changes []Change) (all dateChanges) {
	if !b.behaviour.sharesPeriods() {
		return all
	}
	all.byKey = map[quota.Key]*dateChange{}
	byCustomer := map[string]*dateChange{}
	for i := range changes {
		c := &changes[i]
		if c.Anchor == nil && !c.Remove {
			continue
		}
		l := b.limitOf(c.Key)
		if !l.SharesPeriods() {
			continue
		}
		if c.Renewal != "" {
			b.open(c.Key) // in the period that closes, so that each renewed budget has a row for it
		}
		customer := sortedEntriesOf(c.Key)
		d := byCustomer[customer]
		if d == nil {
			d = b.newDateChange(c.Key)
			byCustomer[customer] = d
			all.inOrder = append(all.inOrder, d)
		}
		all.byKey[c.Key] = d
		d.named.add(c.Key)
		if c.setsCustomerDate() {
			d.setsDate = true
		}
		if c.setsCustomerDate() && c.Renewal != "" {
			d.renewed = l.Months()
		}
		d.movesLonger = d.movesLonger || c.MovesLonger
	}
	for _, d := range all.inOrder {
		if d.renewed != 0 {
			d.keepsLonger = d.renewed == 1
		} else if d.setsDate && !d.movesLonger {
			d.keepsLonger = b.behaviour.keepsLongerPeriods(b, d)
		}
	}
	return all
}

// keepsLongerPeriods reports whether a customer has a used year, and also a monthly budget. A new date is then that of
// a month, and would move the end of the year by months.
func (newestVersion) keepsLongerPeriods(b *Books, d *dateChange) bool {
	isMonthlyBudget := func(l *rules.Limit) bool { return l.Months() == 1 && !l.IsMeter() }
	return slices.ContainsFunc(d.accounts, (*account).hasUsedLongerPeriod) &&
		slices.ContainsFunc(b.limitsSharing(d.key), isMonthlyBudget)
}

func (a *account) hasUsedLongerPeriod() bool { return a.limit.Months() > 1 && !a.isUnused() }

// moves reports whether the customer's new date is for the accounts of a budget.
func (d *dateChange) moves(l *rules.Limit) bool {
	return d.setsDate && (l.Months() == 1 || !d.keepsLonger)
}

// forRecord returns a change of an account with the limit l, without its anchor if the account keeps its period.
func (all dateChanges) forRecord(c *Change, l *rules.Limit) *Change {
	d := all.byKey[c.Key]
	if d == nil || d.renewed != 0 || !c.setsCustomerDate() || d.moves(l) {
		return c
	}
	kept := *c
	kept.Anchor = nil
	return &kept
}

func (c *Change) setsCustomerDate() bool { return c.Anchor != nil && !c.OwnAnchor }

// sortedEntriesOf returns a text that is the same for the accounts with the same keys, in any order.
func sortedEntriesOf(k quota.Key) string {
	parts := strings.Split(rules.EntriesOf(k), "|")
	slices.Sort(parts[1:]) // after the domain
	return strings.Join(parts, "|")
}

func (b *Books) newDateChange(k quota.Key) *dateChange {
	if b.lag.Shards != 0 {
		for _, a := range b.accountsSharing(k) {
			b.catchUp(a.key)
		}
	}
	d := &dateChange{key: k, accounts: b.accountsSharing(k)}
	for _, a := range d.accounts {
		r := a.customerOrZero().Record
		if r == nil {
			continue
		}
		if depthOf(a.key) == depthOf(k) && d.longer.Date == 0 {
			d.longer = r.sharedDates().Longer
		}
		if holder := b.dateFollowedBy(a).holder; r.Anchor != 0 && holder != nil && depthOf(holder.key) <= depthOf(k) {
			d.followers = append(d.followers, a)
		}
	}
	return d
}

// accountsSharing returns the monthly and yearly accounts that have all the keys of k, in a fixed order.
func (b *Books) accountsSharing(k quota.Key) (all []*account) {
	found := []quota.Key{k}
	if b.shapes.areRelated(domainOf(k)) {
		found = nil
		customer := SelectorOf(k)
		for shard := range usage.Shards {
			below, _ := b.Below(shard, customer)
			found = append(found, below...)
		}
	}
	for _, key := range found {
		if a := b.account(key); a != nil && (a.limit.SharesPeriods() || b.isBehind(a)) {
			all = append(all, a)
		}
	}
	return all
}

// share gives the revision of a record the dates that it holds for its customer. had is the record before, or nil.
func (all dateChanges) share(c *Change, had *Record, r *revision) {
	if c.Anchor == nil || c.Remove {
		return
	}
	d := all.byKey[c.Key]
	anchor := rules.Anchor{Date: *c.Anchor, Time: c.AnchorTime}
	shared := SharedDates{Monthly: anchor, Longer: anchor}
	switch {
	case c.OwnAnchor:
		shared = had.sharedDates()
	case d != nil && d.keepsLonger:
		shared.Longer = d.longer
	}
	if shared == r.record.sharedDates() {
		return
	}
	record := *r.record
	record.setSharedDates(shared)
	r.record = &record
	r.differs = true
}

// passOn updates a customer's other accounts after the changes of their amendment m.
func (b *Books) passOn(m *Amendment, d *dateChange) {
	for _, a := range d.accounts {
		if d.setsDate && !d.names(a) && depthOf(a.key) == depthOf(d.key) {
			b.dropSharedDates(a)
		}
	}
	for _, a := range d.followers {
		l := b.limitOf(a.key)
		date := b.billingDateOf(d.key, rules.Anchor{}, l)
		own := anchorOf(a.customer.Record)
		staysNear := b.behaviour.joinsNearDates() && !d.moves(l) && date.isNear(own, l)
		if !d.names(a) && !date.equals(own, l) && !staysNear {
			b.amendOne(m, &Change{Key: a.key, Anchor: new(rules.Date(0))}, dateChanges{}) // so that it inherits
		}
	}
	for _, k := range slices.Sorted(maps.Keys(d.named)) {
		b.followCustomer(d, b.account(k))
	}
	for _, a := range d.accounts {
		if !d.names(a) {
			b.followCustomer(d, a)
		}
	}
}

func (d *dateChange) names(a *account) bool {
	_, isNamed := d.named[a.key]
	return isNamed
}

// dropSharedDates makes a record hold no date for its customer, because other records now have a newer one.
func (b *Books) dropSharedDates(a *account) {
	r := a.customerOrZero().Record
	if r.sharedDates() == (SharedDates{}) {
		return
	}
	record := *r
	record.setSharedDates(SharedDates{})
	b.change(a.key, a, func() { a.customer.Record = &record })
}

// followCustomer renews an account if it follows a customer who renews, and gives it their date.
func (b *Books) followCustomer(d *dateChange, a *account) {
	t := &b.accountContext
	holder := b.dateFollowedBy(a).holder
	if holder != nil && d.names(holder) && !d.names(a) && d.renews(a.limit) {
		b.apply(a.key, a, func() []Event {
			events := a.advance(t)
			events = append(events, a.renew(t, a.included(a.chosen))...)
			return append(events, a.rollOver(t)...)
		})
	}
	b.followDate(a)
	if holder != nil && holder != a && a.isUnused() {
		b.change(a.key, a, func() { a.startWith(t, holder) })
	}
}

// renews reports whether the customer's renewal closes the periods of a budget that it does not name: the monthly ones,
// and the meters of a longer budget that it closes.
func (d *dateChange) renews(l *rules.Limit) bool {
	return d.renewed != 0 && (l.Months() == 1 || l.IsMeter() && l.Months() == d.renewed)
}

// calendarsFor returns the calendars that a new anchor gives to the key k with the limit l, and to its customer's other
// accounts.
func (b *Books) calendarsFor(k quota.Key, l *rules.Limit, anchor rules.Anchor) []rules.Calendar {
	all := []rules.Calendar{l.AnchoredAtHour(anchor).Calendar()}
	if anchor.Date == 0 || !l.SharesPeriods() || !b.behaviour.sharesPeriods() {
		return all
	}
	for _, shared := range b.limitsSharing(k) {
		all = append(all, shared.AnchoredAtHour(shared.AnchorFrom(l, anchor)).Calendar())
	}
	return all
}

// inheritedCalendars returns the calendars that the accounts of k's customer have from their present date. The window
// of one that no account uses may be out of date. An account that is opened just before an amendment would then have
// no period for a renewal to close.
func (b *Books) inheritedCalendars(k quota.Key) (all []rules.Calendar) {
	if !b.behaviour.sharesPeriods() || !b.shapes.areRelated(domainOf(k)) {
		return nil
	}
	for _, l := range b.limitsSharing(k) {
		if date := b.billingDateOf(k, rules.Anchor{}, l); date.holder != nil {
			all = append(all, l.AnchoredAtHour(date.anchor).Calendar())
		}
	}
	return all
}

// limitsSharing returns the monthly and yearly budgets whose accounts have all the keys of k.
func (b *Books) limitsSharing(k quota.Key) (all []*rules.Limit) {
	customer := namesOf(k)
	for _, s := range b.shapes[domainOf(k)] {
		if !slices.ContainsFunc(customer, func(name string) bool { return !slices.Contains(s.names, name) }) {
			all = append(all, s.limit)
		}
	}
	return all
}
