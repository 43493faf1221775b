package sim

import (
	"encoding/hex"
	"math"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// Report is what a run found.
type Report struct {
	Plan string `json:"plan"`
	Seed uint64 `json:"seed"`
	// SimSeconds is the virtual time that passed.
	SimSeconds float64           `json:"sim_seconds"`
	Keys       []KeyReport       `json:"keys"`
	Violations []Violation       `json:"violations"`
	Entries    int               `json:"log_entries"`
	Messages   int               `json:"messages"`
	Events     uint64            `json:"events"`
	Counts     Counts            `json:"counts"`
	Hash       string            `json:"hash"` // of the ledger at the end, and so of the run
	Cells      map[string][]Cell `json:"-"`
	Leases     []LeaseChange     `json:"-"` // with Plan.KeepLeases
}

// Counts say how often something happened.
type Counts map[string]int

// KeyReport is what a run found for one key.
type KeyReport struct {
	Key      quota.Key    `json:"key"`
	Offered  quota.Tokens `json:"offered_micro"`
	Admitted quota.Tokens `json:"admitted_micro"`
	Denied   quota.Tokens `json:"denied_micro"`
	Ideal    quota.Tokens `json:"ideal_micro"`
	// WrongDenials is the part of Denied that one central limiter would have admitted, see
	// check.Reference.
	WrongDenials quota.Tokens `json:"wrong_denials_micro"`
	// GivenBack is the part of Admitted that was refunded. Uncharged is the part of Offered that
	// was settled and could not be charged.
	GivenBack quota.Tokens `json:"given_back_micro,omitempty"`
	Uncharged quota.Tokens `json:"uncharged_micro,omitempty"`
	// Overshoot is the worst of all windows, 0 if the Bound was kept.
	Overshoot quota.Tokens `json:"overshoot_micro"`
	// Regions is what each region admitted. Limit is the limit of the key.
	Regions map[string]quota.Tokens `json:"regions_micro"`
	Limit   quota.Limit             `json:"-"`
	// MaxDebt is how far below zero a region's bucket may be, see key.debt.
	MaxDebt quota.Tokens `json:"-"`
	// Budget says that the coordinators count the limit, so that the regions have no leases of it.
	Budget bool `json:"budget,omitempty"`
	// Windows is what was admitted in each fixed window, in their order. The other figures are sums
	// over the windows.
	Windows []quota.Tokens `json:"windows_micro,omitempty"`
}

// Utilization returns Admitted as a part of what one central bucket would have admitted of the same
// requests, 1 if that is nothing.
func (k KeyReport) Utilization() float64 {
	if k.Ideal == 0 {
		return 1
	}
	return float64(k.Admitted) / float64(k.Ideal)
}

// Broken reports whether any promise was broken.
func (r Report) Broken() bool { return len(r.Violations) > 0 }

// Run runs a plan. The same plan and seed give the same report. Run checks these promises and the
// ledger's invariants:
//
//	Bound     No window has more than B + R*W. The auditor allows for clocks that differ, and
//	          for the microseconds in which they are read. No window of a sliding log has more
//	          than its limit. What is given back is subtracted. Each region may owe max_debt
//	          more, or the burst with on_cold_start: admit. When a lowered limit is in force in
//	          all regions, it has a Bound of its own.
//	Worst     If clocks stood still, the Bound may be exceeded by the leases that were used
//	          meanwhile, but not by more.
//	Lease     A region admits only with the lease or share that the ledger counts for it at
//	          that moment. This is not checked after a clock stood still.
//	Tokens    All tokens that could be spent at once, in pools, in buckets and in flight, are
//	          never more than one central bucket would still have.
//	Debt      No charge leaves a bucket below its largest debt. Only settlements take tokens
//	          from a bucket that is not above zero, and they are charged down to that debt.
//	Edit      When the leader thinks that a region has adopted rules, no agent that it knows
//	          there decides by older ones.
//	Denials   No more tokens are wrongly denied than Plan.WrongDenials, see check.Reference. After
//	          healing, it is at most a fifth of what customers below the limit of a token bucket ask for.
//	          From Plan.Served on, it is at most 5 % of what each customer asks for, with any algorithm.
//	Liveness  Three TTLs after healing, every region gets 95 % of its fair share, less what it
//	          owed then. A fixed window that begins later admits 90 % of what is requested,
//	          less the standing shares of regions that may have no requests.
//
// For budgets, Denials and these take their place:
//
//	Bound     No span has more than the algorithm allows, by the time of the coordinators. Late costs,
//	          what is admitted without the store, and what a fault has lost are left out.
//	Booked    Each charge is booked once. Only a fault loses one, and at most three allowances for
//	          each window.
//	Paid      With Plan.Explore, nobody is charged for a denied request, or twice for one, however late
//	          the store answers. What stays unknown is in the customer's favour.
//	Innocent  With Plan.Explore, nobody is denied for a request that was itself denied.
//	Time      The time of the books never goes back and is never far ahead, whatever a leader's clock shows.
//	Exact     With Plan.Explore, after healing: each customer can spend what a central limiter with
//	          the same bookings has left, and no more. A region that is cut off keeps only what it
//	          holds from the others, and serves its share of each window.
//
// With Plan.Company, package invoicecheck has the promises Tile, Bill, Close, Fund and Tell.
func Run(p Plan, seed uint64) (Report, error) { return Trace(p, seed, nil) }

// Trace does the same as Run and passes each event to trace as a line.
func Trace(p Plan, seed uint64, trace func(at quota.Micros, line string)) (Report, error) {
	w, err := newWorld(p, seed)
	if err != nil {
		return Report{}, err
	}
	w.trace = trace
	return w.run(), nil
}

func (w *World) run() Report {
	defer w.stopProcesses()
	w.loop.Run(w.plan.Duration)
	if w.plan.Explore {
		w.budgets.explorer.checkExact()
		w.budgets.explorer.checkVisits()
	}
	w.company.finish()
	w.finishBudgets()
	return w.report()
}

func (w *World) report() Report {
	r := Report{
		Plan: w.plan.Name, Seed: w.seed, SimSeconds: float64(w.plan.Duration) / float64(quota.Second),
		Entries: w.entries, Messages: w.messages, Events: w.loop.Events(), Cells: map[string][]Cell{}, Leases: w.audit.leases,
	}
	for _, region := range w.regions {
		r.Cells[region.name] = region.cells
	}
	for i, t := range w.audit.keys {
		k := KeyReport{
			Key: w.keys[i].key, Offered: t.offered, Denied: t.denied, WrongDenials: t.wrong,
			Regions: t.admitted, Limit: w.keys[i].limit, MaxDebt: w.keys[i].debt(), GivenBack: t.givenBack, Uncharged: t.uncharged,
		}
		t.sum(&k, w.maxDebts(i)+t.intoOverflow)
		switch allowed := w.allowed(i); {
		case w.keys[i].account != "":
			w.reportBudget(&k, w.keys[i].account)
		case k.Overshoot > allowed && allowed == 0:
			w.violate("Bound", "%v tokens more of %s than its bound in some window", k.Overshoot, k.Key)
		case k.Overshoot > allowed:
			w.violate("Worst", "%v tokens more of %s than its bound in some window, and %v is the most that the broken assumptions allow", k.Overshoot, k.Key, allowed)
		case k.Overshoot > 0:
			w.count("overshoot within the worst case")
		}
		r.Keys = append(r.Keys, k)
		w.checkServed(i)
		if w.healed {
			w.checkLiveness(i)
			w.checkFinalDenials(i)
		}
	}
	w.endLowered()
	w.checkDenials()
	w.checkReplicas()
	for what, n := range map[string]int{
		"messages lost": w.net.Lost, "messages repeated": w.net.Repeated, "messages cut off": w.net.Blocked,
		"proposals lost": w.log.LostOnes, "outcomes unknown": w.log.UnknownOnes, "proposals of the deposed": w.log.Stale,
	} {
		if n > 0 {
			w.counts[what] += n
		}
	}
	r.Violations, r.Counts = w.audit.violations, w.counts
	hash := w.truth.Hash()
	r.Hash = hex.EncodeToString(hash[:8])
	return r
}

// allowed returns how much may be admitted beyond the Bound because clocks stood still: for each
// time a burst, and what the rate earns in a TTL.
func (w *World) allowed(k int) quota.Tokens {
	frozen := quota.Tokens(w.counts["store clocks frozen"])
	if frozen == 0 {
		return 0
	}
	limit := w.keys[k].limit
	if w.keys[k].first.InFixedWindows() {
		return 0 // the tokens of an ended session count as spent, and nothing is refilled
	}
	return frozen * (limit.Burst + limit.Rate.In(quota.MicrosOf(w.plan.Timing.TTL)).Tokens)
}

// checkReplicas compares the ledger of the last leader with the truth.
func (w *World) checkReplicas() {
	l := w.leaders[len(w.leaders)-1]
	if l.memory == nil {
		return
	}
	_, _ = l.catchUp(w.log.Len()) // refused entries do not matter here
	if have, want := l.ledger.Hash(), w.truth.Hash(); have != want {
		w.violate("I8", "two ledgers differ at index %d", w.truth.Index())
	}
}

// measureFrom returns when regions must have their fair share: three TTLs after the world has
// healed.
func (w *World) measureFrom() quota.Micros {
	return w.plan.Heal + 3*quota.MicrosOf(w.plan.Timing.TTL)
}

// measures reports whether that time has come.
func (w *World) measures() bool { return w.healed && w.loop.Now() >= w.measureFrom() }

// checkFinalDenials checks that customers who ask for less than their limit are served after healing, for token buckets. Some
// tokens may be missing then, and near small limits some requests are denied: see the list of wrong denials in the ledger's
// page. Nobody else gets the shares of a sliding window that their regions do not use.
func (w *World) checkFinalDenials(k int) {
	wants, limit := 0.0, w.keys[k].limit
	if limit.Window > 0 || w.keys[k].first.InFixedWindows() {
		return
	}
	for _, l := range w.plan.Final {
		if l.Key == k && l.Afterwards != "" {
			return // it asks for more than its requests say
		}
		if l.Key == k {
			wants += l.demand(0)
		}
	}
	t := w.audit.keys[k]
	most := t.finalOffered/5 + 5*quota.Token
	for _, owed := range t.owedAtStart { // it was admitted before, and all regions pay it back
		most += owed
	}
	if wants <= 0.75*limit.Steady(limit.Capacity).PerSecond() && t.finalWrong > most {
		w.violate("Denials", "after healing, %v of %v tokens of %s were wrongly denied", t.finalWrong, t.finalOffered, w.keys[k].key)
	}
}

// checkLiveness compares what each region admitted at the end with its fair share of the limit for
// the final load.
func (w *World) checkLiveness(k int) {
	if w.keys[k].account != "" {
		return // the first who asks gets the tokens of a budget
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
		wants[i] += l.demand(0)
	}
	limit, shares := w.keys[k].limit, w.truth.Current().Shares
	taken := make([]float64, len(wants))
	for i, r := range w.regions {
		weight, _ := limit.WeightOf(r.name, shares)
		weights[i] = float64(weight)
		// Standing shares that are not used are not given to others.
		taken[i] = max(slotDemand(limit, wants[i]), limit.Steady(limit.StandingShare(r.name, shares)).PerSecond())
	}
	comes, all := limit.Steady(limit.Capacity).PerSecond(), 0.0
	for _, want := range wants {
		all += want
	}
	fair := waterFill(comes, taken, weights)
	for i, r := range w.regions {
		if comes <= 10 && all > comes { // the tokens of a small limit follow the requests, as in a central bucket
			fair[i] = min(fair[i], max(wants[i]*comes/all, limit.Steady(limit.StandingShare(r.name, shares)).PerSecond()))
		}
		have := float64(w.audit.keys[k].final[r.name]+w.audit.keys[k].owedAtStart[r.name]) / float64(quota.Token)
		want := min(fair[i], wants[i]) * span
		// Arrivals are random, and tokens come whole.
		slack := 4*math.Sqrt(want*cost) + 2*cost
		if want > 0 && have < 0.95*want*slotEfficiency(limit, fair[i])-slack {
			w.violate("Liveness", "%s admitted %.0f of %s in the last %.0f s; its fair share is %.0f", r.name, have, w.keys[k].key, span, want)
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
			wants[l.Region] += l.demand(at)
		}
	}
	return Divide(w.keys[0].limit, p.shares(), wants)
}

// Divide returns what each region should get of a limit, in tokens a second. wants is the demand of
// each region. The division is weighted max-min fair, but unused standing shares are not given to
// others.
func Divide(limit quota.Limit, shares quota.Shares, wants map[string]float64) map[string]float64 {
	taken, weights := make([]float64, len(shares)), make([]float64, len(shares))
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
