package world

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/check"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// measureFrom returns when regions must have their fair share: three TTLs after the world has
// healed.
func (w *World) measureFrom() quota.Micros {
	return w.plan.Heal + 3*quota.MicrosOf(w.plan.Timing.TTL)
}

// measures reports whether the measurement has started.
func (w *World) measures() bool { return w.healed && w.loop.Now() >= w.measureFrom() }

// checkCustomers runs the liveness and false denial checks when the load ends.
func (w *World) checkCustomers() {
	for k := range w.keys {
		w.checkServed(k)
		w.checkNoDenial(k)
		if w.healed {
			w.checkLiveness(k)
			w.checkFinalDenials(k)
		}
	}
	w.checkDenials()
}

// noteGrace records in the tolerance log which keys are in their grace period for denials.
func (w *World) noteGrace() {
	why := tolerance.MovingDemand // the final load differs from the earlier one
	if w.tolerances.Permits(tolerance.Recovering) {
		why = tolerance.Recovering
	}
	for _, l := range w.plan.Final {
		if w.healed && w.loop.Now() < max(w.measureFrom(), w.plan.Served) {
			w.tolerances.Apply(why, w.keys[l.Key].key)
		}
	}
}

// checkFinalDenials checks that customers who ask for less than their limit are served after healing, for token
// buckets. Some tokens may be missing then, and near small limits some requests are denied: see the list of wrong
// denials in the ledger's page. Nobody else gets the shares of a sliding window that their regions do not use.
func (w *World) checkFinalDenials(k int) {
	wants := 0.0
	limit := w.keys[k].limit
	if limit.Window > 0 || w.keys[k].first.InFixedWindows() {
		return
	}
	for _, l := range w.plan.Final {
		if l.Key == k && l.Afterwards != "" {
			return // it asks for more than its requests say
		}
		if l.Key == k {
			wants += l.Demand(0)
		}
	}
	t := w.audit.keys[k]
	most := t.finalOffered/tolerance.DeniedBelowLimit + 5*quota.Token + t.debtAtStart()
	if wants <= 0.75*limit.Steady(limit.Capacity).PerSecond() && t.finalWrong > most {
		w.violate("Denials", "after healing, %v of %v tokens of %s were wrongly denied",
			t.finalWrong, t.finalOffered, w.keys[k].key)
	}
}

// checkLiveness compares what each region admitted at the end with its fair share of the limit for
// the final load.
func (w *World) checkLiveness(k int) {
	if w.keys[k].account != "" {
		return // budgets are first come, first served
	}
	if w.keys[k].isLocalFirst() {
		w.checkLongRun(k)
		return
	}
	if w.keys[k].first.InFixedWindows() {
		w.checkWindows(k)
		return
	}
	span := float64(w.plan.Duration-w.measureFrom()) / float64(quota.Second)
	if span <= 0 {
		return
	}
	wants := make([]float64, len(w.regions))
	weights := make([]float64, len(w.regions))
	cost := 1.0
	for _, l := range w.plan.Final {
		if l.Key != k {
			continue
		}
		cost = max(cost, float64(l.Cost), float64(l.MostCost))
		i := slices.IndexFunc(w.regions, func(r *region) bool { return r.name == l.Region })
		wants[i] += l.Demand(0)
	}
	limit := w.keys[k].limit
	shares := w.truth.Current().Shares
	taken := make([]float64, len(wants))
	for i, r := range w.regions {
		weight, _ := limit.WeightOf(r.name, shares)
		weights[i] = float64(weight)
		// Standing shares that are not used are not given to others.
		taken[i] = max(slotDemand(limit, wants[i]), limit.Steady(limit.StandingShare(r.name, shares)).PerSecond())
	}
	comes := limit.Steady(limit.Capacity).PerSecond()
	all := 0.0
	for _, want := range wants {
		all += want
	}
	fair := waterFill(comes, taken, weights)
	for i, r := range w.regions {
		least := fair[i]
		if comes <= 10 && all > comes { // the tokens of a small limit follow the requests, as in a central bucket
			least = min(fair[i], wants[i]*comes/all)
			fair[i] = min(fair[i], max(wants[i]*comes/all, limit.Steady(limit.StandingShare(r.name, shares)).PerSecond()))
		}
		if limit.Whole {
			fair[i] = comes
			least = comes
		}
		have := float64(w.audit.keys[k].final[r.name]+w.audit.keys[k].owedAtStart[r.name]) / float64(quota.Token)
		gets := func(rate float64) bool {
			want := min(rate, wants[i]) * span
			slack := 4*math.Sqrt(want*cost) + 2*cost // arrivals are random, and tokens come whole
			return want <= 0 || have >= tolerance.FairShare*want*slotEfficiency(limit, rate)-slack
		}
		if gets(fair[i]) {
			continue
		}
		what := fmt.Sprintf("%s admitted %.0f of %s in the last %.0f s; its fair share is %.0f",
			r.name, have, w.keys[k].key, span, min(fair[i], wants[i])*span)
		if gets(least) {
			w.meet(tolerance.SmallLimit, "Liveness: %s", what)
		} else {
			w.violate("Liveness", "%s", what)
		}
	}
}

// FairShares returns what each region should get of the first key's limit, in tokens a second, for
// the plan's load at a time: see Divide.
func FairShares(p Plan, at time.Duration) map[string]float64 {
	w, err := newWorld(p, 0)
	if err != nil {
		return nil
	}
	wants := map[string]float64{}
	for _, l := range p.Load {
		if l.Key == 0 {
			wants[l.Region] += l.Demand(at)
		}
	}
	return Divide(w.keys[0].limit, p.Shares(), wants)
}

// Divide returns what each region should get of a limit, in tokens a second. wants is the demand of
// each region. The division is weighted max-min fair, but unused standing shares are not given to
// others.
func Divide(limit quota.Limit, shares quota.Shares, wants map[string]float64) map[string]float64 {
	taken := make([]float64, len(shares))
	weights := make([]float64, len(shares))
	for i, s := range shares {
		weight, _ := limit.WeightOf(s.Region, shares)
		weights[i] = float64(weight)
		taken[i] = max(wants[s.Region], limit.Steady(limit.StandingShare(s.Region, shares)).PerSecond())
	}
	fair := map[string]float64{}
	for i, got := range waterFill(limit.Steady(limit.Capacity).PerSecond(), taken, weights) {
		fair[shares[i].Region] = got
	}
	return fair
}

// waterFill divides a rate by weighted max-min fairness: no region gets more than it wants, and the
// others share what is left by weight. It shares no code with package fairshare, whose results it
// checks.
func waterFill(rate float64, wants, weights []float64) []float64 {
	got := make([]float64, len(wants))
	for range wants {
		total := 0.0
		for i := range wants {
			if got[i] < wants[i] {
				total += weights[i]
			}
		}
		if rate <= 1e-9 || total == 0 {
			break
		}
		// The level at which the first region has enough.
		level := rate / total
		for i := range wants {
			if got[i] < wants[i] && weights[i] > 0 {
				level = min(level, (wants[i]-got[i])/weights[i])
			}
		}
		for i := range wants {
			if got[i] < wants[i] {
				got[i] += level * weights[i]
				rate -= level * weights[i]
				if wants[i]-got[i] < 1e-9 {
					got[i] = wants[i]
				}
			}
		}
	}
	return got
}

// meters measure the admissions of one key, or of one of its fixed windows, for the report and for liveness.
type meters struct {
	admitted quota.Tokens
	ideal    interface {
		Offer(at quota.Micros, cost quota.Tokens) bool
		Admit(at quota.Micros, cost quota.Tokens)
		GiveBack(at quota.Micros, cost quota.Tokens)
		Admitted() quota.Tokens
	}
}

func bucketMeters(limit quota.Capacity) meters { return meters{ideal: check.NewIdeal(limit)} }

// metersOf returns the meters of a key: with one central bucket, or one central log.
func metersOf(k *key) meters {
	if k.limit.Window == 0 {
		return bucketMeters(k.limit.Capacity)
	}
	return meters{ideal: check.NewSlots(k.limit.Burst, k.limit.Window)}
}

// slotEfficiency returns the part of a rate that a region can serve if it has as many slots of a
// sliding window as it needs on average. The arrivals of a window vary, and a request is denied
// while all slots are in use. With a slots this costs a part of sqrt(2/(pi*a)): Erlang's formula
// for as many servers as there is work. Another 5 % is moving between regions, where nobody can use
// it. A region gives slots back only when they leave the window, and the next region has them only
// after a confirmation.
func slotEfficiency(l quota.Limit, perSecond float64) float64 {
	if l.Window == 0 {
		return 1
	}
	slots := max(1, perSecond*float64(l.Window)/float64(quota.Second))
	return 0.95 * (1 - math.Sqrt(2/(math.Pi*slots)))
}

// slotDemand returns the part of a limit that a region needs to serve perSecond, in tokens a
// second. In a sliding window nothing can be saved for later. So the region needs slots for the
// average arrivals of a window, and for how much they vary, which is the root of their number (a
// Poisson process). A bucket needs no more than perSecond.
func slotDemand(l quota.Limit, perSecond float64) float64 {
	if l.Window == 0 {
		return perSecond
	}
	window := float64(l.Window) / float64(quota.Second)
	return perSecond + math.Sqrt(perSecond*window)/window
}
