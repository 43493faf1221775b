package rules

import (
	"runtime"
	"testing"
	"weak"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestAnOldSetDoesNotKeepANewerOneInMemory(t *testing.T) {
	parse := func() *Set {
		const text = "{domain: api, descriptors: [{key: user, rate_limit: {unit: second, requests_per_unit: 9}}]}"
		set, err := Parse([]quota.Source{{Name: "api.yaml", Text: text}})
		if err != nil {
			t.Fatal(err)
		}
		return set
	}
	old := parse()
	rule := parse().Rules()[0]
	if rule.GainsKeysSince(old) {
		t.Error("an unchanged rule gains keys")
	}
	newer := weak.Make(rule)
	runtime.GC()
	if newer.Value() != nil {
		t.Error("the newer set is still in memory")
	}
	runtime.KeepAlive(old)
}
