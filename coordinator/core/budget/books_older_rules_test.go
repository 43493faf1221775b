package budget

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

func TestAPartitionedRegionKeepsTheDefaultOfAKeysOlderRule(t *testing.T) {
	const block = "algorithm: fixed_window, standing_share: 1"
	const own = ", {key: user, value: ann, rate_limit: {unit: month, requests_per_unit: 1000, quota: {" + block + "}}}]}"
	before := limit(1000, "month", block)
	w := newWorldAt(t, quota.NewestVersion, 1, before, "eu", "us")
	w.pass(quota.Second)
	w.site("eu").cut = true
	w.cfg.Older = []*rules.Set{w.cfg.Rules}
	w.edit(strings.TrimSuffix(before, "]}") + own)
	w.pass(3 * quota.Second)
	if got := w.site("us").spend(1000, 100, user("ann")); got != 500 {
		t.Errorf("us serves %d, want the 500 that eu does not hold", got)
	}
}
