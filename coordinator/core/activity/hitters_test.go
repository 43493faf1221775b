package activity

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

const wholeDocument = document + `
  - {key: ip, rate_limit: {unit: minute, requests_per_unit: 10, quota: {enforcement: local_first}}}
  - key: host
    rate_limit: {unit: minute, requests_per_unit: 10, quota: {enforcement: per_region, algorithm: sliding_window_log}}
`

func startWhole(t *testing.T) *leader {
	l := start(t)
	l.apply(t, ledger.Upgrade{Version: quota.NewestVersion})
	l.apply(t, ledger.SetRules{Sources: []quota.Source{{Name: "shop.yaml", Text: wholeDocument}}})
	l.pass(1, nil)
	return l
}

// hitter is a second's requests for the key of one entry, which has nothing left.
func (l *leader) hitter(key, value string, admitted, denied uint64) quota.Usage {
	entries := []rules.Entry{{Key: key, Value: value}}
	u := used(string(l.ledger.Current().Rules().Match("shop", entries).Key("shop", entries, 0)), admitted, denied)
	u.Level = 0
	return u
}

func (l *leader) hear(region string, demand []quota.Usage, heavy ...quota.Usage) {
	a := &quota.Activity{
		Window: time.Second, HeavyHitters: heavy, Rules: []quota.RuleActivity{{Rule: "shop/ip", Admitted: 50}},
	}
	l.Report(l.now, quota.SyncRequest{
		Region: region, Agent: region + "-1", Age: l.now.Duration(), Usage: demand, Activity: a,
	})
}

func TestAKeyWithoutDemandIsListedWithItsRegions(t *testing.T) {
	for _, key := range []string{"ip", "host"} {
		l := startWhole(t)
		for range 10 {
			l.hear("eu", nil, l.hitter(key, "flood", 0, 10))
			l.hear("us", nil, l.hitter(key, "flood", 0, 20))
			l.pass(1, nil)
		}
		v := l.Look(l.now, Question{Order: Denied, Limit: 10})
		if len(v.Keys) != 1 || v.Chart == nil || v.Chart.Key != v.Keys[0] {
			t.Fatalf("%s: have %+v", key, v)
		}
		k := v.Keys[0]
		regions := v.KeyRegions[k.Key]
		if k.Denied != 300 || k.AskedPerS != 30 || k.Used != 1 || !slices.Equal(regions, []string{"us", "eu"}) {
			t.Errorf("%s: have %+v in %v", key, k, regions)
		}
		l.pass(65, nil)
		if have := l.Look(l.now, Question{Limit: 10}).Keys; len(have) > 0 {
			t.Errorf("%s: a minute later, have %+v", key, have)
		}
	}
}

func TestOrdinaryClientsLeaveTheChartToTheirRule(t *testing.T) {
	l := startWhole(t)
	for i := range 5 {
		l.hear("us", nil, l.hitter("ip", fmt.Sprint(i), 3, 0))
		l.pass(1, nil)
	}
	v := l.Look(l.now, Question{Limit: 10})
	if v.Chart != nil || v.RuleChart == nil || v.RuleChart.ID != "shop/ip" || len(v.Keys) != 5 {
		t.Fatalf("have %+v", v)
	}
	for i, want := range []float32{0, 50} {
		if r := v.RuleChart.Regions[i]; r.Admitted[len(r.Admitted)-1] != want {
			t.Errorf("have %+v, want %v in the last second", r, want)
		}
	}
}

// The demand of a strict key comes in small reports, each like that of the crowd, and sorted by key.
func TestTheMostDeniedOf100000StrictKeysAreFoundAndCountOnce(t *testing.T) {
	l := startWhole(t)
	for second := range 5 {
		var demand, heavy []quota.Usage
		for i := range 20_000 {
			demand = append(demand, l.hitter("user", fmt.Sprint("crowd", second, "-", i), 0, 1))
		}
		for i := range 10 {
			name := fmt.Sprint("heavy", i)
			demand = append(demand, slices.Repeat([]quota.Usage{l.hitter("user", name, 0, 1)}, 8)...)
			heavy = append(heavy, l.hitter("user", name, 0, 8))
		}
		l.hear("eu", demand, heavy...)
		if len(l.keys) > maxKeys {
			t.Fatalf("the log has %d keys", len(l.keys))
		}
		l.pass(1, nil)
	}
	for _, k := range l.Look(l.now, Question{Order: Denied, Limit: 10}).Keys[:10] {
		if !strings.Contains(k.Descriptor, "heavy") || k.Denied != 40 {
			t.Errorf("have %s with %v denials, want a heavy hitter with 40", k.Descriptor, k.Denied)
		}
	}
}

func TestALateReportDoesNotUndoAnErasure(t *testing.T) {
	l := startWhole(t)
	u := l.hitter("ip", "erased", 0, 30)
	l.hear("eu", nil, u)
	l.Forget(budget.Select("shop", []rules.Entry{{Key: "ip", Value: "erased"}}).Includes)
	l.pass(4, nil)
	late := u
	late.Window = 5 * time.Second
	l.hear("us", nil, late)
	if len(l.keys) > 0 {
		t.Error("the erased key is back")
	}
	l.hear("us", nil, u)
	if len(l.keys) != 1 {
		t.Error("requests after the erasure are not counted")
	}
}

func TestTheDenialsOfAgentsInShadowModeAreCountedApart(t *testing.T) {
	l := startWhole(t)
	for range 10 {
		for agent, denied := range map[string]uint64{"shadow": 3, "enforcing": 2} {
			l.Report(l.now, quota.SyncRequest{
				Region: "us", Agent: agent, Age: l.now.Duration(), ShadowMode: agent == "shadow",
				Activity: &quota.Activity{
					Window: time.Second, HeavyHitters: []quota.Usage{l.hitter("ip", "flood", 0, denied)},
					Rules: []quota.RuleActivity{{Rule: "shop/ip", Denied: int64(denied)}},
				},
			})
		}
		l.pass(1, nil)
	}
	have := func() string {
		v := l.Look(l.now, Question{Order: Denied, Limit: 10})
		k := v.Keys[0]
		r := v.Rules[0]
		return fmt.Sprintf("key %.0f %.0f, rule %.0f %.0f", k.Denied, k.ShadowDenied, r.Denied, r.ShadowDenied)
	}
	if want := "key 50 30, rule 50 30"; have() != want {
		t.Errorf("have %s, want %s", have(), want)
	}
	for range 61 {
		l.hear("us", nil, l.hitter("ip", "flood", 0, 1))
		l.pass(1, nil)
	}
	if !strings.HasSuffix(have(), " 0, rule 0 0") {
		t.Errorf("a minute after shadow mode has ended: have %s", have())
	}
}
