package agentapi

import (
	"slices"
	"testing"
)

func TestAScopedCallerSeesOnlyItsOwnUndeclaredCosts(t *testing.T) {
	first, second := &stream{}, &stream{}
	s := &Streams{byAgent: map[AgentID]*stream{
		{Region: "eu", Agent: "eu-1"}: first, {Region: "eu", Agent: "eu-2"}: second,
	}}
	s.setUndeclaredCosts(first, []string{"shop/user", "api/team"})
	s.setUndeclaredCosts(second, []string{"api/team"})
	for scope, want := range map[string][]string{"": {"api/team", "shop/user"}, "shop": {"shop/user"}} {
		if have := s.UndeclaredCosts(scope)["eu"]; !slices.Equal(have, want) {
			t.Errorf("scope %q: have %q, want %q", scope, have, want)
		}
	}
}
