package enforce

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestLeasesServeLongLimitsInAClusterWithoutBudgets(t *testing.T) {
	w := newBudgetWorld(t)
	w.cluster = quota.DialectVersion
	w.adopt(countedRules)
	if w.wantStatus(w.decide(1, d("bucket=a")), false, StandingShare, 23); w.takes != 1 {
		t.Errorf("have %d takes of buckets, want 1", w.takes)
	}
}
