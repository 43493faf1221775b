package doctor

import (
	"strings"
	"testing"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestUncountedUsageIsReportedWithItsUsualCause(t *testing.T) {
	have := checkUncounted([]*quoratev1.Region{{Name: "eu", UncountedPpm: 100_000}, {Name: "us", UncountedPpm: 500_000}})
	if len(have) != 1 || have[0].OK || have[0].Found != "50 % of the recent usage in us was counted only there" {
		t.Fatalf("have %+v", have)
	}
	if !strings.HasPrefix(have[0].Advice, "After a partition") {
		t.Errorf("have the advice %q", have[0].Advice)
	}
}
