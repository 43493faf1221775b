package sim

import (
	"math/rand/v2"
	"regexp"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/lease"
	"github.com/quorate/quorate/sim/workload"
)

// Most customers of the swarm ask for more than their limits, so few of their denials can be wrong. In the worlds of this file
// they ask for half of their limits, and a minute of that is measured.

// halfEvery is the distance between two seeds with such a world of one kind.
const halfEvery = 20

// withoutFaults returns a world in which nothing fails. It is measured from the first request on.
func withoutFaults(seed uint64) Plan {
	p, load, _ := halfLoad(seed)
	p.Faults, p.Start, p.Load, p.Heal, p.Final = p.Faults.Calm(), 5*quota.Second, load, 0, nil
	p.Served = p.Start
	p.Duration = p.Served + 60*quota.Second
	return p
}

// afterFaults returns a world that has its faults and storms for a minute. It is measured a minute later, when sleeping shares
// have woken.
func afterFaults(seed uint64) Plan {
	p, load, fixed := halfLoad(seed)
	p.Heal, p.Final = 60*quota.Second, load
	switch p.Served = p.Heal + 60*quota.Second; {
	case fixed && p.Faults.Edits > 0:
		p.Served = p.Heal + 300*quota.Second // the ledger remembers the old shares: see beginsAfter there
	case fixed && p.Faults.Resets > 0:
		p.Served += lease.Skew // a window that begins so soon after a loss of data lacks that region's share
	}
	p.Duration = p.Served + 60*quota.Second
	return p
}

var standingShare = regexp.MustCompile(`standing_share: [0-9.]+, `)

// halfLoad returns a world of the swarm, and a load that asks for half of each key's limit in some of its regions. fixed says that
// the limit has fixed windows.
func halfLoad(seed uint64) (p Plan, load []Load, fixed bool) {
	p = Swarm(seed)
	p.Deadline = 0                 // callers who cannot wait for a lease are a known exception
	set, _ := rules.Parse(p.Rules) // Run reports the error
	r := rand.New(rand.NewPCG(seed, 0x5e7ed))
	for k := range p.Keys {
		key, err := newKey(set, p.Keys[k])
		if err != nil {
			continue
		}
		limit := key.limit.Steady(key.limit.Capacity)
		if key.first.InFixedWindows() {
			limit, fixed = quota.Rate{Tokens: key.limit.Burst, Per: key.limit.Rate.Per}, true
		}
		if key.limit.Window > 0 { // the default, because no other region can use the standing share of a sliding window
			p.Rules[0].Text = standingShare.ReplaceAllString(p.Rules[0].Text, "")
		}
		some := r.Perm(len(p.Regions))[:1+r.IntN(len(p.Regions))]
		for _, i := range some {
			load = append(load, Load{Region: p.Regions[i].Name, Key: k, Cost: 1, Curve: workload.Steady(limit.PerSecond() / 2 / float64(len(some)))})
		}
	}
	return p, load, fixed
}

// served is what one customer has asked for since Plan.Served, and what of that was wrongly denied.
type served struct{ offered, wrong quota.Tokens }

// servedAt returns where a request of a key counts for Plan.Served.
func (a *audit) servedAt(k int) *served {
	if from := a.w.plan.Served; from == 0 || a.w.loop.Now() < from {
		return &served{}
	}
	return &a.keys[k].served
}

// servedCounts returns the names of two counts: of the requests that are measured, and of those that were wrongly denied.
func servedCounts(faults bool) (offered, wrong string) {
	when := "without faults"
	if faults {
		when = "after faults"
	}
	return "requests at half of a limit, " + when, "wrong denials at half of a limit, " + when
}

// checkServed checks that a customer loses at most 5 % of his requests, one more, and what the regions still owed for him when the faults
// were over. A sweep adds up the counts: all customers together lose much less.
func (w *World) checkServed(k int) {
	if w.plan.Served == 0 {
		return
	}
	t := w.audit.keys[k]
	offered, wrong := servedCounts(w.healed)
	w.counts[offered] += int(t.served.offered.Floor())
	w.counts[wrong] += int(t.served.wrong.Floor())
	most := t.served.offered/20 + quota.Token
	for _, owed := range t.owedAtStart {
		most += owed
	}
	if t.served.wrong > most {
		w.violate("Denials", "at half of its limit, %v of %v tokens of %s were wrongly denied", t.served.wrong, t.served.offered, w.keys[k].key)
	}
}
