package invoicecheck

import "testing"

func TestARefundMayBeUnplacedOnlyIfItsPeriodHasLeftTheExport(t *testing.T) {
	const day = 24 * 3600 * 1_000_000
	first := Period{Start: day, End: 2 * day, Charged: 10}
	for name, c := range map[string]struct {
		now    int64
		closed []Period
		broken bool
	}{
		"it is gone after three more": {now: 5 * day},
		"it is gone too early":        {now: 2 * day, broken: true},
		"it is still there":           {now: 9 * day, closed: []Period{first}, broken: true},
	} {
		broken := false
		reconciler := NewReconciler(func(string, string, ...any) { broken = true })
		cust := reconciler.Customer("ann")
		cust.Owe(10 - 4)
		cust.Book(day, Charge{Net: 10, Made: day})
		cust.Export(day, "", Statement{Running: first})
		cust.Book(c.now, Charge{Net: -4, Made: day})
		cust.Export(c.now, "", Statement{Closed: c.closed, Running: Period{Start: c.now, End: c.now + day, Unplaced: 4}})
		reconciler.Finish()
		if broken != c.broken {
			t.Errorf("%s: broken is %t", name, broken)
		}
	}
}

// A plain check is dated by its arrival, and its caller hears of it later.
func TestARefundOfAPlainCheckMayBeUnplacedOnceItsPeriodHasLeftTheExport(t *testing.T) {
	const day = 24 * 3600 * 1_000_000
	reconciler := NewReconciler(func(_, format string, args ...any) { t.Errorf(format, args...) })
	cust := reconciler.Customer("ann")
	cust.Owe(10)
	cust.Book(day, Charge{Net: 10, Made: day})
	cust.Export(day, "", Statement{Running: Period{Start: day, End: 2 * day, Charged: 10}})
	cust.RefundUnnamed(Unnamed{Amount: 4, Start: day, Sent: day, Charged: day + 5, Made: day + 9})
	cust.Book(5*day, Charge{Net: -4, Made: day + 9})
	cust.Export(5*day, "", Statement{Running: Period{Start: 5 * day, End: 6 * day, Unplaced: 4}})
	reconciler.Finish()
}

func TestAnExpiredRefundExcusesNoInvoice(t *testing.T) {
	var broken []string
	reconciler := NewReconciler(func(promise, _ string, _ ...any) { broken = append(broken, promise) })
	cust := reconciler.Customer("ann")
	cust.Owe(3)
	cust.Book(20, Charge{Net: -5, Made: 10})
	cust.Export(20, "calls", Statement{Running: Period{Unplaced: 5}, Waiting: []Waiting{{Tokens: 5, Until: 100}}})
	cust.Book(200, Charge{Net: 8, Made: 10})
	cust.Export(200, "calls", Statement{Running: Period{Charged: 8, Unplaced: 5}})
	reconciler.Finish()
	if len(broken) != 1 || broken[0] != "Overbilled" {
		t.Errorf("have the violations %q, want Overbilled", broken)
	}
}

func TestAFaultExcusesOnlyWhatItHasHit(t *testing.T) {
	for name, tc := range map[string]struct {
		lost, booked int64
		broken       bool
	}{
		"a cost is lost":          {lost: 7, booked: 13},
		"it is booked after all":  {lost: 7, booked: 20},
		"one more token is lost":  {lost: 7, booked: 12, broken: true},
		"a token is billed twice": {lost: 7, booked: 21, broken: true},
		"a refund is lost":        {lost: -7, booked: 27},
		"a cost is lost with it":  {lost: -7, booked: 19, broken: true},
	} {
		broken := false
		reconciler := NewReconciler(func(string, string, ...any) { broken = true })
		cust := reconciler.Customer("ann")
		cust.Owe(20)
		cust.Lose(tc.lost)
		cust.Book(1, Charge{Net: tc.booked, Made: 1})
		cust.Export(1, "", Statement{Running: Period{Charged: tc.booked}})
		reconciler.Finish()
		if broken != tc.broken {
			t.Errorf("%s: broken is %v", name, broken)
		}
	}
}

func TestARestoreExcusesOnlyWhatWasBookedSinceItsBackup(t *testing.T) {
	for invoiced, wantBroken := range map[int64]bool{10 + 3: false, 10: true, 3: true} {
		broken := false
		reconciler := NewReconciler(func(string, string, ...any) { broken = true })
		cust := reconciler.Customer("ann")
		serve := func(cost, exported int64) {
			cust.Owe(cost)
			cust.Book(1, Charge{Net: cost, Made: 1})
			cust.Export(1, "", Statement{Running: Period{Charged: exported}})
		}
		serve(10, 10)
		restored := reconciler.Backup()
		serve(5, 15)
		restored()
		serve(3, invoiced)
		reconciler.Finish()
		if broken != wantBroken {
			t.Errorf("%d are invoiced: broken is %v", invoiced, broken)
		}
	}
}
