package decider

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
)

// A request in the mode enforce.CheckOnly goes through the stages with its real cost, so that it is denied, waits and
// reports a shortage like any other. But the store gets only probes, and none of its counts ever becomes charged. It
// uses no prefetched tokens, remote charge or unpaid hit, because each of these is a payment.

// isCheckOnly reports whether the request must charge nothing.
func (t *task) isCheckOnly() bool { return t.req.Mode == enforce.CheckOnly }

// probesOf returns a copy of asks at a cost of 0.
func probesOf(asks []bucket.Ask) []bucket.Ask {
	probes := slices.Clone(asks)
	for i := range probes {
		probes[i].Cost = 0
	}
	return probes
}

// judgeProbes turns the store's answer to probesOf(asks) into the one that asks would have got, before their charge.
func judgeProbes(asks []bucket.Ask, res *enforce.TakeResult) {
	merged, index := bucket.Merge(asks)
	for i := range asks {
		a := &asks[i]
		if index != nil {
			a = &merged[index[i]]
		}
		res.Verdicts[i] = rejudge(a, &res.Verdicts[i])
		res.Admitted = res.Admitted && res.Verdicts[i].Admitted
	}
}

// dropCosts makes the checks of budgets free. They need the same headroom as before, which includes the costs of
// earlier checks of their key.
func dropCosts(checks []usage.Check) {
	earlier := map[quota.Key]quota.Tokens{}
	for i := range checks {
		a := &checks[i]
		if !a.IsUnchecked() {
			a.Need = usage.Add(a.Need, earlier[a.Key])
		}
		earlier[a.Key] = usage.Add(earlier[a.Key], max(0, a.Cost))
		a.Cost = 0
	}
}
