package regional

import (
	"strings"
	"testing"
)

func TestUnmatchedDescriptorsAreCountedAndExplained(t *testing.T) {
	for strict, reason := range map[string]string{"false": "no_rule", "true": "unmatched"} {
		const rule = "{key: user, rate_limit: {unlimited: true}}"
		a, _, _ := telling(t, "{domain: shop, strict: "+strict+", descriptors: ["+rule+"]}", 0)
		for _, key := range []string{"usr", "user", "User"} {
			decideFor(t, a, Entry{Key: key, Value: "ann"})
		}
		page := adminPage(a, "localhost", "/metrics").Body.String()
		if !strings.Contains(page, `quorate_unmatched_descriptors_total{domain="shop"} 2`) {
			t.Errorf("strict: %s: the metrics are\n%s", strict, page)
		}
		page = adminPage(a, "localhost", "/v1/explain?domain=shop&usr=ann").Body.String()
		if !strings.Contains(page, `"`+reason+`"`) {
			t.Errorf("strict: %s: the explanation is %s", strict, page)
		}
	}
}
