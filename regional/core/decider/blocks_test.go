package decider

import (
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/lease"
	"github.com/quorate/quorate/regional/enforce"
)

const blockedDoc = `
domain: api
descriptors:
  - {key: user, rate_limit: {unit: hour, requests_per_unit: 100, quota: {standing_share: 1, on_store_failure: allow}}}
  - {key: team, rate_limit: {unit: hour, requests_per_unit: 100, quota: {standing_share: 1}}}
  - {key: trial, shadow_mode: true, rate_limit: {unit: hour, requests_per_unit: 100}}
  - {key: free, rate_limit: {unlimited: true}}
`

func (w *world) block(all ...quota.Block) { w.e.SetBlocks(new(rules.Blocks).With(slices.Values(all))) }

func TestABlockBeatsEverythingAndChargesNothing(t *testing.T) {
	w := newWorld(t, blockedDoc)
	w.block(quota.Block{Key: "api|user=mal"}, quota.Block{Key: "api|trial=mal"}, quota.Block{Key: "api|free=mal"}, quota.Block{Key: "api|unruled=mal"})
	own := d("user=mal")
	own.Override, _ = rules.ParseOverride("1000/second")
	for _, w.fail = range []error{enforce.ErrStoreDown, nil} {
		for _, one := range []enforce.Descriptor{
			d("user=mal"), d("user=mal", 0), own, d("trial=mal"), d("free=mal"), d("unruled=mal"),
		} {
			dec := w.decide(1, d("team=red"), one)
			if s := dec.Statuses[1]; !dec.Over || s.Reason != enforce.Blocked || !s.Never || s.Rule.ID != "api#block" ||
				dec.Statuses[0].Reason != enforce.NotAsked || dec.Degraded {
				t.Errorf("%v: have %+v", one.Entries, dec)
			}
		}
	}
	settlement, _ := enforce.Settlement(enforce.Request{Domain: "api", Descriptors: []enforce.Descriptor{d("user=mal")}},
		1, 31)
	if dec, err := w.e.Decide(t.Context(), w.now, settlement); err != nil || dec.Over {
		t.Errorf("work that is done is not charged: %+v, %v", dec, err)
	}
	w.block()
	dec := w.want("after the block", false, w.decide(1, d("team=red"), d("user=mal")))
	if team, user := dec.Statuses[0].Remaining, dec.Statuses[1].Remaining; team != 99 || user != 69 {
		t.Errorf("have %d and %d left, want 99 and 69", team, user)
	}
}

func TestABlockEndsByTheAgentsClock(t *testing.T) {
	w := newWorld(t, blockedDoc)
	now := int64(w.wall() / quota.Second)
	w.block(quota.Block{Key: "api|user=mal", Until: now + 20}, quota.Block{Key: "api|plan=x|user=mal", Until: now + 40})
	for text, want := range map[string]time.Duration{"user=mal": 20 * time.Second, "user=mal|plan=x": 40 * time.Second} {
		if dec := w.want(text, true, w.decide(1, d(text))); dec.Retry > want || dec.Retry <= want-time.Second || dec.Statuses[0].Never {
			t.Errorf("%s: have %+v, want a retry after %v", text, dec, want)
		}
	}
	w.now += 20 * time.Second
	w.want("at its end", false, w.decide(1, d("user=mal")))
}

func TestAServiceInShadowModeOnlyReportsABlock(t *testing.T) {
	w := newWorld(t, blockedDoc, func(c *Config) { c.ShadowMode = true })
	w.block(quota.Block{Key: "api|user=mal"})
	if dec := w.want("shadow mode", false, w.decide(1, d("user=mal"))); !dec.Shadowed ||
		dec.Statuses[0].Reason != enforce.Blocked {
		t.Errorf("have %+v", dec)
	}
}

func TestLookingABlockUpAllocatesNothing(t *testing.T) {
	w := newWorld(t, blockedDoc)
	w.block(quota.Block{Key: "api|user=mal"}, quota.Block{Key: "api|ip=10.0.0.0/8"}, quota.Block{Key: quota.Key("api|token==" + rules.Digest("x"))})
	req := enforce.Request{Domain: "api", Descriptors: []enforce.Descriptor{d("user=ann|ip=192.0.2.1|token=y")}}
	s := &snapshot{Adoption: new(lease.Adoption)}
	if n := testing.AllocsPerRun(10, func() { denyBlocked(w.e, s, &req, nil) }); n > 0 {
		t.Errorf("have %v allocations", n)
	}
}
