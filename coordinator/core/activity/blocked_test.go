package activity

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestBlockedRequestsAreAmongTheMostDenied(t *testing.T) {
	l := start(t)
	l.pass(3, map[string][]quota.Usage{"eu": {used("shop|user=ann", 1, 25)}})
	l.Report(l.now, quota.SyncRequest{Region: "us", Agent: "us-1", Age: l.now.Duration(), Activity: &quota.Activity{
		Latest: []quota.Denial{
			{Key: "shop|user=eve", Rule: "shop#block", Reason: "blocked", Count: 200, Span: time.Second},
			{Key: "shop|user=ann", Rule: "shop/user", Reason: "global_exhausted", Count: 75},
		},
	}})
	l.pass(1, nil)
	v := l.Look(l.now, Question{Order: Denied, Limit: 10, Domain: "shop"})
	if len(v.Keys) != 2 || v.Keys[1].Denied != 75 {
		t.Fatalf("have %+v", v.Keys)
	}
	if k := v.Keys[0]; !IsBlocked(k.Key) || k.Descriptor != "user=eve" || k.Rule.ID != "shop#block" || k.Denied != 200 {
		t.Errorf("have %+v", k)
	}
	if v.Chart.Descriptor != "user=ann" {
		t.Errorf("the chart shows %s, which reaches no limit", v.Chart.Descriptor)
	}
}
