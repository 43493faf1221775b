package world

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/check"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// moment is what a request counts against, by the clock of the agent that receives it.
type moment struct {
	window    rules.Window // of the key's first limit
	reference check.Reference
}

func (w *World) moment(a *agent, k int) moment {
	wall := a.wall()
	w.checkAgentTime(a, wall)
	return moment{w.keys[k].window(wall), w.audit.keys[k].references.at(wall)}
}

// references finds the wrong denials of one key. It has all limits that a request for the key
// counts against.
type references struct {
	limits []*rules.Limit
	steady check.Reference // if none of the limits has fixed windows
	opened map[opened]check.Central
}

// opened is a limit, by its number, in one of its fixed windows.
type opened struct {
	limit  int
	window rules.Window
}

func newReferences(k *key) references {
	r := references{limits: []*rules.Limit{k.first}}
	windowed := k.first.InFixedWindows()
	for i := range k.more {
		r.limits = append(r.limits, &k.more[i])
		windowed = windowed || k.more[i].InFixedWindows()
	}
	if windowed {
		r.opened = map[opened]check.Central{}
		return r
	}
	for _, l := range r.limits {
		r.steady = append(r.steady, central(l))
	}
	return r
}

// at returns the reference for a request at a time of an agent's wall clock.
func (r *references) at(wall quota.Micros) check.Reference {
	if r.steady != nil {
		return r.steady
	}
	var all check.Reference
	for i, l := range r.limits {
		id := opened{limit: i}
		if l.InFixedWindows() {
			id.window = windowAt(l, wall)
		}
		if r.opened[id] == nil {
			r.opened[id] = central(l)
		}
		all = append(all, r.opened[id])
	}
	return all
}

// central returns an unused central limiter. A fixed window is a bucket that is never refilled.
func central(l *rules.Limit) check.Central {
	if l.Window > 0 {
		return check.NewSlots(l.Burst, l.Window)
	}
	return check.NewMeter(l.Capacity)
}

// checkDenials compares the wrong denials of all keys with what the plan allows.
func (w *World) checkDenials() {
	most := w.plan.WrongDenials
	if most == nil {
		return
	}
	var wrong quota.Tokens
	for _, t := range w.audit.keys {
		wrong += t.wrong
	}
	if wrong > *most {
		w.violate("Denials", "%v tokens were wrongly denied, and %v may be; first %s", wrong, *most, w.audit.firstWrong)
	}
}

// served holds a customer's offered and wrongly denied tokens since Plan.Served.
type served struct{ offered, wrong quota.Tokens }

// servedAt returns the counters for a request to key k. Before Plan.Served, they are discarded. So are those of a fixed
// window that was in use before the healing: a fault may have lost its tokens, and a slow clock stays in it for longer.
func (a *audit) servedAt(k int, win rules.Window) *served {
	t := a.keys[k]
	if from := a.w.plan.Served; from == 0 || a.w.loop.Now() < from || t.usedInFaults[win] {
		return &served{}
	}
	return &t.served
}

// noteUsedWindows records the fixed windows that have had requests. It is called at the healing.
func (a *audit) noteUsedWindows() {
	for _, t := range a.keys {
		t.usedInFaults = map[rules.Window]bool{}
		for win := range t.windows {
			t.usedInFaults[win] = true
		}
	}
}

// ServedCounts returns the names of the counters for measured and for wrongly denied requests.
func ServedCounts(faults bool) (offered, wrong string) {
	when := "without faults"
	if faults {
		when = "after faults"
	}
	return "requests at half of a limit, " + when, "wrong denials at half of a limit, " + when
}

// checkServed checks that a customer's wrong denials are at most 5 % of their requests, plus one, plus their debt when
// the faults ended. A sweep sums the counts, and the overall rate is much lower.
func (w *World) checkServed(k int) {
	if w.plan.Served == 0 {
		return
	}
	t := w.audit.keys[k]
	offered, wrong := ServedCounts(w.healed && w.plan.Served >= w.plan.Heal)
	w.counts[offered] += int(t.served.offered.Floor())
	w.counts[wrong] += int(t.served.wrong.Floor())
	most := t.served.offered/tolerance.DeniedAtHalf + quota.Token + t.debtAtStart()
	if t.served.wrong > most {
		w.violate("Denials", "at half of its limit, %v of %v tokens of %s were wrongly denied",
			t.served.wrong, t.served.offered, w.keys[k].key)
	}
}
