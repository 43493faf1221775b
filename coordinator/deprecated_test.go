package coordinator

import (
	"crypto/tls"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/rulefiles"
)

func TestRulesDirIsTheSourceOfRules(t *testing.T) {
	if have := (Config{RulesDir: "rules", RulesPoll: 7}).withDefaults().Rules; have != (rulefiles.Dir{Path: "rules", Poll: 7}) {
		t.Errorf("have %#v", have)
	}
}

func TestMistakesInDeprecatedFields(t *testing.T) {
	for want, c := range map[string]Config{
		"remove RulesDir":    {RulesDir: "a", Rules: rulefiles.Dir{Path: "b"}},
		"rules-poll: ":       {RulesPoll: -1},
		"raft-tls: ":         {RaftServerTLS: new(tls.Config)},
		"set only ServerTLS": {ServerTLS: new(tls.Config), GRPCTLS: new(tls.Config)},
	} {
		if err := c.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("have %v, want it to say %q", err, want)
		}
	}
}
