package invoicecheck

import "testing"

// boundCase is a customer with a limit of 100. play returns an admission that takes their last token.
type boundCase func(cust *Customer) Admission

func checkLastToken(t *testing.T, cases map[string]boundCase) {
	t.Helper()
	for name, play := range cases {
		broken := false
		cust := NewReconciler(func(string, string, ...any) { broken = true }).Customer("ann")
		cust.Offer(100)
		cust.Export(1, "", Statement{Running: Period{Limit: 100}})
		last := play(cust)
		last.Span = cust.Span()
		cust.Admit(last)
		if broken {
			t.Errorf("%s: the Bound is broken within %d", name, last.Cost)
		}
		last.Cost = 1
		cust.Admit(last)
		if !broken {
			t.Errorf("%s: the Bound holds for one more token", name)
		}
	}
}

func TestASpanEndsOnceWithItsPeriod(t *testing.T) {
	at := func(now, left int64) boundCase {
		return func(cust *Customer) Admission {
			cust.Export(2, "", Statement{Running: Period{End: 10, Limit: 100}})
			for _, cost := range []int64{30, 20} {
				cust.Admit(Admission{Key: "calls", Cost: cost, Span: cust.Span()})
				cust.EndSpanIfDue(now)
			}
			return Admission{Key: "calls", Cost: left}
		}
	}
	checkLastToken(t, map[string]boundCase{"the period runs": at(9, 50), "it is over": at(10, 80)})
}

func TestAnOldAllowanceCountsOnlyAgainstTheOldLimit(t *testing.T) {
	lower := func(cust *Customer) (before Moment) {
		before = cust.Now()
		cust.Offer(30)
		cust.Export(2, "", Statement{Running: Period{Limit: 30}})
		cust.Admit(Admission{Key: "calls", Cost: 20, Span: cust.Span(), Checked: before})
		return before
	}
	checkLastToken(t, map[string]boundCase{
		"a region that has heard": func(cust *Customer) Admission {
			lower(cust)
			return Admission{Key: "calls", Cost: 30, Checked: cust.Now()}
		},
		"one that has not": func(cust *Customer) Admission {
			return Admission{Key: "calls", Cost: 80, Checked: lower(cust)}
		},
	})
}

func TestTheBoundAfterAMove(t *testing.T) {
	move := func(region string, booked int64, last Admission) boundCase {
		return func(cust *Customer) Admission {
			cust.Admit(Admission{Key: "former", Region: region, Cost: 70})
			cust.Move("former", "new", Statement{Used: booked})
			return last
		}
	}
	merge := func(underPro, left int64) boundCase {
		return func(cust *Customer) Admission {
			cust.Admit(Admission{Key: "free", Cost: 30})
			cust.Admit(Admission{Key: "pro", Cost: underPro})
			cust.MergePlans([2]string{"free", "pro"}, [2]Statement{1: {Running: Period{Charged: underPro / 2}}}, "calls")
			cust.Admit(Admission{Key: "free", Cost: 20})
			return Admission{Key: "calls", Cost: left}
		}
	}
	checkLastToken(t, map[string]boundCase{
		"all names share the limit": func(cust *Customer) Admission {
			cust.Rename("a", "b")
			cust.Rename("b", "c")
			cust.Admit(Admission{Key: "c", Cost: 50})
			cust.Admit(Admission{Key: "b", Cost: 20})
			return Admission{Key: "a", Cost: 30}
		},
		"only what is booked moves":          move("", 60, Admission{Key: "new", Cost: 40}),
		"an import does not count":           move("", 95, Admission{Key: "new", Cost: 30}),
		"the former key keeps its own count": move("", 60, Admission{Key: "former", Cost: 30}),
		"a local-first region keeps its use": move("eu", 60, Admission{Key: "new", Region: "eu", Cost: 40}),
		"one of two merged plans is used":    merge(0, 50),
		"both merged plans are used":         merge(10, 45),
	})
}

func TestTheBoundAfterALowerLimitOrBalance(t *testing.T) {
	// The customer has a balance of 50, until the export says something else.
	after := func(s Statement, hasHeard bool, last Admission) boundCase {
		return func(cust *Customer) Admission {
			cust.Order(Order{Amount: 50})
			cust.Export(2, "", Statement{Running: Period{Limit: 100}, Balance: 50})
			if s.HasRecord {
				cust.SetCustomLimit(30)
			}
			cust.Export(3, "", s)
			if hasHeard {
				last.Checked = cust.Now()
			}
			last.Key = "calls"
			return last
		}
	}
	ownLimit := Statement{Running: Period{Limit: 30}, Balance: 50, HasRecord: true}
	reversed := Statement{Running: Period{Limit: 100}, Balance: 20}
	nextPeriod := Statement{Running: Period{Start: 3, Limit: 100}, Balance: 5}
	checkLastToken(t, map[string]boundCase{
		"a region has not heard of a limit":     after(ownLimit, false, Admission{Cost: 150}),
		"it has heard of the limit":             after(ownLimit, true, Admission{Cost: 80}),
		"its rule counts until it has":          after(ownLimit, false, Admission{ByRule: 200, Cost: 250}),
		"its rule does not count afterwards":    after(ownLimit, true, Admission{ByRule: 200, Cost: 80}),
		"a region has not heard of a take-back": after(reversed, false, Admission{Cost: 150}),
		"it has heard of the take-back":         after(reversed, true, Admission{Cost: 120}),
		"an earlier period has spent a top-up":  after(nextPeriod, true, Admission{Cost: 105}),
	})
}
