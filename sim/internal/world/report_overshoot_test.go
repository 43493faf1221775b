package world

import (
	"maps"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/check"
	"github.com/quorate/quorate/sim/internal/plan"
)

func TestSeenOvershootIncludesWhatIsTolerated(t *testing.T) {
	for name, tc := range map[string]struct {
		quota  string
		outage bool
		want   map[string]float64
	}{
		"a healthy cluster": {want: map[string]float64{"default settings, no Redis faults": 0}},
		"failing open": {
			quota: "on_store_failure: allow", outage: true,
			want: map[string]float64{"with allow, hold or debts, with Redis faults": 2},
		},
	} {
		w := newShop(t, "unit: minute, requests_per_unit: 10, quota: {algorithm: sliding_window_log, "+tc.quota+"}", "eu")
		if tc.outage {
			w.happen(Event{Kind: plan.Outage, Region: "eu"})
		}
		for range 30 {
			w.request(w.region("eu"), 0, 1, "")
			w.pass(quota.Second / 2)
		}
		if have := w.seenOvershoot(); !maps.Equal(have, tc.want) || broken(w) != "" {
			t.Errorf("%s: have %v and %q broken, want %v", name, have, broken(w), tc.want)
		}
	}
}

// A call takes all 20 tokens, its settlement returns 12, and the next call spends these again.
func TestTheRefundOfASettlementIsNoOvershoot(t *testing.T) {
	const budget = "{domain: other, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 10}}]}"
	p := nearby("unit: hour, requests_per_unit: 20, quota: {standing_share: 1}", 1, 1)
	p.Rules = append(p.Rules, quota.Source{Name: "budget.yaml", Text: budget}) // only then do agents have settlers
	w := begun(t, p)
	us := w.region("us")
	w.request(us, 0, 20, "")
	w.pass(quota.Second)
	call := enforce.Request{Domain: "shop", Descriptors: []enforce.Descriptor{{Entries: p.Keys[0].Entries}}}
	settlement, err := enforce.Settlement(call, 20, 8)
	if err != nil {
		t.Fatal(err)
	}
	us.agents[0].rounds.settler.settle("first", settlement, func(bool) {})
	w.pass(quota.Second)
	w.request(us, 0, 12, "")
	w.pass(quota.Second)

	want := map[string]float64{"default settings, no Redis faults": 0}
	if have := w.seenOvershoot(); !maps.Equal(have, want) || w.audit.keys[0].denied > 0 {
		t.Errorf("have %v and %v denied, want %v", have, w.audit.keys[0].denied, want)
	}
}

func TestASlowAnswerIsNoOvershoot(t *testing.T) {
	burst := quota.Whole(10)
	capacity := quota.Capacity{Burst: burst, Rate: quota.Rate{Tokens: burst, Per: quota.Second}}
	for _, l := range []looseLimit{{Capacity: capacity}, {Capacity: capacity, window: quota.Second}} {
		for firstSent, want := range map[quota.Micros]quota.Tokens{0: 0, quota.Second: burst} {
			admissions := []check.Admission{
				{Cost: burst, Sent: firstSent, Answered: quota.Second},
				{Cost: burst, Sent: quota.Second, Answered: quota.Second},
			}
			if have := l.overshoot(admissions, 0); have != want {
				t.Errorf("window %d, the first sent at %d: have %v, want %v", l.window, firstSent, have, want)
			}
		}
	}
}
