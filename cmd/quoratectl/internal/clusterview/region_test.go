package clusterview

import (
	"testing"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestARegionShowsTheVersionOfItsRules(t *testing.T) {
	for _, tt := range []struct {
		latest        *uint64
		config, rules uint64 // of the region
		want          string
	}{
		{new(uint64(3)), 9, 3, "version 3"},
		{new(uint64(3)), 8, 3, "version 3 (other changes pending)"},
		{new(uint64(3)), 7, 2, "version 2 (version 3 pending)"},
		{new(uint64(3)), 0, 0, "none (version 3 pending)"},
		{new(uint64(0)), 9, 0, "none"},
	} {
		r := &quoratev1.Region{ConfigConfirmed: tt.config, RulesVersion: tt.rules}
		if have := rulesOf(r, &quoratev1.ListRegionsResponse{ConfigVersion: 9, RulesVersion: tt.latest}); have != tt.want {
			t.Errorf("%v: have %q, want %q", r, have, tt.want)
		}
	}
}
