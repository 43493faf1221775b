//go:build promtool

package samples

import "fmt"

// trafficStory is the traffic of a domain before and after something has changed.
type trafficStory struct {
	name string
	// alert is the only one about limits that must fire 15 minutes after the change, or empty.
	alert string
	// rates has the requests per second before and after the change, by series.
	rates map[string][2]int
}

const (
	userAdmitted = `quorate_decisions_total{rule="shop/user",decision="ok",reason="standing_share"}`
	userDenied   = `quorate_decisions_total{rule="shop/user",decision="over",reason="global_exhausted"}`
	userShadowed = `quorate_decisions_total{rule="shop/user",decision="shadow",reason="global_exhausted"}`
	ipAdmitted   = `quorate_decisions_total{rule="shop/ip",decision="ok",reason="standing_share"}`
	ipDenied     = `quorate_decisions_total{rule="shop/ip",decision="over",reason="global_exhausted"}`
	blocked      = `quorate_decisions_total{rule="shop#block",decision="over",reason="blocked"}`
	unmatched    = `quorate_unmatched_descriptors_total{domain="shop"}`
	unmatchedPay = `quorate_unmatched_descriptors_total{domain="pay"}`
	allOK        = `quorate_requests_total{result="ok"}`

	deniesMost      = "QuorateRuleDeniesMost"
	stoppedMatching = "QuorateRuleStoppedMatching"
)

var trafficStories = []trafficStory{
	{"a typo in a limit", deniesMost, map[string][2]int{userAdmitted: {50, 5}, userDenied: {1, 46}, allOK: {900, 855}}},
	{"a limit of 0", deniesMost, map[string][2]int{userAdmitted: {50, 0}, userDenied: {0, 50}, allOK: {900, 850}}},
	{"a new rule that is too low", deniesMost, map[string][2]int{
		userAdmitted: {50, 5}, ipAdmitted: {0, 5}, ipDenied: {0, 45}, allOK: {50, 5},
	}},
	{"going live with a limit that is too low", deniesMost, map[string][2]int{
		userAdmitted: {5, 5}, userShadowed: {45, 0}, userDenied: {0, 45}, allOK: {900, 855},
	}},
	{"a typo in shadow mode", "", map[string][2]int{userAdmitted: {50, 5}, userShadowed: {0, 45}, allOK: {50, 50}}},
	{"an attack", "", map[string][2]int{userAdmitted: {50, 52}, userDenied: {1, 5000}, allOK: {50, 52}}},
	{"a new rule against an attack", "", map[string][2]int{userAdmitted: {50, 50}, ipDenied: {0, 900}, allOK: {50, 50}}},
	{"an attacker is blocked", "", map[string][2]int{userAdmitted: {900, 50}, blocked: {0, 850}, allOK: {900, 50}}},
	{"the night begins", "", map[string][2]int{userAdmitted: {50, 2}, userDenied: {2, 1}, unmatched: {30, 2}}},

	{"a misspelt key", stoppedMatching, map[string][2]int{userAdmitted: {50, 0}, unmatched: {0, 50}}},
	{"a misspelt key beside descriptors without a rule", stoppedMatching, map[string][2]int{
		userAdmitted: {50, 0}, unmatched: {800, 850},
	}},
	{"new descriptors without a rule", "", map[string][2]int{userAdmitted: {50, 50}, unmatched: {0, 800}}},
	{"another rule takes over", "", map[string][2]int{userAdmitted: {50, 0}, ipAdmitted: {0, 50}, unmatched: {800, 800}}},
	{"a job ends while another team starts", "", map[string][2]int{
		userAdmitted: {50, 0}, unmatched: {0, 0}, unmatchedPay: {0, 800},
	}},
}

// promtoolTest returns the story as an element of promtool's list of tests. The change comes after 75 minutes.
func (s trafficStory) promtoolTest() string {
	text := fmt.Sprintf("- name: %q\n  interval: 1m\n  input_series:\n", s.name)
	for series, rates := range s.rates {
		before, after := 60*rates[0], 60*rates[1]
		values := fmt.Sprintf("0+%dx74 %d+%dx30", before, 75*before, after)
		text += fmt.Sprintf("  - {series: '%s', values: '%s'}\n", series, values)
	}
	const firing = `count by (alertname) (ALERTS{alertstate="firing",alertname=~"QuorateRule(Denies|Stopped).*"})`
	text += fmt.Sprintf("  promql_expr_test:\n  - {expr: '%s', eval_time: 74m}\n", firing)
	text += fmt.Sprintf("  - expr: '%s'\n    eval_time: 90m\n", firing)
	if s.alert != "" {
		text += fmt.Sprintf("    exp_samples: [{labels: '{alertname=%q}', value: 1}]\n", s.alert)
	}
	return text
}
