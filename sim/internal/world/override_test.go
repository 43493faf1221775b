package world

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Admissions under an override are checked against the override, not against the rule.
func TestAnOverrideIsAuditedForItself(t *testing.T) {
	p := quiet(20, "burst: 40")
	var err error
	p.Keys[1].Override, err = rules.ParseOverride("3/hour")
	if err != nil {
		t.Fatal(err)
	}
	w := begun(t, p)
	w.rates.Admit(0, w.keys[1].key, 4*quota.Token)
	if broken(w) != "Bound" {
		t.Error("4 tokens of 3 an hour are within the Bound")
	}
}

func TestAPlanWhoseOverrideDoesNotCountIsRefused(t *testing.T) {
	p := quiet(20, "burst: 40")
	var err error
	p.Keys[1].Override, err = rules.ParseOverride("3/hour")
	if err != nil {
		t.Fatal(err)
	}
	p.Rules = []quota.Source{{Name: "api.yaml", Text: "allow_override: false\n" + p.Rules[0].Text}}
	if _, err := Run(p, 1, Options{}); err == nil || !strings.Contains(err.Error(), "override") {
		t.Errorf("have %v", err)
	}
}
