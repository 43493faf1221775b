package enforce

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// poolRules returns two rules that share a meter.
func poolRules(alternatives bool, meterSettings string) string {
	const pool = `
  - key: pool
    value: %s
    descriptors:
      - key: org
        quota_mode: %t
        rate_limits:
          - {name: plan, unit: month, requests_per_unit: %d, quota: {algorithm: fixed_window, enforcement: local_first}}
          - {name: billed, unit: month, quota: {meter: true, counter: billed, %s}}`
	return "domain: api\ndescriptors:" +
		fmt.Sprintf(pool, "included", alternatives, 1000, meterSettings) +
		fmt.Sprintf(pool, "extra", alternatives, 10000, meterSettings)
}

func (w *budgetWorld) meterOf(pool Descriptor) quota.Key {
	rule := w.e.Adoption().Set.Match("api", pool.Entries)
	return quota.Key(rule.AppendBudgetKey(nil, "api", pool.Entries, 1))
}

func TestAlternativesCountOnceInASharedMeter(t *testing.T) {
	pools := []Descriptor{d("pool=included|org=a"), d("pool=extra|org=a")}
	for name, call := range map[string]func(*budgetWorld){
		"check":          func(w *budgetWorld) { w.decide(300, pools...) },
		"after a probe":  func(w *budgetWorld) { w.decide(300, d("pool=included|org=a", 0), pools[1]) },
		"high estimate":  func(w *budgetWorld) { w.mustAdmit(w.reserve(400, 300, pools...)) },
		"exact estimate": func(w *budgetWorld) { w.mustAdmit(w.reserve(300, 300, pools...)) },
		"without accounts": func(w *budgetWorld) {
			settlement := w.reserve(100, 300, pools...)
			settlement.Accounts = nil
			settlement.AfterReserve = true
			w.mustAdmit(settlement)
		},
	} {
		for _, settings := range []string{"", "counts: final"} {
			t.Run(name+" "+settings, func(t *testing.T) {
				w := newWorldOf(t, quota.NewestVersion, poolRules(true, settings))
				for range 8 {
					call(w)
					w.book()
				}
				w.wantCounted(w.meterOf(pools[0]), 2400)
			})
		}
	}
}

func TestOrdinaryRulesAddUpInASharedMeter(t *testing.T) {
	w := newWorldOf(t, quota.NewestVersion, poolRules(false, ""))
	w.decide(300, d("pool=included|org=a"), d("pool=extra|org=a"))
	w.wantCounted(w.meterOf(d("pool=extra|org=a")), 600)
}
