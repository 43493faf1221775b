package company

import "testing"

func TestALostEditExcusesNoTokenUnderANameThatTheClusterKnows(t *testing.T) {
	c := &Company{
		rules:  ruleSet{name: "later"},
		logged: []ruleSet{{name: "earlier"}, {name: "restored"}, {name: "later"}},
		lost:   []ruleSet{{name: "restored", hour: 5}, {name: "lost"}},
	}
	for _, name := range []string{"earlier", "restored", "later", "lost"} {
		cause := c.strandedBy(&customer{name: "ann"}, ruleSet{name: name}.account("ann"))
		if isExcused := cause != nil; isExcused != (name == "lost") {
			t.Errorf("a charge under the name %q has the excuse %v", name, cause)
		}
	}
}
