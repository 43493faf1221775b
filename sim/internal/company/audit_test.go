package company

import "testing"

func TestARestoredAuditKnowsTheCounterThatWasNames(t *testing.T) {
	var a audit
	a.begin(ruleSet{counter: "calls-8", was: "calls"})
	if owner := a.owners["firm|customer=meg##counter+calls"]; owner != "meg" {
		t.Errorf("charges to the former counter belong to %q, want meg", owner)
	}
}
