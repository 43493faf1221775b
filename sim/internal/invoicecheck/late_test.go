package invoicecheck

import (
	"testing"

	"github.com/quorate/quorate/sim/check/bookkeeper"
)

func sheetWith(used int64) sheet { return sheet{Account: bookkeeper.Account{Used: used}} }

// entitledTo100 returns a customer whose period from the time 10 can include 100.
func entitledTo100() *customerState {
	return &customerState{line: lineState{entitlements: map[int64]bounds{10: {100, 100}}}}
}

// closedAt returns that period, after it has closed with some usage.
func closedAt(used int64) []Period {
	return []Period{{Start: 10, End: 20, Limit: 100, Charged: used, HasStatement: true, Included: used}}
}

func TestLateUsageUsesWhatItsPeriodHadLeftOnce(t *testing.T) {
	// The closed period has 30 left. The running one gets 10 of its own, 20 late twice, and the refund of both.
	charges := []Charge{
		{Net: 10, Made: 25, Latest: 25}, {Net: 20, Made: 15, Latest: 15}, {Net: 20, Made: 16, Latest: 16},
		{Net: -40, Made: 16},
	}
	for name, tc := range map[string]struct {
		used   []int64
		broken bool
	}{
		"it is covered once":     {used: []int64{10, 10, 20, 10}},
		"it is not covered":      {used: []int64{10, 30}, broken: true},
		"it is covered twice":    {used: []int64{10, 10, 10}, broken: true},
		"its refund frees quota": {used: []int64{10, 10, 20, 0}, broken: true},
	} {
		broken := false
		a := New(func(string, string, ...any) { broken = true })
		c := entitledTo100()
		for i, used := range tc.used {
			s := Step{Now: 26, Charges: charges[i : i+1], After: Statement{
				Closed:  closedAt(70),
				Running: Period{Start: 20, End: 30, Limit: 100}, Used: used,
			}}
			a.checkLate(c, &s, sheetWith(max(0, c.last.Used+charges[i].Net)), 0)
			c.last = s.After
		}
		if broken != tc.broken {
			t.Errorf("%s: broken is %t", name, broken)
		}
	}
}

func TestARefundBeforeItsLateChargeLeavesRoomInThePeriod(t *testing.T) {
	// The closed period has 30 left. A refund of 20 comes before a late charge of 30, so 20 of the next 25 are covered.
	charge := Charge{Net: 30, Made: 15, Latest: 15}
	for name, tc := range map[string]struct {
		first   []Charge
		waiting int64
	}{
		"in the same step": {first: []Charge{{Net: -20, Made: 15}, charge}},
		"it has waited":    {first: []Charge{charge}, waiting: 20},
	} {
		for used, want := range map[int64]bool{5: false, 4: true} {
			broken := false
			a := New(func(string, string, ...any) { broken = true })
			c := entitledTo100()
			s := Step{Now: 26, Charges: tc.first, After: Statement{
				Closed:  closedAt(70),
				Running: Period{Start: 20, End: 30, Limit: 100},
			}}
			a.checkLate(c, &s, sheetWith(10), tc.waiting)
			c.last = s.After

			s.Charges = []Charge{{Net: 25, Made: 16, Latest: 16}}
			s.After.Used = used
			a.checkLate(c, &s, sheetWith(25), 0)
			if broken != want {
				t.Errorf("%s, with %d used: broken is %t", name, used, broken)
			}
		}
	}
}

func TestARefundIsSubtractedFromOnlyOneLateCharge(t *testing.T) {
	// The closed period has 60 left. A refund of 20 comes before two late charges of 30, so 20 are left again.
	charge := Charge{Net: 30, Made: 15, Latest: 15}
	for used, want := range map[int64]bool{25: false, 24: true} {
		broken := false
		a := New(func(string, string, ...any) { broken = true })
		c := entitledTo100()
		s := Step{Now: 26, Charges: []Charge{{Net: -20, Made: 15}, charge, charge}, After: Statement{
			Closed:  closedAt(40),
			Running: Period{Start: 20, End: 30, Limit: 100},
		}}
		a.checkLate(c, &s, sheetWith(40), 0)
		c.last = s.After

		s.Charges = []Charge{{Net: 45, Made: 16, Latest: 16}}
		s.After.Used = used
		a.checkLate(c, &s, sheetWith(45), 0)
		if broken != want {
			t.Errorf("with %d used: broken is %t", used, broken)
		}
	}
}

func TestALateChargeBesideAMergeMayUseWhatItsPeriodHadLeft(t *testing.T) {
	c := entitledTo100()
	s := Step{
		Now: 26, Charges: []Charge{{Net: 50, Made: 15, Latest: 15}}, Merged: []Charge{{Net: -5, Made: 14}},
		After: Statement{Closed: closedAt(70), Running: Period{Start: 20, End: 30, Limit: 100, Charged: 50}, Used: 20},
	}
	New(func(_, format string, args ...any) { t.Errorf(format, args...) }).checkSheet(c, &s, nil)
	if have, want := c.coveredIn(20), (bounds{0, 30}); have != want {
		t.Errorf("earlier periods cover %+v, want %+v", have, want)
	}
}

func TestOnlyARenamedAccountBringsItsInvoice(t *testing.T) {
	for reason, tt := range map[string]struct {
		hasRecord, formerIsGone bool
		charged                 int64
		wantBroken              bool
	}{
		"the account is renamed":         {formerIsGone: true, charged: 2},
		"it brings more than its costs":  {formerIsGone: true, charged: 3, wantBroken: true},
		"both names are invoiced":        {charged: 2, wantBroken: true},
		"there is an account to join":    {hasRecord: true, formerIsGone: true, charged: 2, wantBroken: true},
		"a merge leaves the invoice out": {hasRecord: true},
	} {
		c := &customerState{last: Statement{HasRecord: tt.hasRecord}}
		s := Step{
			Now: 26, Merged: []Charge{{Net: 2, Made: 25}}, FormerIsGone: tt.formerIsGone,
			After: Statement{Running: Period{Start: 20, End: 30, Limit: 100, Charged: tt.charged}, Used: 2},
		}
		broken := false
		New(func(string, string, ...any) { broken = true }).checkSheet(c, &s, nil)
		if broken != tt.wantBroken {
			t.Errorf("%s: broken is %t", reason, broken)
		}
	}
}

// The period from 10 is used up, and the one from 20 is unused. An entry of the first also has a settlement of a call
// that began in the second.
func TestOnlyCallsThatOutlastTheirPlanAreCoveredByThePeriodOfALaterSettlement(t *testing.T) {
	for plan, wantMost := range map[int64]int64{100: 12, 0: 0} {
		s := Step{Now: 36, HasPlans: true, After: Statement{
			ByPlan:  true,
			Closed:  append(closedAt(100), Period{Start: 20, End: 30, Limit: 100}),
			Running: Period{Start: 30, End: 40, Limit: 30, HasStatement: true},
		}}
		v := entitledTo100().coverOf(&s, Charge{Net: 12, Made: 15, Latest: 15, Plan: plan, Corrects: 25})
		if v.least != 0 || v.most != wantMost {
			t.Errorf("plan %d: %d to %d are covered, want 0 to %d", plan, v.least, v.most, wantMost)
		}
	}
}
