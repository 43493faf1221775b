package doctor

import (
	"strings"
	"testing"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestOverdueHoldsNameTheRegionThatTheyWaitFor(t *testing.T) {
	regions := []*quoratev1.Region{{Name: "eu"}, {Name: "us"}}
	if checks := checkHolds(regions); len(checks) != 0 {
		t.Errorf("without overdue holds, have %+v", checks)
	}
	regions[0].HasOverdueHolds = true
	if checks := checkHolds(regions); len(checks) != 1 || !strings.HasSuffix(checks[0].Found, "a report from eu") {
		t.Errorf("have %+v", checks)
	}
}
