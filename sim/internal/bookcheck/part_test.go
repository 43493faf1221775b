package bookcheck

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

func TestAnAgentIsHeldToTheTableThatItHasReadLast(t *testing.T) {
	high := []usage.Allowance{{Name: "plan", Tokens: quota.Whole(30)}}
	for name, lowered := range map[string]usage.Table{
		"a lower default":           {Defaults: []usage.Allowance{{Name: "plan", Tokens: quota.Whole(4)}}},
		"a lower per-key allowance": {Defaults: high, Exceptions: []usage.Allowance{{Name: ann, Tokens: quota.Whole(4)}}},
	} {
		broken := 0
		p := NewPart(func(string, string, ...any) { broken++ })
		for _, table := range []usage.Table{{Defaults: high}, lowered} {
			resp := usage.Response{Tables: []usage.Answer{{Shard: usage.ShardOf(ann), Table: table}}}
			p.Heard(1, &resp, true)
			p.Replaced(resp.Tables)
		}
		for range 3 {
			a := askOfAnn(quota.Token)
			a.Class = "plan"
			p.Took(2, a, a.Cost, Division{Agents: 2, Standing: quota.MaxTokens})
		}
		if broken != 1 {
			t.Errorf("%s: %d admissions break Part, want only the one beyond half of 4", name, broken)
		}
	}
}
