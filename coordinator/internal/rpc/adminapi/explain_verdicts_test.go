package adminapi

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	v1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestTheReasonIsAVerdictOrARecordedDenial(t *testing.T) {
	for name, tt := range map[string]struct {
		outcome      v1.Verdict_Outcome
		deniedAgo    quota.Micros
		outage, want string
	}{
		"denied":              {v1.Verdict_OUTCOME_DENIES, 0, "outage", "verdict"},
		"refilled just now":   {v1.Verdict_OUTCOME_ADMITS, quota.Second, "", "recorded"},
		"admitted by policy":  {v1.Verdict_OUTCOME_ADMITS, 8 * quota.Second, "outage", ""},
		"an empty share":      {v1.Verdict_OUTCOME_WOULD_ASK, 8 * quota.Second, "", "recorded"},
		"an old agent":        {v1.Verdict_OUTCOME_UNSPECIFIED, 8 * quota.Second, "", "recorded"},
		"an hour later":       {v1.Verdict_OUTCOME_UNSPECIFIED, 3600 * quota.Second, "", ""},
		"a region is missing": {v1.Verdict_OUTCOME_UNSPECIFIED, 8 * quota.Second, "outage", "outage"},
	} {
		d := &v1.RegionDemand{Reason: tt.outage, Verdict: &v1.Verdict{Outcome: tt.outcome, Reason: "verdict"}}
		if have := reasonOf(d, &v1.Denial{Reason: "recorded", AgeUs: new(int64(tt.deniedAgo))}); have != tt.want {
			t.Errorf("%s: have %q, want %q", name, have, tt.want)
		}
	}
}
