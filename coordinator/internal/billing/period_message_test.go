package billing

import (
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

func TestARenewedPeriodIsTheSameInTheExportTheAPIAndItsEvent(t *testing.T) {
	renewed := time.Date(2027, time.January, 8, 16, 31, 41, 876_808_000, time.UTC)
	start := quota.Micros(renewed.UnixMicro())
	p := budget.Period{Window: rules.Window{Start: start, End: start + quota.Second}, Charged: 5, LimitName: "sms"}
	u := budget.Usage{Key: "shop|org=acme", Customer: budget.Customer{Closed: []budget.Period{p}}}
	filter, err := parsePeriodFilter("all")
	if err != nil {
		t.Fatal(err)
	}
	row := usageRow(appendPeriods(nil, nil, u, filter, nil)[0])
	event := EventMessage(budget.Event{Key: u.Key, Period: p})

	for where, have := range map[string]*timestamppb.Timestamp{
		"export": row.GetPeriod().GetStart(), "customer": customerPeriod(p, &u.Customer, nil).GetStart(),
		"event": event.GetPeriodStart(),
	} {
		if want := renewed.Truncate(time.Second); !have.AsTime().Equal(want) {
			t.Errorf("%s: have the start %v, want %v", where, have.AsTime(), want)
		}
	}
	if event.GetAccount() != row.GetId() || event.GetBudget() != "sms" || row.GetBudget() != "sms" {
		t.Errorf("have the event %v for the row %v", event, row)
	}
}
