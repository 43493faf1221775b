package traffic

import (
	"fmt"
	"testing"
)

func TestEveryValidFileIsReplayedInTwoRegions(t *testing.T) {
	dir := write(t, map[string]string{
		"us.csv": lines("ann", 0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19),
		"eu.csv": lines("bob", 30),
	})
	const five = "unit: month, requests_per_unit: 5"
	for _, tt := range []struct{ reason, rules, denied string }{
		{"a meter", `- key: user
  rate_limits: [{name: plan, ` + five + `}, {name: billed, unit: month, quota: {meter: true}}]`, "[15 10 15]"},
		{"a meter that merges the quota of a budget", `- key: user
  rate_limits:
  - {name: plan, ` + five + `, quota: &window {algorithm: fixed_window}}
  - {name: billed, unit: month, quota: {<<: *window, meter: true}}`, "[15 10 15]"},
		{"aliases", `- key: other
  rate_limit: &limit {unit: hour, requests_per_unit: &n 5, quota: &q {enforcement: local_first}}
- {key: third, rate_limit: {unit: hour, requests_per_unit: *n, quota: *q}}
- {key: user, rate_limit: *limit}`, "[15 10 15]"},
		{"shadow mode by a merge key", `- &trial {key: other, shadow_mode: true, rate_limit: {` + five + `}}
- {<<: *trial, key: user}`, "[15 10 15]"},
		{"empty keys", "- key: other\n  rate_limit:\n- {key: user, rate_limit: {" + five + ", unlimited: false}}",
			"[15 10 15]"},
		{"weights of other regions", `- key: user
  rate_limit: {unit: hour, requests_per_unit: 5, quota: {weights: {ap: 1, us: 1}}}`, "[15 10 15]"},
		{"prepaid", `- {key: user, rate_limit: {quota: {prepaid: true}}}`, "[21 21 21]"},
		{"the largest numbers", `- key: user
  rate_limit: {unit: second, requests_per_unit: 4000000000, quota: {burst: 4000000000, max_debt: 4000000000}}`,
			"[0 0 0]"},
	} {
		r, err := Play(t.Context(), Options{
			Rules: document(tt.rules), Inputs: []Input{{"us", dir + "/us.csv"}, {"eu", dir + "/eu.csv"}},
		})
		if err != nil {
			t.Errorf("%s: %v", tt.reason, err)
			continue
		}
		var denied []int
		for _, way := range r.Compared {
			denied = append(denied, way.Denied)
		}
		if fmt.Sprint(denied) != tt.denied {
			t.Errorf("%s: have %v denied, want %s; %q", tt.reason, denied, tt.denied, r.Warnings)
		}
	}
}

func TestAnAlternativeThatIsUsedUpDeniesNobody(t *testing.T) {
	dir := write(t, map[string]string{"us.csv": lines("ann", 0, 1, 2)})
	r, err := Play(t.Context(), Options{Inputs: []Input{{"us", dir + "/us.csv"}}, Rules: document(`
- {key: user, quota_mode: true, rate_limit: {unit: hour, requests_per_unit: 1}}
- {key: method, quota_mode: true, rate_limit: {unit: hour, requests_per_unit: 9}}`)})
	must(t, err)
	if r.Denied+len(r.Rules)+len(r.Keys) > 0 {
		t.Errorf("have %d denied, by %v, of %v", r.Denied, r.Rules, r.Keys)
	}
}
