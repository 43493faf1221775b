package doctor

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/cmd/quoratectl/internal/health"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const (
	perMinute = "unit: minute, requests_per_unit: 600"
	logins    = "unit: hour, requests_per_unit: 5, quota: {algorithm: fixed_window"
	monthly   = "unit: month, requests_per_unit: 100000"
)

// threeRegions returns the facts for three connected regions, with one rule per limit.
func threeRegions(limits ...string) Facts {
	text := "domain: shop\ndescriptors:\n"
	for i, l := range limits {
		text += fmt.Sprintf("- {key: k%d, rate_limit: {%s}}\n", i, l)
	}
	f := Facts{Regions: &quoratev1.ListRegionsResponse{}, Rules: &quoratev1.GetRulesResponse{
		Sources: []*quoratev1.Source{{Name: "shop.yaml", Text: text}}, ClusterVersion: uint32(quota.NewestVersion),
	}}
	for _, name := range []string{"ap", "eu", "us"} {
		r := &quoratev1.Region{Name: name, Weight: 1, Session: 1, Agents: []string{name + "-1"}}
		f.Regions.Regions = append(f.Regions.Regions, r)
	}
	return f
}

// wantCheck fails unless the named check contains want. If want is empty, the check must be absent.
func wantCheck(t *testing.T, f Facts, name, want string) {
	t.Helper()
	have := ""
	for _, c := range Examine(f).Checks {
		if c.Check == name {
			have = fmt.Sprint(c)
		}
	}
	if (have == "") != (want == "") || !strings.Contains(have, want) {
		t.Errorf("%s: have %q, want %q", name, have, want)
	}
}

func TestDoctorSaysWhatAFailoverWouldCost(t *testing.T) {
	for _, tt := range []struct{ limit, choice, zero string }{
		{perMinute, "keeps up to 420 if a region is lost, and 180 per region without coordinators: " +
			"add `quota: {enforcement: local_first}`", ""},
		{perMinute + ", quota: {weights: {us: 8}}", "up to 168 if a region is lost, and 54 to 432 per region", ""},
		{perMinute + ", quota: {enforcement: strict}", "", ""},
		{perMinute + ", quota: {enforcement: local_first}", "", ""},
		{logins + "}", "{algorithm: token_bucket, enforcement: local_first}", "in ap, eu, us"},
		{logins + ", enforcement: strict}", "", "in ap, eu, us"},
		{logins + ", on_disconnect: allow}", "fails open", ""},
		{monthly + ", quota: {algorithm: fixed_window}", "3333 per region without coordinators: add `quota: {enf", ""},
		{monthly, "{algorithm: fixed_window, enforcement: local_first}", ""},
		{monthly + ", quota: {enforcement: strict}", "", ""},
		{"unit: month, requests_per_unit: 10, quota: {algorithm: fixed_window}", "and 1 per region", ""},
		{"quota: {prepaid: true}", "30 % per region", ""},
		{"unit: month, quota: {meter: true}", "", ""},
		{"unit: second, requests_per_unit: 0", "", ""},
	} {
		t.Run(tt.limit, func(t *testing.T) {
			wantCheck(t, threeRegions(tt.limit), "enforcement", tt.choice)
			wantCheck(t, threeRegions(tt.limit), "zero shares", tt.zero)
		})
	}
}

func TestManyRulesTakeFewLines(t *testing.T) {
	var limits []string
	for range 200 {
		limits = append(limits, perMinute, logins+"}")
	}
	var out strings.Builder
	if err := Examine(threeRegions(limits...)).Draw(&out); err != nil {
		t.Fatal(err)
	}
	if text := out.String(); strings.Count(text, "\n") > 20 || !strings.Contains(text, "and 397 more") {
		t.Errorf("have\n%s", text)
	}
}

func TestDoctorSaysWhoSuffersFromALostRegion(t *testing.T) {
	for _, tt := range []struct {
		reason, limit string
		ap            *quoratev1.Region
		want          string
	}{
		{"it is lost", perMinute, &quoratev1.Region{Weight: 1}, "healthy regions (eu, us) are being denied"},
		{"it is silent", perMinute, &quoratev1.Region{Weight: 1, Session: 1, Silent: true}, "regions rm ap --force"},
		{"it was drained", perMinute, &quoratev1.Region{Draining: true}, ""},
		{"it was removed", perMinute, &quoratev1.Region{Removed: true}, ""},
		{"the leader is new", perMinute, &quoratev1.Region{Weight: 1, Session: 1, HeardUs: -1}, ""},
		{"no limit is strict", perMinute + ", quota: {enforcement: local_first}", &quoratev1.Region{Weight: 1}, ""},
	} {
		t.Run(tt.reason, func(t *testing.T) {
			f := threeRegions(tt.limit)
			tt.ap.Name = "ap"
			f.Regions.Regions[0] = tt.ap
			wantCheck(t, f, "denials", tt.want)
		})
	}
}

func TestDoctorAdvisesAStepDownForAPartialPartition(t *testing.T) {
	f := threeRegions(perMinute)
	f.Status = health.Status{Leader: "n1", Nodes: []health.Node{{Node: "n2", StuckRegions: []string{"ap"}}}}
	wantCheck(t, f, "network", "") // another agent of ap reaches the leader
	f.Regions.Regions[0].Session = 0
	wantCheck(t, f, "network", "partial partition: ap reaches n2, but not the leader n1")
	wantCheck(t, f, "network", "quoratectl cluster step-down")
	wantCheck(t, f, "denials", "")
}

func TestDoctorAdvisesRecoveryOnlyWithoutAQuorum(t *testing.T) {
	members := []health.Member{{Node: "n1", Voter: true}, {Node: "n2", Voter: true}, {Node: "n3", Voter: true}}
	up := func(name string) health.Node { return health.Node{Node: name, Reachable: true, Members: members} }
	for want, nodes := range map[string][]health.Node{
		"stop n3 and run this on it: quorate-coordinator recover --config FILE --lost n1,n2": {{}, {}, up("n3")},

		"docs/kubernetes.md":  {{}, {}, up("n3")},
		"A quorum is running": {{}, up("n2"), up("n3")},
		"--restore":           {{}, {}, {}},
		"":                    {{Node: "n1", Reachable: true, Role: "starting"}},
	} {
		wantCheck(t, Facts{Status: health.Status{Nodes: nodes}, RegionsError: errors.New("no leader")}, "denials", want)
	}
}
