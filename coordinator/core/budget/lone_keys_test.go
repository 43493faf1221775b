package budget

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// One edit raises the rule from 3 to 600, and gives ann a rule of 5. A region gets the new default before the new
// rules.
func TestANewDefaultIsNotForAKeyThatHasGotItsOwnRule(t *testing.T) {
	const own = ", {key: user, value: ann, rate_limit: {unit: month, requests_per_unit: 5}}]}"
	for _, tt := range []struct {
		reason  string
		version quota.ClusterVersion
		tamper  func(*Command)
	}{
		{"the planner names her", quota.ScaleVersion, nil},
		{"the books need no planner for it", quota.NewestVersion, func(p *Command) {
			for i := range p.Bookings {
				p.Bookings[i].Wishes.Exceptions = nil
			}
		}},
	} {
		w := newWorldAt(t, tt.version, 1, limit(3, "month", "algorithm: token_bucket"), "ap", "eu", "us")
		w.pass(quota.Second)
		annByOldRules := w.check(6, user("ann"))
		w.tamper = tt.tamper
		w.cfg.Older = []*rules.Set{w.cfg.Rules}
		w.edit(strings.TrimSuffix(limit(600, "month", "algorithm: token_bucket"), "]}") + own)
		w.pass(2 * quota.Second)
		if w.site("eu").take(annByOldRules).Fits {
			t.Errorf("%s: ann gets 6, and has never had more than 5", tt.reason)
		}
		if !w.site("eu").take(w.check(6, user("meg"))).Fits {
			t.Errorf("%s: meg does not get the new default", tt.reason)
		}
	}
}
