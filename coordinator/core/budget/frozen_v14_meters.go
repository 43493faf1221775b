package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// Frozen: logs of cluster versions 13 and 14 must keep their meaning.
//
// There a budget counts the estimates of open reservations, and a meter of final costs in the same rule does not. Where
// a budget has such a meter, its thresholds wait until both accounts have reached them. Either can be booked first, so
// this file lets each booking find the other account.

// withoutEstimates caps the usage of a gauge at the period's final costs and imported usage, if a meter has those
// costs. So a reservation of 8,500 that is settled at 200 never counts as more than 200.
func (version14) withoutEstimates(t *accountContext, a *account, used quota.Tokens) quota.Tokens {
	meter := t.relatives.finalMeterOf(a)
	if meter == nil {
		return used
	}
	meter = meter.rolledOver(t)
	if meter.period.End != a.period.End { // the two have different anchors
		return used
	}
	return min(used, usage.Add(meter.period.Charged, a.period.Imported))
}

// indexFinalMeters finds none, because estimates are holds.
func (newestVersion) indexFinalMeters(*rules.Set) finalMeters { return finalMeters{} }

// finalMeters indexes the budgets whose thresholds go by a meter. It is immutable.
type finalMeters struct {
	// ofBudget and ofMeter have the same pairs, by the class of that limit.
	ofBudget map[string]rules.MeterPair
	ofMeter  map[string][]rules.MeterPair
}

// indexFinalMeters finds the fixed-window budgets with thresholds that have exactly one final meter of the same period
// and unit. All plans of a counter must have that meter, or it would lack a part of their usage.
func (version14) indexFinalMeters(set *rules.Set) finalMeters {
	x := finalMeters{ofBudget: map[string]rules.MeterPair{}, ofMeter: map[string][]rules.MeterPair{}}
	if set == nil {
		return x
	}
	pairs := map[string][]rules.MeterPair{}
	for _, p := range set.MeterPairs() {
		if p.Budget.InFixedWindows() && len(p.Budget.NotifyAt()) > 0 && p.IsAlike() {
			pairs[p.Budget.Class()] = append(pairs[p.Budget.Class()], p)
		}
	}
	plans, _ := set.Plans()
	for _, b := range set.Budgets() {
		class := b.Limit.Class()
		if haveOneMeter(pairs[class], plans[class]) {
			p := pairs[class][0]
			x.ofBudget[class] = p
			x.ofMeter[p.Meter.Class()] = append(x.ofMeter[p.Meter.Class()], p)
		}
	}
	return x
}

// haveOneMeter reports whether the pairs of a budget all have the same meter, and include each plan that admits
// requests. A budget without a counter has no plans.
func haveOneMeter(pairs []rules.MeterPair, plans []rules.Plan) bool {
	hasOtherMeter := func(p rules.MeterPair) bool { return p.Meter.Class() != pairs[0].Meter.Class() }
	if len(pairs) == 0 || slices.ContainsFunc(pairs, hasOtherMeter) {
		return false
	}
	metered := map[string]bool{}
	for _, p := range pairs {
		metered[p.Rule.ID] = true
	}
	lacksMeter := func(p rules.Plan) bool { return p.Limit.Burst > 0 && !metered[p.Rule] }
	return !slices.ContainsFunc(plans, lacksMeter)
}

// finalMeterOf implements relatives.
func (b *Books) finalMeterOf(a *account) *account {
	p, hasMeter := b.meters.ofBudget[a.limit.Class()]
	if !hasMeter {
		return nil
	}
	return b.view(p.MeterKey(a.key))
}

// catchUpMeterOf applies a pending edit of the rules to the final meter of a budget. Call it before an operation that
// checks the budget's thresholds, or the meter may still have its former name or period.
func (b *Books) catchUpMeterOf(k quota.Key, a *account) {
	if p, hasMeter := b.meters.ofBudget[a.limit.Class()]; hasMeter && b.lag.Shards != 0 {
		b.caughtUp(p.MeterKey(k))
	}
}

// applyCharge is apply for an operation that books an entry. If the account is a final meter, it then checks the
// thresholds of the customer's budgets.
func (b *Books) applyCharge(k quota.Key, a *account, operation func() []Event) {
	b.catchUpMeterOf(k, a)
	b.apply(k, a, operation)
	for _, p := range b.meters.ofMeter[a.limit.Class()] {
		budget := b.caughtUp(p.BudgetKey(k))
		if budget == nil { // its own booking is yet to come
			continue
		}
		b.apply(budget.key, budget, func() []Event {
			events := budget.rollOver(&b.accountContext)
			return append(events, budget.checkThresholds(&b.accountContext)...)
		})
	}
}

// metersFirst returns the changes of an amendment with those of final meters at the front. A budget's thresholds are
// checked with its change, and by then its meter must have the same anchor.
func (b *Books) metersFirst(changes []Change) []*Change {
	var meters, others []*Change
	for i := range changes {
		c := &changes[i]
		if len(b.meters.ofMeter) > 0 && b.meters.ofMeter[b.limitOf(c.Key).Class()] != nil {
			meters = append(meters, c)
		} else {
			others = append(others, c)
		}
	}
	return append(meters, others...)
}
