package telemetry

import (
	"strconv"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestAnUndeclaredCostIsReportedForAWhile(t *testing.T) {
	var u undeclaredCosts
	began := time.Now()
	if !u.add(began, "api/team") || u.add(began.Add(time.Minute), "api/team") {
		t.Error("want one warning")
	}
	for i := range 100 {
		u.add(began, strconv.Itoa(i))
	}
	if have := u.list(began.Add(time.Minute)); len(have) != quota.MaxUndeclaredCosts {
		t.Errorf("have %q", have)
	}
	later := began.Add(undeclaredFor)
	if have := u.list(later); len(have) != 0 || !u.add(later, "api/team") {
		t.Errorf("have %q, want none, and a new warning", have)
	}
}
