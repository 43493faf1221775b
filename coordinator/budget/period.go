package budget

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// A fixed window is closed when the next one is named, for all its accounts at once. So each charge is in exactly one period: the one in
// which it was booked.

const (
	// KeptPeriods is how many closed periods an account keeps.
	KeptPeriods = 3
	// keptAbsences bounds the absences that the books remember.
	keptAbsences = 4096
)

// Period is a customer's fixed window.
type Period struct {
	rules.Window
	// Limit is the one at its end.
	Limit quota.Tokens `json:"limit"`
	// Charged is all costs less all refunds, also what a reset has forgiven. Paid is the part of it that the balance has paid.
	Charged quota.Tokens `json:"charged"`
	Paid    quota.Tokens `json:"paid,omitempty"`
}

// Absence says that a region was away when periods ended. What it had spent in them is booked into later ones.
type Absence struct {
	At     quota.Micros `json:"at_us"`
	Region string       `json:"region"`
}

func (x Absence) compare(y Absence) int {
	return cmp.Or(cmp.Compare(x.At, y.At), cmp.Compare(x.Region, y.Region))
}

// Absences returns those that the books remember, the oldest first. Read only.
func (b *Books) Absences() []Absence { return b.absences }

// AbsentAt returns the regions that were away at the end of a period.
func (b *Books) AbsentAt(end quota.Micros) (regions []string) {
	i, _ := slices.BinarySearchFunc(b.absences, Absence{At: end}, Absence.compare)
	for ; i < len(b.absences) && b.absences[i].At == end; i++ {
		regions = append(regions, b.absences[i].Region)
	}
	return regions
}

func (b *Books) noteAbsence(x Absence) {
	if i, has := slices.BinarySearchFunc(b.absences, x, Absence.compare); !has {
		all := slices.Insert(slices.Clone(b.absences), i, x)
		b.absences = all[max(0, len(all)-keptAbsences):]
	}
}

// closeWindows closes the periods of some calendars, which had these windows until now. A calendar that is new had the zero Window.
func (b *Books) closeWindows(ended map[rules.Calendar]rules.Window) {
	if len(ended) == 0 || !b.hasCustomers() {
		return
	}
	for _, w := range ended {
		for i := 0; !w.IsZero() && b.now-w.End > silentAfter && i < len(b.regions); i++ { // there was no leader to book anything
			b.noteAbsence(Absence{w.End, b.regions[i].name})
		}
	}
	for i := range b.shards {
		for k, a := range b.shards[i].accounts {
			if a.limit == nil || a.used == 0 && a.customer == nil {
				continue
			}
			if w, ok := ended[a.limit.Calendar()]; ok {
				b.change(k, a, func() { b.closePeriod(k, a, w) })
			}
		}
		b.publish() // a shard's events are sorted while they are in the processor's cache
	}
}

// closePeriod closes the period of an account that has not changed in the present window. If that period is not known, because no
// rule has counted the account meanwhile, it is taken to last from the last change until the next window that is.
func (b *Books) closePeriod(k quota.Key, a *account, w rules.Window) {
	present := b.windows[a.limit.Calendar()]
	p := a.period(w, a.used)
	if a.at >= present.Start || w.IsZero() && p.Charged == 0 && a.used == 0 {
		return
	}
	if w.IsZero() || a.used > 0 && a.at < w.Start {
		p.Window = rules.Window{Start: a.at - a.at%quota.Second, End: cmp.Or(w.Start, present.Start)}
	}
	c := a.own()
	a.used, c.Paid, c.Waived, c.Told, c.ToldOf = 0, 0, 0, 0, 0
	c.Closed = appendLast(c.Closed, p, KeptPeriods)
	if c.Record != nil || p.Charged != 0 && len(a.limit.NotifyAt()) > 0 {
		b.note(Event{Key: k, Period: p, Balance: c.Balance})
	}
	if c.Record == nil && !slices.ContainsFunc(c.Closed, func(p Period) bool { return p.Charged != 0 }) {
		a.customer = nil
	}
}

// period returns the account's present period, of which so much counts against the limit.
func (a *account) period(w rules.Window, used quota.Tokens) Period {
	c := a.of()
	return Period{Window: w, Limit: a.capacity().Burst, Charged: add(add(used, c.Paid), c.Waived), Paid: c.Paid}
}

// waive keeps an amount for the invoice that does not count against the limit.
func (b *Books) waive(a *account, n quota.Tokens) {
	if n != 0 && b.hasCustomers() && a.limit != nil && a.limit.InFixedWindows() {
		a.own().Waived = add(a.own().Waived, n)
	}
}

// paidInWindow returns what the balance has paid in the present fixed window.
func (a *account) paidInWindow() quota.Tokens {
	if a.limit == nil || !a.limit.InFixedWindows() {
		return 0
	}
	return a.of().Paid
}
