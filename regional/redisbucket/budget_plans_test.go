package redisbucket

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// chargeUnder charges ann under a plan.
func (r *loggingRegion) chargeUnder(plan, cost quota.Tokens, mayLog bool) usage.Verdict {
	r.t.Helper()
	a := spend("ann", cost)
	a.Limit = loggedLimit
	a.Chosen = plan
	a.LocalFirst = true
	a.MayLog = mayLog
	a.Made = 1
	a.Fallback.WindowEnd = day
	return mustTake(r.t, r.store.budgets, a)[0]
}

func (r *loggingRegion) wantPlans(want ...[2]quota.Tokens) {
	r.t.Helper()
	var have [][2]quota.Tokens
	for _, e := range r.sealAnnsLine().Entries {
		have = append(have, [2]quota.Tokens{e.Chosen, e.Net})
	}
	if !slices.Equal(have, want) {
		r.t.Errorf("have the plans and usage %v, want %v", have, want)
	}
}

func TestUsageBeforeADowngradeKeepsItsPlan(t *testing.T) {
	for name, tc := range map[string]struct{ logsBefore, logsAfter, evicts bool }{
		"entries":                 {},
		"the charge log":          {logsBefore: true, logsAfter: true},
		"an evicted total":        {logsBefore: true, logsAfter: true, evicts: true},
		"an entry after eviction": {logsBefore: true, evicts: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newLoggingRegion(t)
			if v := r.chargeUnder(900, 300, tc.logsBefore); v.Logged != tc.logsBefore {
				t.Fatalf("have %+v", v)
			}
			if tc.evicts {
				r.do("DEL", r.annsLine().hint("ann"))
			}
			r.chargeUnder(100, 1, tc.logsAfter)
			r.chargeUnder(100, 2, false)
			r.wantPlans([2]quota.Tokens{900, 300}, [2]quota.Tokens{100, 3})
		})
	}
}

func TestAnEntryTracksAtMostThreeOtherPlans(t *testing.T) {
	t.Parallel()
	r := newLoggingRegion(t)
	for _, plan := range []quota.Tokens{500, 400, 30, 20, 10} {
		r.chargeUnder(plan, 1, false)
	}
	r.wantPlans([][2]quota.Tokens{{500, 1}, {400, 1}, {30, 2}, {10, 1}}...)
}

func FuzzParseOtherPlans(f *testing.F) {
	f.Add("900 30 2000 500 ")
	f.Add("0:77:1800000000000000 30 900:12:0 5 ")
	f.Add("9007199254740992 1 -1")
	f.Fuzz(func(t *testing.T, text string) {
		plans, _ := parseOtherPlans(text)
		var sum quota.Tokens
		for _, e := range plans.AppendSplit(nil, usage.Entry{Net: 100, Made: 1}) {
			if e.Net < 0 || e.Chosen < 0 || e.Chosen > quota.MaxTokens {
				t.Errorf("have %+v", e)
			}
			sum += e.Net
		}
		if sum != 100 {
			t.Errorf("the parts of 100 add up to %d", sum)
		}
	})
}
