package planner

import (
	"fmt"
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

func TestACrowdLeavesAccountsToOtherRules(t *testing.T) {
	sources := []quota.Source{{Name: "shop.yaml", Text: `
domain: shop
descriptors:
  - {key: ip, rate_limit: {unit: second, requests_per_unit: 100}}
  - {key: user, rate_limit: {unit: second, requests_per_unit: 100}}
`}}
	d := newDeskOf(t, ledger.NewSmall(320), sources, "eu", "us")
	for i := range 200 {
		d.sync("eu", uses(greedy(quota.Key(fmt.Sprint("shop|ip=", i)))))
		d.round()
	}
	if have := d.l.Len(); have < 145 || have >= 160 {
		t.Errorf("the crowd has %d of the region's 160 accounts, want about 15 of 16", have)
	}
	for i := range 5 {
		d.lease("eu", quota.Key(fmt.Sprint("shop|user=", i)))
	}
	if have, want := d.term.Crowded(d.at()), []string{"shop/ip"}; !slices.Equal(have, want) {
		t.Errorf("crowded rules: have %v, want %v", have, want)
	}
	if have := d.term.Crowded(d.at() + crowdedAge); len(have) > 0 {
		t.Errorf("%v are still crowded much later", have)
	}
}
