package telemetry

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

func TestUndeliveredDenialsKeepTheirBurstsAndCountWhatDoesNotFit(t *testing.T) {
	set, err := rules.Parse([]quota.Source{{Name: "api.yaml", Text: `{domain: api, descriptors: [
  {key: user, rate_limit: {unit: minute, requests_per_unit: 9}}]}`}})
	if err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		l := newLatestDenials(func() {}, func() *rules.Set { return set })
		deny := func(user string, pause time.Duration) {
			l.add("api", []rules.Entry{{Key: "user", Value: user}}, &enforce.Status{Rule: set.Rules()[0]})
			time.Sleep(pause)
		}
		want := func(reason, want string, wanted func(quota.Denial) bool) {
			t.Helper()
			all := slices.DeleteFunc(l.collect(time.Now()), func(d quota.Denial) bool { return !wanted(d) })
			slices.SortFunc(all, func(a, b quota.Denial) int { return cmp.Compare(a.Age, b.Age) })
			have := ""
			for _, d := range all {
				have += fmt.Sprintf("%d in %v, %v ago. ", d.Count, d.Span, d.Age)
			}
			if have != want {
				t.Errorf("%s: have %q, want %q", reason, have, want)
			}
		}
		everything := func(quota.Denial) bool { return true }

		deny("ann", 5*time.Second)
		deny("ann", 3*time.Minute)
		deny("ann", time.Second)
		want("in a partition", "1 in 0s, 1s ago. 2 in 5s, 3m1s ago. ", everything)
		deny("ann", 2*time.Second)
		deny("ann", 0)
		l.delivered()
		want("those after the message", "2 in 2s, 0s ago. ", everything)
		l.delivered()

		for i := range maxLatestOfRule + 7 {
			deny(fmt.Sprint(i), 0)
		}
		want("a flood", "7 in 0s, 0s ago. ", func(d quota.Denial) bool { return d.Key == "" && d.Rule == "api/user" })
		l.delivered()
		want("after it", "", everything)
	})
}
