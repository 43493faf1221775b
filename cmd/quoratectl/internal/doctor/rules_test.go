package doctor

import (
	"testing"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestDoctorNamesTheVersionOfTheRules(t *testing.T) {
	for _, tt := range []struct {
		reason        string
		latest        *uint64 // as the leader reports it
		config, rules uint64  // of the only region
		want          string
	}{
		{"it is current", new(uint64(3)), 9, 3, "true version 3 in all regions"},
		{"it has old rules", new(uint64(3)), 7, 2, "false us has old rules (version 2 instead of 3)"},
		{"it has old weights", new(uint64(3)), 8, 3, "false us has rules version 3, but not the latest change"},
		{"it lacks the first rules", new(uint64(1)), 7, 0, "false us has no rules yet"},
		{"there are none", new(uint64(0)), 9, 0, "true none yet"},
	} {
		t.Run(tt.reason, func(t *testing.T) {
			us := &quoratev1.Region{
				Name: "us", Session: 1, Agents: []string{"us-1"}, ConfigConfirmed: tt.config, RulesVersion: tt.rules,
			}
			regions := &quoratev1.ListRegionsResponse{
				ConfigVersion: 9, RulesVersion: tt.latest, Regions: []*quoratev1.Region{us},
			}
			wantCheck(t, Facts{Regions: regions}, "rules", tt.want)
		})
	}
}
