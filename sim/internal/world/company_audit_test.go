package world

import "testing"

func TestARestoredAuditKnowsTheCounterThatWasNames(t *testing.T) {
	var a companyAudit
	a.begin(tariff{counter: "calls-8", was: "calls"})
	if owner := a.owners["firm|customer=meg##counter+calls"]; owner != "meg" {
		t.Errorf("charges to the former counter belong to %q, want meg", owner)
	}
}
