package budget

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// Frozen: logs of cluster version 4 and older must keep their meaning.

// version4 is the behaviour of cluster version 4, as overrides of version5 (see version.go). Accounts have no period of
// their own. They share the window of their calendar, which is closed for all at once when the leader posts the next
// one. Renames move no accounts, and events have no deduplication keys.
type version4 struct{ version5 }

func (version4) needsPeriod(*account) bool { return false }

func (version4) isDue(*shard, quota.Micros) bool { return false }

func (version4) passTime(b *Books, p *Command) {
	b.setTime(p)
	b.closeWindows(b.setWindows(p.Windows))
}

// closeWindows closes the periods of all accounts whose window has ended. ended has the previous window of each
// calendar, which is zero for a new one.
func (b *Books) closeWindows(ended map[rules.Calendar]rules.Window) {
	if len(ended) == 0 {
		return
	}
	for _, w := range ended {
		if w.IsZero() || b.now-w.End <= silentAfter {
			continue
		}
		for _, r := range b.regions { // there was no leader to book anything
			b.absences = b.absences.with(Absence{At: w.End, Region: r.name})
		}
	}
	for i := range b.shards {
		for k, a := range b.shards[i].accounts.all {
			if a.limit == nil || a.used == 0 && a.customer == nil {
				continue
			}
			if w, ok := ended[a.limit.Calendar()]; ok {
				b.apply(k, a, func() []Event { return a.closeShared(&b.accountContext, w) })
			}
		}
		b.publish() // a shard's events are sorted while they are in the processor's cache
	}
}

// givePeriods makes the shared period of each account its own, when the cluster is upgraded.
func (b *Books) givePeriods() {
	for i := range b.shards {
		for k, a := range b.shards[i].accounts.all {
			if !b.behaviour.needsPeriod(a) {
				continue
			}
			b.change(k, a, func() {
				a.used = a.usedAt(&b.accountContext)
				a.beginPeriods(&b.accountContext, b.calendars.present(a.limit))
				if a.period.End != 0 {
					a.period.Calendar = a.calendar()
				}
			})
		}
	}
}

func (version4) chargeAll(b *Books, _ *region, bk *Booking) []quota.Key {
	return b.chargeShared(bk.Entries, (*account).waive)
}

// chargeShared is chargeAll for versions 3 and 4. waive receives, as a negative amount, the part of a refund that
// exceeds the usage.
func (b *Books) chargeShared(entries []usage.Entry, waive func(*account, quota.Tokens)) (charged []quota.Key) {
	defer b.events.dropDedupKeys(len(b.events.noted))
	for _, e := range entries {
		charged = append(charged, e.Key)
		a := b.open(e.Key)
		b.change(e.Key, a, func() {
			a.refill(&b.accountContext)
			if e.Chosen > 0 {
				a.chosen = e.Chosen
			}
			b.noteEvents(e.Key, a.checkThresholds(&b.accountContext))
			unpaid := e.Net - a.payFromBalance(a.chosen, e.Net)
			waive(a, unpaid-a.addUsage(&b.accountContext, unpaid))
			b.noteEvents(e.Key, a.checkThresholds(&b.accountContext))
			a.dropLaterFields()
		})
	}
	return charged
}

// waive keeps an amount for the invoice that does not count against the limit.
func (a *account) waive(n quota.Tokens) {
	if n != 0 && a.inFixedWindows() {
		a.ensureCustomer().Waived = usage.Add(a.ensureCustomer().Waived, n)
	}
}

// dropDedupKeys clears the deduplication keys of the staged events from the index first on.
func (l *eventLog) dropDedupKeys(first int) {
	for i := first; i < len(l.noted); i++ {
		l.noted[i].Occasion = 0
	}
}

// dropLaterFields takes out of an account what only later versions keep.
func (a *account) dropLaterFields() {
	if c := a.customer; c != nil {
		c.Round = 0
		c.Funding = 0
		c.Former = nil
	}
}

func (v version4) forgive(t *accountContext, a *account) []Event {
	a.waive(a.usedAt(t))
	events := v.version5.forgive(t, a)
	a.dropLaterFields()
	return events
}

// check also rejects a negative top-up that exceeds the balance.
func (v version4) check(c *Change, has *Customer) error {
	err := v.version5.check(c, has)
	if err == nil && c.TopUp < 0 && has.Balance+c.TopUp < 0 {
		return outOfRange(has.Balance)
	}
	return err
}

func (v version4) amend(b *Books, m *Amendment) {
	defer b.events.dropDedupKeys(len(b.events.noted))
	v.version5.amend(b, m)
	for _, c := range m.Changes {
		a := b.account(c.Key)
		b.change(c.Key, a, a.dropLaterFields)
	}
}

func (version4) limitOf(set *rules.Set, k quota.Key) *rules.Limit {
	_, l := set.BudgetOf(k)
	return l
}

func (version4) noteEdit(*Books, *rules.Set) (moved bool) { return false }

func (version4) renewsAlike(was, l *rules.Limit) bool {
	return was != nil && l != nil && was.RenewsLike(l)
}

func (version4) openSingle(b *Books, k quota.Key) { b.open(k) }

func (version4) checkLoneKeys(*Books, *rules.Set) {}
