package decider

import (
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

func shadowSwitch(domain, region string, until int64) quota.Block {
	return quota.Block{Key: rules.ShadowSwitch{Domain: domain, Region: region}.Key(), Until: until}
}

func TestUnderTheShadowSwitchOnlyAnOperatorsBlockDenies(t *testing.T) {
	w := newWorld(t, blockedDoc+"strict: true\n")
	w.block(quota.Block{Key: "api|user=mal"}, quota.Block{Key: "api|user=eve#ban"})
	w.want("the whole limit", false, w.decide(1, d("user=ann", 100)))
	w.e.SetShadowSwitches("eu", []quota.Block{shadowSwitch("api", "", 0)})

	if dec := w.want("over the limit", false, w.decide(1, d("user=ann"))); !dec.Shadowed {
		t.Errorf("have %+v", dec)
	}
	w.want("no rule in a strict domain", false, w.decide(1, d("unruled=x")))
	if dec := w.want("banned", false, w.decide(1, d("user=eve", 30))); dec.Statuses[0].Remaining != 70 {
		t.Errorf("the limit has not counted the banned client: %+v", dec)
	}
	if dec := w.want("blocked", true, w.decide(1, d("user=mal"))); dec.Statuses[0].Reason != enforce.Blocked {
		t.Errorf("have %+v", dec)
	}

	w.e.SetShadowSwitches("eu", nil)
	for _, text := range []string{"user=ann", "user=eve", "unruled=x"} {
		w.want(text+" afterwards", true, w.decide(1, d(text)))
	}
}

func TestAShadowSwitchAppliesToItsDomainAndRegionUntilItsEnd(t *testing.T) {
	w := newWorld(t, blockedDoc)
	w.want("the whole limit", false, w.decide(1, d("user=ann", 100)))
	now := int64(w.wall() / quota.Second)
	w.e.SetShadowSwitches("eu", []quota.Block{shadowSwitch("api", "us", 0), shadowSwitch("pay", "", 0)})
	w.want("other switches", true, w.decide(1, d("user=ann")))

	w.e.SetShadowSwitches("eu", []quota.Block{shadowSwitch("api", "eu", now+20), shadowSwitch("api", "", now+10)})
	w.now += 15 * time.Second
	w.want("before the later end", false, w.decide(1, d("user=ann")))
	if have := w.e.ShadowDomains(); !slices.Equal(have, []string{"api"}) {
		t.Errorf("have the domains %q", have)
	}
	w.now += 5 * time.Second
	w.want("at the later end", true, w.decide(1, d("user=ann")))
	if have := w.e.ShadowDomains(); have != nil {
		t.Errorf("have the domains %q", have)
	}
}
