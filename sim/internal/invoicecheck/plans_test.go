package invoicecheck

import "testing"

func TestAnImportedPlanEndsOnlyWithAnIdleAccount(t *testing.T) {
	for _, hasRecord := range []bool{true, false} {
		broken := false
		a := New(func(string, string, ...any) { broken = true })
		c := new(customerState)
		step := func(s Step) {
			a.checkPlan(c, &s)
			c.last = s.After
		}
		under := func(limit int64, hasRecord bool) Statement {
			return Statement{Running: Period{Limit: limit}, ByPlan: true, HasRecord: hasRecord}
		}
		step(Step{Now: 1, ImportedPlan: 300, After: under(300, true)})
		step(Step{Now: 2, After: under(300, hasRecord)})
		step(Step{Now: 3, After: under(100, hasRecord)})
		if broken != hasRecord {
			t.Errorf("with a record: %v, broken is %v", hasRecord, broken)
		}
	}
}
