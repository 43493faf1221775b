package console

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestIsThisDeniedGoesByWhatIsLeft(t *testing.T) {
	const never = 100
	for _, tt := range []struct {
		name, enforcement string
		left              quota.Tokens
		used              float64
		deniedAgo         int // seconds
		want              string
	}{
		{"a locked login that does not try", "", quota.Token / 5, 0.9, never, "Yes: its limit is exhausted."},
		{"a locked login that has tried", "", quota.Token / 5, 0.9, 40, "Yes: its limit is exhausted."},
		{"refilled since its denials", "", 3 * quota.Token, 1, 40, "No, not any more. All regions together have 3 left."},
		{"a fast limit, between two requests", "", 3 * quota.Token, 1, 0, "Yes: its limit is exhausted."},
		{"the same under local_first", "local_first", 3 * quota.Token, 1, 0, "Yes, in eu, a moment ago"},
		{"refilled under local_first", "local_first", 3 * quota.Token, 1, 40, "Not now. It has 3 in eu."},
	} {
		l := &quoratev1.ExplainedLimit{
			Enforcement: tt.enforcement, LeftMicrotokens: new(int64(tt.left)),
			Demand: []*quoratev1.RegionDemand{{Region: "eu", LevelMicrotokens: int64(tt.left)}},
		}
		k := &quoratev1.KeyActivity{Unit: "hour", RequestsPerUnit: 5, Used: tt.used}
		eu := &quoratev1.ChartRegion{Region: "eu", Admitted: make([]float32, 60), Denied: make([]float32, 60)}
		if tt.deniedAgo != never {
			k.Denied = 1
			eu.Denied[59-tt.deniedAgo] = 1
		}
		a := &quoratev1.ActivityResponse{Chart: &quoratev1.Chart{Key: k, Regions: []*quoratev1.ChartRegion{eu}}}
		if have := strings.Join(explain(l, a, 0).Says, " "); !strings.HasPrefix(have, tt.want) {
			t.Errorf("%s: have %q, want %q", tt.name, have, tt.want)
		}
	}
}

func TestTheLimitThatIsUsedUpDecides(t *testing.T) {
	minute := &quoratev1.ExplainedLimit{
		LeftMicrotokens: new(int64(quota.Token)), Demand: []*quoratev1.RegionDemand{{DeniedPerS: 1}},
	}
	hour := &quoratev1.ExplainedLimit{LeftMicrotokens: new(int64(0))}
	if have := decisive([]*quoratev1.ExplainedLimit{minute, hour}); have != hour {
		t.Errorf("have %v", have)
	}
}
