package invoicecheck

import (
	"slices"
	"testing"
)

// The second restore has lost nothing of a period that ends when its backup was taken. The first one has.
func TestAPeriodKeepsTheMarkOfAnEarlierRestore(t *testing.T) {
	for _, marked := range []bool{true, false} {
		var broken []string
		a := New(func(promise, _ string, _ ...any) { broken = append(broken, promise) })
		step := func(now int64, running Period, closed ...Period) {
			a.Step("ann", Step{Now: now, Heard: true, After: Statement{Running: running, Closed: closed, HasRecord: true}})
		}
		step(20, Period{Start: 10})
		a.Backup(20)()
		step(30, Period{Start: 10, Shortened: true})
		a.Backup(40)()
		step(50, Period{Start: 40, Shortened: true}, Period{Start: 10, End: 40, Shortened: marked})
		if slices.Contains(broken, "Close") == marked {
			t.Errorf("with the mark: %v, have %v broken", marked, broken)
		}
	}
}
