package budget

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// contextOn returns noon of a day in 2027, for accounts of a limit.
func contextOn(t *testing.T, l *rules.Limit, month time.Month, day int) *accountContext {
	t.Helper()
	now := quota.Micros(time.Date(2027, month, day, 12, 0, 0, 0, time.UTC).UnixMicro())
	window, err := l.Calendar().At(now)
	if err != nil {
		t.Fatal(err)
	}
	windows := map[rules.Calendar]Window{l.Calendar(): {Calendar: l.Calendar(), Window: window}}
	return &accountContext{
		now: now, calendars: calendars{windows: windows}, version: newestVersion{}, relatives: NewBooks(),
	}
}

// toppedUpAccount has a limit of 200 a month, and a balance of 100 since 1 January.
func toppedUpAccount(t *testing.T) *account {
	t.Helper()
	document := limit(200, "month", "algorithm: fixed_window, notify_at: [80]")
	set, err := rules.Parse([]quota.Source{{Name: "shop.yaml", Text: document}})
	if err != nil {
		t.Fatal(err)
	}
	a := &account{limit: set.Budgets()[0].Limit}
	topUp := &Change{ID: "order-1", TopUp: tokens(100)}
	revised := new(Amendment).revise(topUp, a.customerOrZero(), planEntry{}, a.sums)
	a.amend(contextOn(t, a.limit, time.January, 1), topUp, revised, a.limit)
	return a
}

func TestARefundGoesToThePeriodOfItsCharge(t *testing.T) {
	for name, tc := range map[string]struct {
		month       time.Month
		day, refund int
		want        string
	}{
		"in the same period":    {time.January, 31, 250, "invoiced 50, corrected 0, balance 100, unplaced 0"},
		"in the next period":    {time.February, 1, 250, "invoiced 300, corrected 250, balance 100, unplaced 0"},
		"the balance is first":  {time.January, 31, 30, "invoiced 270, corrected 0, balance 30, unplaced 0"},
		"more than was charged": {time.February, 1, 340, "invoiced 300, corrected 300, balance 100, unplaced 40"},
	} {
		a := toppedUpAccount(t)
		reserved := contextOn(t, a.limit, time.January, 31)
		a.charge(reserved, usage.Entry{Net: tokens(300), Made: reserved.now}, never)
		a.refund(contextOn(t, a.limit, tc.month, tc.day), usage.Entry{Net: -tokens(tc.refund), Made: reserved.now})
		a.advance(contextOn(t, a.limit, time.February, 2))

		january := a.customer.Closed[0]
		corrected := january.Charged - a.customer.uncorrected(january).Charged
		have := fmt.Sprintf("invoiced %v, corrected %v, balance %v, unplaced %v",
			january.Charged, corrected, a.customer.Balance, a.unplacedAt(never))
		if have != tc.want {
			t.Errorf("%s: have %s, want %s", name, have, tc.want)
		}
	}
}

func TestAChargeReturnsItsEvents(t *testing.T) {
	a := toppedUpAccount(t)
	for _, step := range []struct {
		month time.Month
		cost  int
		want  []string
	}{
		{time.January, 159, nil},
		{time.January, 1, []string{ThresholdReached}},
		{time.January, 1, nil},
		{time.February, 160, []string{PeriodEnded, ThresholdReached}},
	} {
		at := contextOn(t, a.limit, step.month, 10)
		var have []string
		for _, e := range a.charge(at, usage.Entry{Net: tokens(step.cost), Made: at.now}, never) {
			have = append(have, e.Type())
		}
		if !slices.Equal(have, step.want) {
			t.Errorf("%d in %v: have %v, want %v", step.cost, step.month, have, step.want)
		}
	}
}
