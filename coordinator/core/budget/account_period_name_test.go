package budget

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestAPeriodKeepsTheNameOfItsRulesOnlyLimit(t *testing.T) {
	const sms = "{domain: shop, descriptors: [{key: user, rate_limit: " +
		"{name: sms, unit: day, requests_per_unit: 10, quota: {algorithm: fixed_window}}}]}"
	for reason, tc := range map[string]struct {
		cluster     quota.ClusterVersion
		edit, named string
	}{
		"the rule stays":               {quota.NewestVersion, sms, "sms"},
		"the rule is removed":          {quota.NewestVersion, "{domain: shop}", "sms"},
		"an old log keeps its meaning": {quota.DefaultsVersion, sms, ""},
	} {
		w := newWorldAt(t, tc.cluster, 1, sms, "eu")
		w.pass(quota.Second)
		w.chargeNow(annsKey, tokens(5))
		w.editAll(tc.edit)
		w.now += day
		w.post(Command{Now: began + w.now})
		if closed := w.books.Usage(annsKey).Customer.Closed; len(closed) != 1 || closed[0].LimitName != tc.named {
			t.Errorf("%s: have %+v, want the name %q", reason, closed, tc.named)
		}
	}
}
