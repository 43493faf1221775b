package billing

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestAnEventNamesItsMeterAndThePriceOfItsOverage(t *testing.T) {
	e := budget.Event{Key: "api|org=acme", IsMeter: true, Period: budget.Period{HasStatement: true, Plan: "free"}}
	if m := EventMessage(e); !m.GetMeter() || m.GetOveragePlan() != "free" {
		t.Errorf("have %v", m)
	}
	e.Period.OveragePlan = "scale"
	if m := EventMessage(e); m.GetPlan() != "free" || m.GetOveragePlan() != "scale" {
		t.Errorf("have %v", m)
	}
}

func TestACursorSkipsNoEvent(t *testing.T) {
	q := budget.Queue{Gone: 5, Events: []budget.Event{
		{ID: 10, Key: "shop|user=a", Percent: 80}, {ID: 11, Key: "shops|user=a"}, {ID: 20, Key: "shop|user=b#day"}, {ID: 21, Key: "shops|user=b"},
	}}
	for _, tt := range []struct {
		after, domain string
		size          uint32
		want          string // the events, the cursor, more and missed
	}{
		{"", "", 0, "[evt_10 evt_11 evt_20 evt_21] evt_21 false false"},
		{"", "", 2, "[evt_10 evt_11] evt_11 true false"},
		{"evt_11", "", 2, "[evt_20 evt_21] evt_21 false false"},
		{"evt_10", "shop", 0, "[evt_20] evt_21 false false"},
		{"evt_5", "", 1, "[evt_10] evt_10 true false"},
		{"evt_4", "", 1, "[evt_10] evt_10 true true"},
		{"now", "", 0, "[] evt_21 false false"},
		{"evt_99", "", 0, "[] evt_99 false false"}, // as after a restore
		{"evt_9999999999999999999", "", 0, "refused"},
		{"10", "", 0, "refused"},
	} {
		have := "refused"
		ids := []string{}
		if resp, err := pageOfEvents(q, &quoratev1.ListEventsRequest{After: tt.after, Domain: tt.domain, PageSize: tt.size}); err == nil {
			for _, e := range resp.GetEvents() {
				ids = append(ids, e.GetId())
			}
			have = fmt.Sprintf("%v %s %v %v", ids, resp.GetNextCursor(), resp.GetMore(), resp.GetMissed())
		}
		if have != tt.want {
			t.Errorf("after %q: have %s, want %s", tt.after, have, tt.want)
		}
	}
	if m := EventMessage(q.Events[2]); m.GetType() != "period.ended" || m.GetDomain() != "shop" || m.GetKeys()["user"] != "b" || m.GetBudget() != "day" {
		t.Errorf("have %v", m)
	}
}
