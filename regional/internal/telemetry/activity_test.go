package telemetry

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

func TestActivityIsToldUntilItIsDelivered(t *testing.T) {
	m := newMetrics(prometheus.NewRegistry())
	a := &activity{metrics: m, version: "v1", reported: decided{at: time.Now().Add(-time.Second)}}
	rule := &rules.Rule{ID: "shop/user"}
	decide := func(over, prefetched bool, n int) {
		for range n {
			d := enforce.Decision{Over: over, Prefetched: prefetched, Statuses: []enforce.Status{{Rule: rule, Over: over}}}
			m.decided(&enforce.Request{Descriptors: make([]enforce.Descriptor, 1)}, &d, nil, 2*time.Millisecond)
		}
	}
	if have := a.Collect(); have != nil {
		t.Errorf("without decisions: have %+v", have)
	}
	decide(false, false, 3)
	decide(true, false, 2)
	if have := a.Collect(); have != nil {
		t.Errorf("too early: have %+v", have)
	}
	for _, step := range []struct {
		reason    string
		delivered bool
		want      quota.RuleActivity
	}{
		{"lost on its way", false, quota.RuleActivity{Rule: "shop/user", Admitted: 3, Denied: 2}},
		{"reported again, with what came since", true, quota.RuleActivity{Rule: "shop/user", Admitted: 4, Denied: 2}},
		{"only what is new", true, quota.RuleActivity{Rule: "shop/user", Admitted: 1}},
	} {
		a.pause = time.Time{}
		have := a.Collect()
		if have == nil || len(have.Rules) != 1 || have.Rules[0] != step.want || have.Version != "v1" || have.Window <= 0 ||
			have.Answer.Round(time.Millisecond) != 2*time.Millisecond {
			t.Errorf("%s: have %+v, want %+v", step.reason, have, step.want)
		}
		if step.delivered {
			a.Delivered()
		}
		decide(false, false, 1)
	}
}

func TestDenialsOfBudgetsAreBounded(t *testing.T) {
	const ann = quota.Key("ann")
	reports := 0
	d := budgetDenials{report: func() { reports++ }}
	d.add(ann, quota.Whole(5))
	for i := range maxDenialBytes {
		d.add(quota.Key(rune(0x10000+i)), quota.Token)
	}
	d.add(ann, quota.Whole(2))
	all := d.take()
	for _, one := range all {
		if one.Key == ann && (one.Tokens != quota.Whole(7) || one.Last != quota.Whole(2)) {
			t.Errorf("have %+v, want 7 in all and 2 at last", one)
		}
	}
	if len(all) == 0 || len(all) > maxDenialBytes/denialBytes || len(d.take()) > 0 || reports == 0 {
		t.Errorf("have %d keys and %d reports", len(all), reports)
	}
}
