package rules

import (
	"maps"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
)

// A limit with a period of a day or more is a budget: the coordinators count it (package budget). Its key names a customer's
// account. It has no window, no number and no reset, so edits keep the account:
//
//	domain|key=value#limit               a limit of a rule
//	domain|key=value##counter+name       all limits with this counter; the entries are those without a fixed value
//	domain|key=value##budget+seconds     the limits with this period that requests bring

const (
	counterSpan  = "##counter+"
	overrideSpan = "##budget+"
)

// Budget is a class of keys that have the same default allowances: those of one limit, or of one counter.
type Budget struct {
	Rule *Rule
	// Limit is the smallest one of a counter.
	Limit *Limit
	// Only is set if the class has no other key.
	Only quota.Key
}

// budgets is what a Set knows of its budgets.
type budgets struct {
	all       []Budget
	counters  map[Entry]int  // in all, by domain and name
	classes   map[string]int // in all
	calendars []Calendar
	// plans are the rules that have a counter, by its class.
	plans map[string][]*Rule
}

// IsBudget reports whether the coordinators count the limit, in a cluster that has budgets. Limits that delay requests, or that
// keep their last lease, stay on leases. So do overrides for several units: nobody could list their keys and calendars.
func (l *Limit) IsBudget() bool {
	return l.Rate.Per >= quota.MicrosOf(day) && !l.Shape && l.OnDisconnect != OnDisconnectHold &&
		(!l.Override || Override{per: l.Rate.Per}.unit() != UnitUnknown)
}

// Class names the default allowance of a budget. It is empty for nil.
func (l *Limit) Class() string {
	if l == nil {
		return ""
	}
	return l.class
}

// Chosen reports whether requests choose the number of a budget, so that its key does not say it.
func (l *Limit) Chosen() bool { return l.Override || l.Counter != "" }

// RenewsLike reports whether time does the same to what is used of two budgets.
func (l *Limit) RenewsLike(o *Limit) bool {
	return l.calendar == o.calendar && l.Window == o.Window && (l.windowed() || l.Rate == o.Rate)
}

// LongestWindow returns how long a window of the limit lasts at most, and 0 for a bucket.
func (l *Limit) LongestWindow() quota.Micros {
	switch {
	case !l.windowed():
		return 0
	case !l.InFixedWindows() || !l.byDate():
		return l.Rate.Per
	case l.Unit == UnitMonth || l.Unit == UnitYear:
		return l.Rate.Per + quota.Micros(l.Multiplier)*quota.MicrosOf(day) + clockChange
	}
	return l.Rate.Per + clockChange
}

// clockChange is how much longer summer time makes a window.
const clockChange = 2 * 3600 * quota.Second

// Budgets returns the classes of the documents, in their order. The slice must not be changed.
func (s *Set) Budgets() []Budget {
	if s == nil {
		return nil
	}
	return s.budgets.all
}

// Calendars returns those of all budgets, also of the ones that requests can bring. The slice must not be changed.
func (s *Set) Calendars() []Calendar {
	if s == nil {
		return nil
	}
	return s.budgets.calendars
}

// SingleBudgets returns the keys of budgets that say a limit of their own: see With.
func (s *Set) SingleBudgets() (all []quota.Key) {
	for _, r := range s.Single() {
		for i := range r.Limits {
			if l := &r.Limits[i]; l.IsBudget() && !l.Chosen() {
				all = append(all, quota.Key(appendLimit([]byte(r.Only), l.Name)))
			}
		}
	}
	return all
}

// AppendBudgetKey appends the key of the budget r.Limits[limit] for the entries of a request that matched r.
func (r *Rule) AppendBudgetKey(dst []byte, domain string, entries []Entry, limit int) []byte {
	l := &r.Limits[limit]
	if l.Counter == "" {
		return appendLimit(appendEntries(dst, domain, entries, r.encodings), l.Name)
	}
	var customer [MaxDepth]Entry
	var encodings [MaxDepth]encoding
	n := len(customer)
	for i, at := len(entries)-1, r.node; i >= 0 && at.parent != nil; i, at = i-1, at.parent {
		if at.namesCustomer() {
			n--
			customer[n], encodings[n].hash = entries[i], at.hash
			if i < len(r.encodings) {
				encodings[n].digest = r.encodings[i].digest
			}
		}
	}
	return appendEscaped(append(appendEntries(dst, domain, customer[n:], encodings[n:]), counterSpan...), l.Counter)
}

// namesCustomer reports whether the descriptor counts each of several values by itself.
func (n *node) namesCustomer() bool { return n.open() && !n.share }

// AsBudget takes the results of Set.Overridden for a limit that IsBudget, and returns the limit and the key of that budget. It has the
// algorithm and the enforcement of the rule's limit with the same period, if there is exactly one.
func (r *Rule) AsBudget(override *Limit, k quota.Key) (*Limit, quota.Key) {
	l := *override
	like := &Limit{Align: AlignEpoch}
	if r.dialect == DialectEnvoyproxy {
		like.Algorithm = FixedWindow
	}
	samePeriod := func(o Limit) bool { return o.Rate.Per == l.Rate.Per && !o.prepaid && !o.meter }
	if i := slices.IndexFunc(r.Limits, samePeriod); i >= 0 && !slices.ContainsFunc(r.Limits[i+1:], samePeriod) {
		like = &r.Limits[i]
		l.Unit, l.Multiplier = like.Unit, like.Multiplier
	}
	if like.windowed() {
		l.Algorithm, l.Align, l.TimeZone, l.windows, l.Window = like.Algorithm, like.Align, like.TimeZone, like.windows, like.Window
		l.phase = like.phase
		l.Enforcement = like.Enforcement
		l.Rate.Tokens, l.MaxDebt, l.Settle = 0, 0, false
	}
	suffix := overrideSuffix(&l)
	l.Standing = DefaultWindowStanding
	l.class = r.ID + suffix
	l.calendar = like.calendar
	if l.calendar == "" {
		l.calendar = l.ownCalendar()
	}
	return &l, quota.Key(EntriesOf(k) + suffix)
}

// BudgetOf returns the budget that counts a key and its rule, or nil. If requests choose its number, the limit of a counter is the
// smallest one, and that of an override has the number 0.
func (s *Set) BudgetOf(k quota.Key) (*Rule, *Limit) {
	if s == nil {
		return nil, nil
	}
	entries, span, spanned := strings.Cut(string(k), "##")
	var buf [8]Part
	domain, parts, name, _, ok := decodeKey(entries, buf[:0])
	switch {
	case !ok || s.domains[domain] == nil:
		return nil, nil
	case spanned:
		return s.chosenBudget(domain, parts, "##"+span)
	}
	rule := s.counting(domain, parts)
	if own := s.single[rule][EntriesOf(k)]; own != nil {
		rule = own
	}
	for i := 0; rule != nil && i < len(rule.Limits); i++ {
		if l := &rule.Limits[i]; l.Name == name && l.IsBudget() && l.Counter == "" {
			return rule, l
		}
	}
	return nil, nil
}

// chosenBudget is BudgetOf for the key of a counter or an override.
func (s *Set) chosenBudget(domain string, parts []Part, span string) (*Rule, *Limit) {
	if escaped, ok := strings.CutPrefix(span, counterSpan); ok {
		name, _ := unescape(escaped)
		if i, ok := s.budgets.counters[Entry{domain, name}]; ok {
			return s.budgets.all[i].Rule, s.budgets.all[i].Limit
		}
	}
	seconds, ok := strings.CutPrefix(span, overrideSpan)
	o, valid := parseOverride(overrideName + "+" + seconds + "+0")
	if !ok || !valid {
		return nil, nil
	}
	root := s.domains[domain]
	n := root
	for i := 0; n != nil && i < len(parts); i++ {
		n = n.countedChild(parts[i])
	}
	rule, l := root.overriddenOf(n, parts, o)
	if l == nil || !l.IsBudget() {
		return nil, nil
	}
	l, _ = rule.AsBudget(l, "")
	return rule, l
}

// DecodeBudgetKey decodes the key of a budget. The Limit of a counter's key is the counter's name, and an override has the number 0.
func DecodeBudgetKey(k quota.Key) (Identity, error) {
	if entries, name, ok := strings.Cut(string(k), counterSpan); ok {
		return DecodeKey(quota.Key(entries + "#" + name))
	}
	if entries, seconds, ok := strings.Cut(string(k), overrideSpan); ok {
		return DecodeKey(quota.Key(entries + "##" + overrideName + "+" + seconds + "+0"))
	}
	return DecodeKey(k)
}

// indexBudgets gives the budgets their classes, when all documents are read.
func (b *builder) indexBudgets() {
	index, calendars := &b.set.budgets, map[Calendar]bool{}
	index.counters = map[Entry]int{}
	index.plans = map[string][]*Rule{}
	for _, r := range slices.Concat(b.set.rules, b.set.Unmatched()) {
		for i := range r.Limits {
			l := &r.Limits[i]
			if l.Rate.Per >= quota.MicrosOf(day) { // an override can take its windows
				l.calendar = l.ownCalendar()
				calendars[l.calendar] = true
			}
			if l.IsBudget() {
				index.add(r, i)
			}
		}
		for _, u := range []Unit{UnitDay, UnitWeek, UnitMonth, UnitYear} {
			if r.dialect == DialectEnvoyproxy && !r.NoOverride {
				calendars[epochCalendar(u.Period())] = true
			}
		}
	}
	index.classes = make(map[string]int, len(index.all))
	for i, c := range index.all {
		index.classes[c.Limit.class] = i
	}
	delete(calendars, "")
	index.calendars = slices.Sorted(maps.Keys(calendars))
}

func (bs *budgets) add(r *Rule, limit int) {
	l := &r.Limits[limit]
	c := Budget{Rule: r, Limit: l}
	if path := r.node.path(); !slices.ContainsFunc(path, (*node).namesCustomer) {
		entries := make([]Entry, len(path))
		for i, n := range path {
			entries[i] = Entry{n.key, n.value}
		}
		c.Only = quota.Key(r.AppendBudgetKey(nil, r.Domain, entries, limit))
	}
	if l.Counter == "" {
		l.class, bs.all = limitClass(r, l.Name), append(bs.all, c)
		return
	}
	l.class = counterClass(r.Domain, l.Counter)
	bs.plans[l.class] = append(bs.plans[l.class], r)
	switch i, ok := bs.counters[Entry{r.Domain, l.Counter}]; {
	case !ok:
		bs.counters[Entry{r.Domain, l.Counter}], bs.all = len(bs.all), append(bs.all, c)
	case l.Burst > 0 && (l.Burst < bs.all[i].Limit.Burst || bs.all[i].Limit.Burst == 0): // a limit of 0 uses no allowance
		bs.all[i] = c
	}
}
