package decider

import (
	"testing"
	"time"

	"github.com/quorate/quorate/regional/enforce"
)

// A client waits until the first quota rule admits, and only if all of them deny.
func TestTheWaitForQuotaRules(t *testing.T) {
	w := newWorld(t, `
domain: api
descriptors:
  - {key: included, quota_mode: true, rate_limit: {unit: month, requests_per_unit: 10, quota: {standing_share: 1, algorithm: fixed_window}}}
  - {key: extra, quota_mode: true, rate_limit: {unit: minute, requests_per_unit: 30, quota: {standing_share: 1}}}
  - {key: user, rate_limit: {unit: second, requests_per_unit: 10, quota: {standing_share: 1}}}
`)
	ask := func() enforce.Decision { return w.decide(1, d("included=a"), d("extra=a"), d("user=a")) }
	for range 10 {
		w.want("included", false, ask())
	}
	if dec := w.want("too many in this second", true, ask()); dec.Retry != time.Second/10 || !dec.Statuses[0].Spared {
		t.Errorf("have %+v, want to come back after 0.1 s", dec)
	}
	for range 21 {
		w.now += time.Second / 10
		w.want("extra", false, ask())
	}
	w.now += time.Second / 10
	if dec := w.want("both are used up", true, ask()); dec.Retry > 2*time.Second || !dec.Statuses[0].Spared || dec.Statuses[1].Spared {
		t.Errorf("have %+v, want to come back when the second one admits", dec)
	}
}
