package rules

import (
	"fmt"
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestALineageLeadsBackToTheFormerKey(t *testing.T) {
	const document = `{domain: shop, descriptors: [{key: plan, value: "a#b", descriptors: [{key: user, %s
		rate_limits: [{unit: month, requests_per_unit: 10, %s}]}]}]}`
	names := []string{
		`name: a`, `name: "50% #"`, `name: a, quota: {counter: calls}`, `name: a, quota: {counter: "per/user"}`,
	}
	entries := []Entry{{Key: "plan", Value: "a#b"}, {Key: "user", Value: "ann|x"}}
	for _, descriptor := range []string{"", "hash_value: true,", `value: "a*",`, `value: "a*", hash_value: true,`} {
		parse := func(name string) (*Set, quota.Key) {
			set, err := Parse([]quota.Source{{Name: "shop.yaml", Text: fmt.Sprintf(document, descriptor, name)}})
			if err != nil {
				t.Fatal(err)
			}
			return set, quota.Key(set.Match("shop", entries).AppendBudgetKey(nil, "shop", entries, 0))
		}
		for i, name := range names {
			oldSet, former := parse(name)
			newSet, current := parse(names[(i+1)%len(names)])
			lineage := newSet.Lineages(MovesOf(oldSet, newSet), nil)[newSet.Budgets()[0].Limit.Class()]
			if have := lineage.Keys(current); !slices.Equal(have, []quota.Key{former}) {
				t.Errorf("%s was %q, want %s", current, have, former)
			}
		}
	}
}
