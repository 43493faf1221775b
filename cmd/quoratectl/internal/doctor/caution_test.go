package doctor

import (
	"slices"
	"strings"
	"testing"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestCautionIsReportedOnlyIfNoCensusEndsIt(t *testing.T) {
	short := map[string]int64{"api/ip": 59_500_000, "api/user": 3_590_000_000}
	caution := &quoratev1.Caution{ShortUs: short, Awaited: []string{"eu"}}
	if checks := checkCaution(caution); len(checks) != 0 {
		t.Errorf("during a census, have %+v", checks)
	}
	caution.Reason = "region eu is not connected"
	checks := checkCaution(caution)
	want := []string{"api/user: for up to 60 min", "api/ip: for up to 60 s"}
	if len(checks) != 1 || !strings.HasSuffix(checks[0].Found, caution.GetReason()) ||
		!slices.Equal(checks[0].Details, want) {
		t.Errorf("have %+v", checks)
	}
}
