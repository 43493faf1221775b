package headers

import (
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

func TestAShadowRateLimitNeverReplacesAnEnforcedLimit(t *testing.T) {
	status := func(rule rules.Rule, per time.Duration, remaining uint32) enforce.Status {
		limit := &rules.Limit{RequestsPerUnit: remaining + 1}
		limit.Rate.Per = quota.MicrosOf(per)
		return enforce.Status{Rule: &rule, Limit: limit, Remaining: remaining, Reset: per}
	}
	enforced := status(rules.Rule{ID: "api/user"}, time.Hour, 999)
	denied := enforced
	denied.Over = true
	trial := status(rules.Rule{ID: "api/trial", Shadow: true}, time.Hour, 0)
	exceeded := trial
	exceeded.Shadowed = true
	style := Full()
	style.Envoyproxy = true
	for _, limit := range []enforce.Status{enforced, denied} {
		render := func(all ...enforce.Status) []Header {
			return Render(enforce.Decision{Over: limit.Over, Statuses: all}, style, time.Time{})
		}
		for _, shadow := range []enforce.Status{trial, exceeded} {
			if have, want := render(shadow, limit, shadow), render(limit); !slices.Equal(have, want) {
				t.Errorf("have %v, want %v", have, want)
			}
		}
	}

	soft := status(rules.Rule{ID: "api/plan", Shadow: true}, 24*time.Hour, 5)
	for reason, all := range map[string][]enforce.Status{
		"a shadow budget": {soft, enforced}, "a shadow rate limit alone": {trial},
	} {
		if have := Binding(enforce.Decision{Statuses: all}); have != &all[0] {
			t.Errorf("%s does not bind: have %+v", reason, have)
		}
	}
}
