package ledger

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// The wildcard matches "any", the value that stands for the general rule's unseen keys if it can.
func TestARemovedWildcardLeavesThePoolsOfOtherKeysFull(t *testing.T) {
	const rule = "- {key: user, %s rate_limit: {unit: hour, requests_per_unit: %d, quota: {algorithm: %s}}}\n"
	for algorithm, key := range map[string]quota.Key{
		"token_bucket":       "api|user=bob",
		"fixed_window":       "api|user=bob##0+3600",
		"sliding_window_log": "api|user=bob##log+3600",
	} {
		for _, requests := range []int{10, 1000} {
			general := "domain: api\ndescriptors:\n" + fmt.Sprintf(rule, "", 100, algorithm)
			both := general + fmt.Sprintf(rule, "value: 'a*',", requests, algorithm)
			d := foundAt(t, quota.NewestVersion, []quota.Source{{Name: "api.yaml", Text: both}})
			want := d.Draft(key).Level()
			for _, text := range []string{general, both, general} {
				d.must(SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: text}}})
				for _, r := range d.Regions() {
					d.adopt(r.Name)
					if have := d.Draft(key).Level(); have != want {
						t.Fatalf("%s beside %d an hour: the pool has %v, want %v", algorithm, requests, have, want)
					}
				}
			}
		}
	}
}
