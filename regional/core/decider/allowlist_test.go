package decider

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

const allowlistDoc = `
domain: api
descriptors:
  - {key: ip, rate_limit: {unit: hour, requests_per_unit: 2, quota: {standing_share: 1}}}
  - {key: ip, range: 10.0.0.0/8, rate_limit: {unlimited: true, allowlist: true}}
  - {key: ip, range: 192.0.2.0/24, rate_limit: {unlimited: true}}
  - key: user
    rate_limits:
      - {name: second, unit: second, requests_per_unit: 2, quota: {standing_share: 1}}
      - {name: hour, unit: hour, requests_per_unit: 2, quota: {standing_share: 1}}
`

func TestAnAllowlistLiftsEveryRateLimitAndBanButNoBlock(t *testing.T) {
	w := newWorld(t, allowlistDoc)
	w.block(quota.Block{Key: "api|user=mal"}, quota.Block{Key: "api|user=eve#ban"})
	overridden := d("user=ann")
	overridden.Override, _ = rules.ParseOverride("1/hour")
	for range 5 {
		for _, user := range []enforce.Descriptor{d("user=ann"), d("user=eve"), overridden} {
			dec := w.want("allowlisted", false, w.decide(1, user, d("ip=10.1.2.3")))
			if dec.Statuses[0].Reason != enforce.Replaced || dec.Statuses[1].Reason != enforce.Unlimited {
				t.Fatalf("have %+v", dec)
			}
		}
	}
	w.want("blocked", true, w.decide(1, d("user=mal"), d("ip=10.1.2.3")))
	w.want("banned, from a network that is only unlimited", true, w.decide(1, d("user=eve"), d("ip=192.0.2.1")))
	w.want("nothing was charged", false, w.decide(2, d("user=ann"), d("ip=192.0.2.1")))
	w.want("over the limit", true, w.decide(1, d("user=ann"), d("ip=192.0.2.1")))
}
