package budget

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

func TestRegionsHearOfAnAmendmentWhoseProposalHasTimedOut(t *testing.T) {
	const never = -1
	for reason, tc := range map[string]struct {
		appliedAfter quota.Micros
		want         quota.Tokens
	}{
		"it was applied already":   {0, tokens(77)},
		"it is applied much later": {20 * quota.Second, tokens(77)},
		"it is lost":               {never, tokens(3)},
	} {
		t.Run(reason, func(t *testing.T) {
			w := newWorldAt(t, quota.NewestVersion, 1, limit(1000, "month", "algorithm: fixed_window"), "eu", "us")
			w.pass(quota.Second)
			k := w.check(0, user("ann")).Key
			if err := w.amend(Change{Key: k, Limit: new(tokens(3))}); err != nil {
				t.Fatal(err)
			}
			w.pass(2 * resendMargin)

			m := &Amendment{At: began + w.now, Who: "billing", Changes: []Change{{Key: k, Limit: new(tokens(77))}}}
			post := w.planner.Amend(w.now-w.term, began+w.now, w.books, m)
			if tc.appliedAfter != never {
				w.pass(tc.appliedAfter)
				w.post(post)
			}
			w.pass(2 * quota.Second)
			for _, s := range w.sites {
				verdicts, _ := s.lines.Judge(w.now, []usage.Check{{Key: k}})
				if have := verdicts[0].Terms.Limit; have != tc.want {
					t.Errorf("%s has the limit %v, want %v", s.name, have, tc.want)
				}
			}
		})
	}
}
