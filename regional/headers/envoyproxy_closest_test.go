package headers

import (
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// These cases are those that envoyproxy/ratelimit does not have. TestAMigrationKeepsTheHeadersOfUnitsAndRequests
// compares the others with its answers.
func TestHeadersOfTheClosestLimit(t *testing.T) {
	plan, other := &rules.Rule{ID: "plan"}, &rules.Rule{ID: "other"}
	second := enforce.Status{Rule: plan, Limit: limit("", 10, time.Second), Remaining: 9, Reset: time.Second}
	day := enforce.Status{Rule: plan, Limit: limit("", 500, 24*time.Hour), Remaining: 4, Reset: time.Hour}
	unknown := enforce.Status{Rule: other, Limit: limit("", 7, time.Second), Partial: true}
	odd := enforce.Status{Rule: other, Limit: limit("", 3, 5*time.Minute), Remaining: 2, Reset: time.Minute}
	for _, tc := range []struct {
		reason           string
		statuses, limits []enforce.Status
		perUnit, request string
	}{
		{"no limit", []enforce.Status{{Reason: enforce.Unlimited}}, nil, "[]", "[]"},
		{
			"each limit of a rule has its unit", []enforce.Status{day}, []enforce.Status{second, day},
			"[{RateLimit-Limit-Seconds 10} {RateLimit-Remaining-Seconds 9} " +
				"{RateLimit-Limit-Days 500} {RateLimit-Remaining-Days 4}]",
			"[{limit 500} {left 4} {reset 3600}]",
		},
		{"an unknown remainder is left out", []enforce.Status{unknown}, nil, "[{RateLimit-Limit-Seconds 7}]", "[{limit 7}]"},
		{
			"a known remainder comes first", []enforce.Status{unknown, second}, nil,
			"[{RateLimit-Limit-Seconds 10} {RateLimit-Remaining-Seconds 9}]", "[{limit 10} {left 9} {reset 1}]",
		},
		{"five minutes are no unit", []enforce.Status{odd}, nil, "[]", "[{limit 3} {left 2} {reset 60}]"},
	} {
		d := enforce.Decision{Statuses: tc.statuses, Limits: tc.limits}
		if have := fmt.Sprint(Render(d, Style{PerUnit: true}, now)); have != tc.perUnit {
			t.Errorf("%s: have %s, want %s", tc.reason, have, tc.perUnit)
		}
		if have := fmt.Sprint(ForRequest(&d, Names{"limit", "left", "reset"})); have != tc.request {
			t.Errorf("%s: have %s, want %s", tc.reason, have, tc.request)
		}
	}
}

func TestADeniedCheckShowsItsRemainder(t *testing.T) {
	rule := &rules.Rule{ID: "r"}
	d := enforce.Decision{Over: true, CheckOnly: true, Statuses: []enforce.Status{
		{Rule: rule, Limit: limit("", 10, time.Hour), Remaining: 1},
		{Rule: rule, Limit: limit("", 100, time.Hour), Remaining: 40, Over: true, Retry: time.Minute},
	}}
	const three = "{RateLimit-Limit 100} {RateLimit-Remaining 40} {RateLimit-Reset 60}]"
	const want = "[{RateLimit-Limit-Hours 100} {RateLimit-Remaining-Hours 40} " + three
	if have := fmt.Sprint(Render(d, Style{PerUnit: true, Envoyproxy: true}, now)); have != want {
		t.Errorf("have %s, want %s", have, want)
	}
	if have := fmt.Sprint(ForRequest(&d, EnvoyproxyNames())); have != "["+three {
		t.Errorf("the backend has %s", have)
	}
}
