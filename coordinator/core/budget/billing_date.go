package budget

import (
	"cmp"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// A customer is all accounts of a domain that have some keys, and their monthly and yearly accounts share one billing
// date. It is stored in the records of the accounts with exactly these keys, its "holders". Any other account inherits
// the date of the holder that matches the most of its keys:
//
//	org=acme (tokens)            holds 17 January
//	org=acme, cap=total          inherits it
//	org=acme, team=lab           holds 5 March
//	org=acme, team=lab, key=k1   inherits that
//
// This file finds an account's date, and amend_dates.go passes a change on. The search tries one key for each budget of
// the rules, so its cost does not depend on the number of accounts.

// SharedDates are the billing dates that a record holds for its customer. A renewal moves only the monthly one.
// Otherwise the year of a customer who renews now and then would never end.
type SharedDates struct {
	Monthly rules.Anchor `json:"monthly,omitzero"`
	// Longer is for periods of several months.
	Longer rules.Anchor `json:"longer,omitzero"`
}

// of returns the date for the accounts of a budget.
func (d SharedDates) of(l *rules.Limit) rules.Anchor {
	if l.Months() == 1 {
		return d.Monthly
	}
	return d.Longer
}

func (d *SharedDates) invalid() bool {
	return d != nil && (isInvalidAnchor(d.Monthly) || isInvalidAnchor(d.Longer))
}

func isInvalidAnchor(a rules.Anchor) bool {
	return a.Date != 0 && !a.Date.Valid() || !a.Time.Valid() || a.Zone != "" && a.Time == 0
}

func digestOfAnchor(h uint64, a rules.Anchor) uint64 {
	return digest(a.Zone, int64(h), int64(a.Date), int64(a.Time))
}

// sharedDates returns the dates that a record holds for its customer. r may be nil.
func (r *Record) sharedDates() SharedDates {
	if r != nil && r.Shared != nil {
		return *r.Shared
	}
	return SharedDates{Monthly: anchorOf(r), Longer: anchorOf(r)}
}

func (r *Record) setSharedDates(d SharedDates) {
	r.Shared = nil
	if r.sharedDates() != d {
		r.Shared = &d
	}
}

// keyShape is what the keys of a budget have in common: all but their values.
type keyShape struct {
	// names are the descriptor keys, and suffix has the budget's name. Both are escaped as in a key.
	names  []string
	suffix string
	limit  *rules.Limit
}

// keyFor returns the key of this shape that has its values from k. It is "" if k lacks one of them.
func (s *keyShape) keyFor(k quota.Key) quota.Key {
	parts := strings.Split(rules.EntriesOf(k), "|")
	key := parts[0]
	parts = parts[1:]
	for _, name := range s.names {
		i := slices.IndexFunc(parts, func(part string) bool {
			partName, _, _ := strings.Cut(part, "=")
			return partName == name
		})
		if i < 0 {
			return ""
		}
		key += "|" + parts[i]
		parts = slices.Delete(parts, i, i+1)
	}
	return quota.Key(key + s.suffix)
}

// keyShapes has the shapes of the monthly and yearly budgets by domain, in the order in which their dates count: more
// keys first, then as CompareHolders says, and then in the order of the rules. It is immutable.
type keyShapes map[string][]keyShape

// CompareHolders orders the budgets that have the same keys by whose date is the customer's, if their dates differ:
// budgets before meters, and then the shorter period.
func CompareHolders(x, y *rules.Limit) int {
	if x.IsMeter() == y.IsMeter() {
		return cmp.Compare(x.Months(), y.Months())
	}
	if x.IsMeter() {
		return 1
	}
	return -1
}

func indexShapes(set *rules.Set) keyShapes {
	shapes := keyShapes{}
	seen := map[string]bool{}
	for _, c := range set.Budgets() {
		if !c.Limit.SharesPeriods() {
			continue
		}
		i := slices.IndexFunc(c.Rule.Limits, func(l rules.Limit) bool { return l.Name == c.Limit.Name })
		sample := quota.Key(c.Rule.AppendBudgetKey(nil, c.Rule.Domain, c.Rule.Path(), i))
		s := keyShape{names: namesOf(sample), suffix: string(sample[len(rules.EntriesOf(sample)):]), limit: c.Limit}
		domain := domainOf(sample)
		id := domain + "|" + strings.Join(s.names, "|") + s.suffix
		if len(s.names) > 0 && !seen[id] {
			seen[id] = true
			shapes[domain] = append(shapes[domain], s)
		}
	}
	for _, all := range shapes {
		slices.SortStableFunc(all, func(x, y keyShape) int {
			return cmp.Or(cmp.Compare(len(y.names), len(x.names)), CompareHolders(x.limit, y.limit))
		})
	}
	return shapes
}

func namesOf(k quota.Key) (names []string) {
	for name := range partsOf(k) {
		names = append(names, name)
	}
	return names
}

// depthOf returns how many descriptor keys an account has.
func depthOf(k quota.Key) int { return strings.Count(rules.EntriesOf(k), "|") }

// areRelated reports whether a domain has several budgets that can share a date.
func (shapes keyShapes) areRelated(domain string) bool { return len(shapes[domain]) > 1 }

// mayChangeDates reports whether an edit from these shapes to next can give an account another date to inherit.
func (shapes keyShapes) mayChangeDates(next keyShapes) bool {
	isSame := func(x, y keyShape) bool {
		isSameBudget := slices.Equal(x.names, y.names) && x.suffix == y.suffix
		return isSameBudget && x.limit.Calendar() == y.limit.Calendar()
	}
	for domain, was := range shapes {
		isNew := func(s keyShape) bool { // a new budget has no accounts
			return !slices.ContainsFunc(was, func(old keyShape) bool { return isSame(old, s) })
		}
		kept := slices.DeleteFunc(slices.Clone(next[domain]), isNew)
		if shapes.areRelated(domain) && !slices.EqualFunc(was, kept, isSame) {
			return true
		}
	}
	return false
}

// sharesPeriods reports whether accounts inherit billing dates.
func (newestVersion) sharesPeriods() bool { return true }

// billingDate is a customer's date, as it applies to one of their accounts.
type billingDate struct {
	// holder is nil if the customer has no date, or the account has another one of its own.
	holder *account
	// stored is the date in the holder's record. anchor gives the account the same periods as the holder.
	stored, anchor rules.Anchor
}

// equals reports whether an anchor in the record of an account with the limit l is this date.
func (d billingDate) equals(anchor rules.Anchor, l *rules.Limit) bool {
	return d.holder != nil && (anchor == d.stored || l.SamePeriods(anchor, d.anchor))
}

// isNear reports whether such an anchor is less than a minute from this date. Before a renewal could cover a whole
// customer, it took one call for each budget, which has left their dates seconds apart.
func (d billingDate) isNear(anchor rules.Anchor, l *rules.Limit) bool {
	return d.holder != nil && l.NearlySamePeriods(anchor, d.anchor)
}

// joinsNearDates reports whether a date that is near the customer's counts as theirs.
func (newestVersion) joinsNearDates() bool { return true }

// billingDateOf returns the date that a key follows. own is the anchor of its record, and l its limit in the rules,
// without an anchor. A date that equals that of a shorter match is not its own, so the shorter match is the holder.
// That also holds for a near date, but it keeps its periods until the holder's date changes: to move an end by seconds
// could take it past the present, and make the period a month longer.
func (b *Books) billingDateOf(k quota.Key, own rules.Anchor, l *rules.Limit) (found billingDate) {
	if !l.SharesPeriods() || b.totals.records == 0 {
		return found
	}
	date := own
	depth := depthOf(k) + 1
	shapes := b.shapes[domainOf(k)]
	for i := range shapes {
		if len(shapes[i].names) >= depth {
			continue
		}
		next := b.dateHeldBy(shapes[i].keyFor(k), l)
		if next.holder == nil {
			continue
		}
		if date.Date != 0 && !next.equals(date, l) {
			if !b.behaviour.joinsNearDates() || !next.isNear(date, l) {
				break
			}
			next.anchor = cmp.Or(found.anchor, own)
		}
		found = next
		date = next.stored
		depth = len(shapes[i].names)
	}
	return found
}

// dateHeldBy returns the date that the record of a key holds for accounts with the limit l, if any. k may be "".
func (b *Books) dateHeldBy(k quota.Key, l *rules.Limit) billingDate {
	holder := b.accountWithRecord(k)
	if holder == nil {
		return billingDate{}
	}
	stored := holder.customer.Record.sharedDates().of(l)
	if stored.Date == 0 {
		return billingDate{}
	}
	source := b.limitOf(k)
	if !source.SharesPeriods() {
		return billingDate{}
	}
	return billingDate{holder: holder, stored: stored, anchor: l.AnchorFrom(source, stored)}
}

// accountWithRecord returns the account that has the record of a key, or nil. During a rename, it may still be at its
// former key.
func (b *Books) accountWithRecord(k quota.Key) *account {
	if k == "" {
		return nil
	}
	if a := b.account(k); a != nil && a.customerOrZero().Record != nil {
		return a
	}
	if !b.lag.Moves {
		return nil
	}
	for _, former := range b.behaviour.sourcesOf(b, k) {
		if a := b.account(former); a != nil && b.isBehind(a) && a.customerOrZero().Record != nil {
			return a
		}
	}
	return nil
}

// dateFollowedBy is billingDateOf for an account.
func (b *Books) dateFollowedBy(a *account) billingDate {
	if !a.limit.SharesPeriods() {
		return billingDate{}
	}
	return b.billingDateOf(a.key, anchorOf(a.customerOrZero().Record), b.limitOf(a.key))
}

// inheritedBy returns account.inherited.
func (d billingDate) inheritedBy(a *account) *rules.Anchor {
	if d.holder == nil || d.holder == a && anchorOf(a.customer.Record).Date != 0 {
		return nil
	}
	return &d.anchor
}

// dateForNew returns the date that a new account inherits.
func (b *Books) dateForNew(k quota.Key) billingDate {
	if b.totals.records == 0 || !b.behaviour.sharesPeriods() || !b.shapes.areRelated(domainOf(k)) {
		return billingDate{}
	}
	return b.billingDateOf(k, rules.Anchor{}, b.limitOf(k))
}

// followDate gives an account the date that its customer has now. As with any new anchor, the running period keeps its
// usage, and only its end moves.
func (b *Books) followDate(a *account) {
	if a.limit == nil || !b.behaviour.sharesPeriods() {
		return
	}
	r := a.customerOrZero().Record
	if a.inherited == nil && (r == nil || r.Shared == nil) && !b.shapes.areRelated(domainOf(a.key)) {
		return // an edit must be quick for millions of accounts
	}
	inherited := b.dateFollowedBy(a).inheritedBy(a)
	if inherited == a.inherited || inherited != nil && a.inherited != nil && *inherited == *a.inherited {
		return
	}
	t := &b.accountContext
	b.apply(a.key, a, func() []Event {
		events := a.advance(t)
		a.inherited = inherited
		a.setLimit(t, b.limitFor(a.key, a))
		return append(events, a.rollOver(t)...)
	})
	b.behaviour.requireFit(b, a)
}

// startWith lets an unused account's period begin with that of its holder, which may be nil. The holder's is longer or
// shorter than usual after their date has changed, and a billing system matches periods by their start.
func (a *account) startWith(t *accountContext, holder *account) {
	if holder == nil || !a.isUnused() || a.limit.Months() != holder.limit.Months() {
		return
	}
	if w := holder.rolledOver(t).period.Window; w.Start != 0 && w.End != 0 && w.End == a.period.End {
		a.period.Start = w.Start
	}
}

// hintsInheritedDate reports whether an account's hint has the date that it inherits. Regions need no period of a
// meter, and a customer can have thousands.
func (a *account) hintsInheritedDate() bool {
	return a.inherited != nil && a.limit != nil && !a.limit.IsMeter()
}

// HasOwnDate reports whether the record of a key has another billing date than its customer.
func (b *Books) HasOwnDate(k quota.Key) bool {
	a := b.account(k)
	return a != nil && anchorOf(a.customerOrZero().Record).Date != 0 && b.dateFollowedBy(a).holder == nil
}

// CustomerHasDate reports whether a key would inherit a billing date, if it had none of its own.
func (b *Books) CustomerHasDate(k quota.Key) bool {
	return b.billingDateOf(k, rules.Anchor{}, b.limitOf(k)).holder != nil
}

// MovedPeriod is a running period that gets another end.
type MovedPeriod struct {
	Key quota.Key
	rules.Window
	// Anchor is the billing date that moves it.
	Anchor rules.Anchor
}

// LongerPeriodsToMove returns the used periods of several months that the step to cluster version 16 moves, because
// they inherit their customer's billing date from then on. Call it before that step. It visits all accounts.
func (b *Books) LongerPeriodsToMove() (all []MovedPeriod) {
	if b.behaviour.sharesPeriods() || !b.hasDatesToShare() {
		return nil
	}
	for i := range b.shards {
		for k, a := range b.shards[i].accounts.all {
			if !a.hasUsedLongerPeriod() {
				continue
			}
			if d := b.dateFollowedBy(a); d.holder != nil && !b.limitOf(k).SamePeriods(a.anchor(), d.anchor) {
				all = append(all, MovedPeriod{Key: k, Window: b.usage(k, a).Window, Anchor: d.stored})
			}
		}
	}
	slices.SortFunc(all, func(x, y MovedPeriod) int { return cmp.Compare(x.Key, y.Key) })
	return all
}

// hasDatesToShare reports whether some account may have a date to inherit.
func (b *Books) hasDatesToShare() bool {
	for domain := range b.shapes {
		if b.totals.records > 0 && b.shapes.areRelated(domain) {
			return true
		}
	}
	return false
}
