package ledger

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// otherEdit returns the nth edit of some kind among so many rules. None concerns the general rule's other tenants.
func otherEdit(kind string, rules, n int) Op {
	const tenant = "- {key: tenant, value: '%s', " +
		"descriptors: [{key: user, rate_limit: {unit: hour, requests_per_unit: %d}}]}\n"
	text := "domain: api\ndescriptors:\n" + fmt.Sprintf(tenant, "", 1000)
	for i := range rules - 2 {
		text += fmt.Sprintf(tenant, fmt.Sprint("steady", i), 2000)
	}
	switch {
	case kind == "custom-rate" && n > 0:
		k := quota.Key(fmt.Sprint("api|tenant=big|user=", n%10))
		rate := quota.KeyLimit{Key: k, Requests: int64(100 + n), Per: 3600 * quota.Second}
		return SetLimits{Set: []KeyLimit{{KeyLimit: rate, Until: NoEnd}}}
	case kind == "override":
		text += fmt.Sprintf(tenant, fmt.Sprint("t", n), 500)
	case kind == "wildcard":
		text += fmt.Sprintf(tenant, fmt.Sprint("*-trial", n%2), 500)
	default:
		text += fmt.Sprintf(tenant, "edited", 500+n%2*500)
	}
	return SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: text}}}
}

// After two hours with an edit every ten seconds, a rollout and a new key may cost 1.5 times what they do without the
// journal, at cluster version 11.
func BenchmarkAfterTwoHoursOfEdits(b *testing.B) {
	for _, kind := range []string{"number", "override", "wildcard", "custom-rate"} {
		for _, rules := range []int{2, 100} {
			for version := quota.TeamsVersion; version <= quota.NewestVersion; version++ {
				b.Run(fmt.Sprintf("edit=%s/rules=%d/version=%d", kind, rules, version), func(b *testing.B) {
					benchmarkAfterEdits(b, version, func(n int) Op { return otherEdit(kind, rules, n) })
				})
			}
		}
	}
}

func benchmarkAfterEdits(b *testing.B, version quota.ClusterVersion, edit func(n int) Op) {
	d := foundAt(b, version, edit(0).(SetRules).Sources)
	edits := 0
	rollOut := func() {
		edits++
		d.now += 10 * quota.Second
		d.must(edit(edits))
		d.adoptAll()
	}
	for range 720 {
		rollOut()
	}
	b.Run("key", func(b *testing.B) {
		for n := 0; b.Loop(); n++ {
			d.Opening(quota.Key(fmt.Sprint("api|tenant=zen|user=", n)))
		}
	})
	b.Run("rollout", func(b *testing.B) {
		for b.Loop() {
			rollOut()
		}
	})
}
