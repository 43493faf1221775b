package doctor

import (
	"strings"
	"testing"
)

func TestOnlyAMixedRegionGetsAWarningOfShadowMode(t *testing.T) {
	for _, tt := range []struct {
		reason string
		ap, eu []string // in shadow mode
		found  string
		warns  bool
	}{
		{"a whole region", []string{"ap-1"}, nil, "ap denies nothing", false},
		{"all agents", nil, []string{"eu-1", "eu-2"}, "all its agents are in shadow mode (eu-1, eu-2)", false},
		{"a forgotten agent", nil, []string{"eu-2"}, "some of its agents are in shadow mode (eu-2)", true},
		{"both kinds of region", []string{"ap-1"}, []string{"eu-1"}, "(ap-1); eu admits", true},
	} {
		f := threeRegions(perMinute)
		regions := f.Regions.GetRegions()
		regions[1].Agents = []string{"eu-1", "eu-2"}
		wantCheck(t, f, "shadow mode", "")
		regions[0].ShadowAgents = tt.ap
		regions[1].ShadowAgents = tt.eu
		have := checkShadowMode(regions)[0]
		if !have.OK || !strings.Contains(have.Found, tt.found) || (have.Advice != "") != tt.warns {
			t.Errorf("%s: have %+v, want %q, with a warning: %t", tt.reason, have, tt.found, tt.warns)
		}
	}
}
