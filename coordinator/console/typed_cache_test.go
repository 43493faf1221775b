package console

import (
	"testing"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestRulesAreParsedOncePerEdit(t *testing.T) {
	var cache ruleCache
	documents := func(second, scope string) *quoratev1.GetRulesResponse {
		return &quoratev1.GetRulesResponse{CallerDomain: scope, Sources: []*quoratev1.Source{
			{Name: "a.yaml", Text: "domain: shop"}, {Name: "b.yaml", Text: "domain: " + second},
		}}
	}
	first, err := cache.parse(documents("api", ""))
	if again, _ := cache.parse(documents("api", "")); err != nil || again != first {
		t.Fatalf("the same rules were parsed again, or have the error %v", err)
	}
	if edited, _ := cache.parse(documents("pay", "")); !edited.HasDomain("pay") {
		t.Error("an edit is missed")
	}
	if scoped, _ := cache.parse(documents("pay", "shop")); scoped.HasDomain("pay") {
		t.Error("a scoped caller gets another domain")
	}
}
