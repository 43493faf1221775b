package budget

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// A partitioned region keeps serving a budget, and reports days of usage as one entry. Closed periods never change, so
// the running period is charged all of it. But the customer's plan has included that usage, so it is first covered by
// what the earlier periods had left. Only the rest takes quota and balance.
//
// For example, a plan has 1,000 a day. Monday was charged 700 and Tuesday nothing. On Wednesday, an entry of 1,500
// arrives that spans all three days. Monday covers 300 and Tuesday 1,000, so Wednesday is charged 1,500 and has used
// 200.
//
// An entry does not say how much of it was served on Wednesday itself. That doubt favours the customer's money, but
// must not let them exceed a strict limit. So if the entry reaches into the running period, a strict budget holds the
// covered part until that period ends: it cannot be spent again, although it costs nothing.

// LateUsage is the part of a period's late charges that one period has covered. It is for quorate's own use.
type LateUsage struct {
	// In is the start of the period that was charged, and Of that of the period that covers it. They are equal for the
	// part that has taken quota or balance.
	In     quota.Micros `json:"in_us"`
	Of     quota.Micros `json:"of_us"`
	Tokens quota.Tokens `json:"tokens"`
	// Limit is what the covering period can include, if this usage was served under a higher limit than it has known.
	Limit quota.Tokens `json:"limit,omitempty"`
}

func (u LateUsage) invalid() bool {
	return u.Of > u.In || isNoSum(1, u.Tokens) || isNoSum(0, u.Limit)
}

// maxLatePeriods bounds the earlier periods that one entry can use.
const maxLatePeriods = 400

// coverLate charges the part of an entry that earlier periods cover, and returns it. The entry's usage was served
// from began to last, which may be 0.
func (a *account) coverLate(t *accountContext, e usage.Entry, began, last quota.Micros) (covered quota.Tokens) {
	if began >= a.period.Start || e.Net <= 0 || !t.version.coversLateUsage(a) {
		return 0
	}
	ended := max(began, last)
	c := a.ensureCustomer()
	for _, p := range a.periodsBetween(t, began, t.version.endOfLatePeriods(a, ended), e) {
		if p.Start > ended {
			break
		}
		part := min(e.Net-covered, c.leftIn(a.sums.withoutCarry(p)))
		used := LateUsage{In: a.period.Start, Of: p.Start, Tokens: part}
		if p.HasStatement && p.Limit > p.Entitlement {
			used.Limit = p.Limit
		}
		c.addLate(a.sums, used)
		covered += part
	}
	c.addLate(a.sums, LateUsage{In: a.period.Start, Of: a.period.Start, Tokens: e.Net - covered})
	t.version.addToPeriod(&a.period.Period, covered, 0)
	if t.version.reachesRunningPeriod(t, a, e) && !a.limit.IsLocalFirstBudget() {
		c.Doubtful = a.sums.add(c.Doubtful, covered)
	}
	return covered
}

// reachesRunningPeriod reports whether a late entry may have a request or a reservation from after the books began the
// running period. If the books are a minute ahead of the agents, the requests of its first minute are dated before its
// start. An entry with only settlements always counts, because its sender may have dated only the oldest of them.
func (newestVersion) reachesRunningPeriod(t *accountContext, a *account, e usage.Entry) bool {
	return e.Latest == 0 || max(e.Latest, e.Netted)+t.ahead >= a.period.Start
}

func (newestVersion) coversLateUsage(a *account) bool {
	return a.inFixedWindows() && !a.limit.IsMeter()
}

// endOfLatePeriods returns the time from which an entry's periods are counted back. That is the start of the running
// period, unless the periods after the entry's last request would take more than half of maxLatePeriods.
func (newestVersion) endOfLatePeriods(a *account, lastRequest quota.Micros) quota.Micros {
	length := a.limit.Rate.Per
	periodsAfter := (a.period.Start - lastRequest) / length
	skipped := max(0, periodsAfter-maxLatePeriods/2)
	return a.period.Start - skipped*length
}

// periodsBetween returns the periods from some time up to the end of one, oldest first. Their Limit is how much they
// can include, given a late entry.
func (a *account) periodsBetween(t *accountContext, since, end quota.Micros, e usage.Entry) (all []Period) {
	for end > since && len(all) < maxLatePeriods {
		p := a.periodUntil(t, end)
		switch { // a closed period may not have known the limit of the late requests
		case p.HasStatement:
			p.Limit = max(p.Entitlement, a.limitOfLateEntry(e, p)-p.Imported)
		case a.limit.Chosen() && a.ownLimit() == usage.None:
			p.Limit = max(p.Limit, e.Chosen)
		}
		all = append(all, p)
		end = p.Start
	}
	slices.Reverse(all)
	return all
}

// limitOfLateEntry returns a limit that an entry may have had in a closed period, beside the period's own.
func (a *account) limitOfLateEntry(e usage.Entry, p Period) quota.Tokens {
	s := &a.statement
	switch {
	case max(e.Made, p.Start) <= s.ReplacedAt:
		return max(e.Chosen, s.Replaced)
	case a.customLimit() != usage.None:
		return 0
	}
	return e.Chosen
}

// periodUntil returns the period that ends at some time. One that is not kept counts as unused.
func (a *account) periodUntil(t *accountContext, end quota.Micros) Period {
	length := a.limit.Rate.Per
	start := t.version.startOfUnusedPeriod(t, a, end)
	unused := Period{Window: rules.Window{Start: start, End: end}, Limit: a.included(a.chosen)}
	closed := a.customerOrZero().Closed
	i := slices.IndexFunc(closed, func(p Period) bool { return p.has(end - 1) })
	if i < 0 {
		for _, earlier := range closed {
			if earlier.End < end {
				unused.Start = max(unused.Start, earlier.End)
			}
		}
		return unused
	}
	kept := closed[i]
	// The periods that pass without a leader are closed as one.
	if isSeveral := kept.Charged == 0 && end-kept.Start > length*3/2; isSeveral {
		unused.Limit = kept.Limit
		return unused
	}
	return kept
}

// startOfUnusedPeriod returns the start of a period that is not kept, given its end. The calendar has it for the window
// before the current one. For older ones it is estimated with 30 days for a month, because the books have no time zone
// data. A period that has covered late usage keeps its start, because LateUsage.Of identifies it by that.
func (newestVersion) startOfUnusedPeriod(t *accountContext, a *account, end quota.Micros) quota.Micros {
	length := a.limit.Rate.Per
	estimate := end - length
	isPlausible := func(start quota.Micros) bool { // February is shorter than the estimate by a fifteenth
		return max(start-estimate, estimate-start) <= length/8
	}
	for _, u := range a.customerOrZero().Late {
		if isPlausible(u.Of) {
			return u.Of
		}
	}
	w, known := t.calendars.windowAt(a.limit.Calendar(), a.pastHour(), end-1)
	if known && w.End == end && isPlausible(w.Start) {
		return w.Start
	}
	return estimate
}

// leftIn returns how much of an earlier period's limit is still unused.
func (c *Customer) leftIn(p Period) quota.Tokens {
	p = c.uncorrected(p)
	used := p.Charged - p.Paid
	if p.HasStatement {
		used = min(used, p.Included)
	}
	for _, u := range c.Late {
		if u.In == p.Start {
			used -= u.Tokens
		}
		if u.Of == p.Start {
			used += u.Tokens
			p.Limit = max(p.Limit, u.Limit)
		}
	}
	return max(0, p.Limit-max(0, used))
}

// lateIn returns the late usage that was charged to the period with some start.
func (c *Customer) lateIn(sums sumRange, start quota.Micros) (sum quota.Tokens) {
	for _, u := range c.Late {
		if u.In == start {
			sum = sums.add(sum, u.Tokens)
		}
	}
	return sum
}

// coveredIn returns the part of lateIn that earlier periods have covered.
func (c *Customer) coveredIn(sums sumRange, start quota.Micros) (sum quota.Tokens) {
	for _, u := range c.Late {
		if u.In == start && u.Of != start {
			sum = sums.add(sum, u.Tokens)
		}
	}
	return sum
}

// uncoveredAfter returns the late usage of the periods after one that no earlier period has covered.
func (c *Customer) uncoveredAfter(sums sumRange, p Period) (sum quota.Tokens) {
	for _, u := range c.Late {
		if u.In >= p.End && u.Of == u.In {
			sum = sums.add(sum, u.Tokens)
		}
	}
	return sum
}

// addLate adds an amount, which may be negative, to Customer.Late.
func (c *Customer) addLate(sums sumRange, change LateUsage) {
	if change.Tokens == 0 {
		return
	}
	all := slices.Clone(c.Late) // copies of the customer share the list
	i, has := slices.BinarySearchFunc(all, change, LateUsage.compare)
	if has {
		all[i].Tokens = sums.add(all[i].Tokens, change.Tokens)
		all[i].Limit = max(all[i].Limit, change.Limit)
	} else {
		all = slices.Insert(all, i, change)
	}
	c.Late = slices.DeleteFunc(all, func(u LateUsage) bool { return u.Tokens == 0 })
}

func (u LateUsage) compare(other LateUsage) int {
	return cmp.Or(cmp.Compare(u.In, other.In), cmp.Compare(u.Of, other.Of))
}

// refundLate takes a refund off the late usage that p was charged. It returns the part that earlier periods had
// covered, which frees neither quota nor balance. The part that has taken those is refunded first.
func (c *Customer) refundLate(sums sumRange, p Period, made quota.Micros, refund quota.Tokens) (covered quota.Tokens) {
	if len(c.Late) == 0 {
		return 0
	}
	if made >= p.Start { // its charge is late usage only as far as the period has no other
		refund -= p.Charged - c.lateIn(sums, p.Start)
	}
	for _, u := range slices.Backward(c.Late) {
		if u.In != p.Start || refund <= 0 {
			continue
		}
		part := min(refund, u.Tokens)
		c.addLate(sums, LateUsage{In: u.In, Of: u.Of, Tokens: -part})
		refund -= part
		if u.Of != u.In {
			covered += part
		}
	}
	return covered
}
