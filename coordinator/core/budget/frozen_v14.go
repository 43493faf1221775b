package budget

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// Frozen: logs of cluster version 14 and older must keep their meaning.

// version14 is the behaviour of cluster versions 13 and 14, as overrides of version15 (see version.go).
type version14 struct{ version15 }

// numberBatch gives no numbers, so every mismatch of batch ids is a break.
func (version14) numberBatch(*Books, *region, *Booking) {}

// addToPeriod stops at quota.MaxTokens.
func (version14) addToPeriod(p *Period, net, paid quota.Tokens) {
	p.Charged = max(min(0, p.Charged), usage.Add(p.Charged, net))
	p.Paid = max(0, usage.Add(p.Paid, paid))
}

// awaitsInvoice retains no period beyond the last KeptPeriods.
func (version14) awaitsInvoice(*accountContext, *account, Period, quota.Micros) bool { return false }

func (version14) announcesEnd(_ *accountContext, a *account) bool { return a.notifies() }

func (version14) withClosingBalance(_ *account, p Period) Period { return p }

func (version14) coversLateUsage(a *account) bool {
	return newestVersion{}.coversLateUsage(a) && a.limit.IsLocalFirstBudget()
}

func (version14) keepsStatements() bool { return false }

// sourcesOf goes by the previous rules, so it finds none if the edit has brought a removed budget back.
func (version14) sourcesOf(b *Books, successor quota.Key) (sources []quota.Key) {
	class := b.limitOf(successor).Class()
	for _, m := range b.moves {
		if m.To == class {
			back := rules.Moves{{From: m.To, To: m.From}}
			sources = append(sources, b.previousRules.Heir(successor, back))
		}
	}
	return sources
}

// missedPeriodOfEdit lets a merge that catches up late count old usage against a later period.
func (version14) missedPeriodOfEdit(*Books, *account) bool { return false }

// placeOrAwait lets a full timeline join the refund with later charges, before its rest waits.
func (version14) placeOrAwait(t *accountContext, a *account, refund Pending) {
	refund.Tokens = a.placeRefund(t, refund.Made, refund.Tokens)
	a.awaitCharge(refund)
}

// Version 14 differs in edits of the rules:

// indexPlans ignores whether a plan serves overage, so an edit of shadow mode visits no account.
func (version14) indexPlans(set *rules.Set) planIndex {
	x := newestVersion{}.indexPlans(set)
	for _, plans := range slices.Concat(slices.Collect(maps.Values(x.byClass)), slices.Collect(maps.Values(x.byKey))) {
		for i := range plans {
			plans[i].ServesOverage = false
		}
	}
	return x
}

// keepClosedNames lets closed periods take the new name.
func (version14) keepClosedNames(*Books, quota.Key, *account) {}

// noteEdit forgets the former names of a budget that is removed.
func (version14) noteEdit(b *Books, was *rules.Set) (moved bool) {
	return b.setMoves(b.moves.Then(was, b.cfg.Rules, func(string) bool { return false }))
}

// placeMergedRefunds lets them wait for the next charge.
func (version14) placeMergedRefunds(*accountContext, *account) {}

// The last period of a former fixed window refills its token bucket, if it ends while the budget is removed.

func (version14) leaveCalendar(*accountContext, *account) {}

func (version14) endFreesUsage(a *account) bool { return a.limit == nil || a.limit.InFixedWindows() }
