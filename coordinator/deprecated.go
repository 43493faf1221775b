package coordinator

import (
	"github.com/quorate/quorate/coordinator/raftnode"
	"github.com/quorate/quorate/coordinator/rulefiles"
)

// validateDeprecated refuses a deprecated field of Config beside the one that replaces it.
func (c Config) validateDeprecated(bad func(string, ...any)) {
	if c.RulesDir != "" && c.Rules != nil {
		bad("rules: Rules and RulesDir cannot both be set; remove RulesDir")
	}
	if c.RulesPoll < 0 {
		bad("rules-poll: %s is negative", c.RulesPoll)
	}
	if (c.RaftServerTLS == nil) != (c.RaftClientTLS == nil) {
		bad("raft-tls: a server and a client configuration are both needed")
	}
	if c.ServerTLS != nil && (c.RaftServerTLS != nil || c.GRPCTLS != nil) {
		bad("tls: ServerTLS cannot be combined with RaftServerTLS or GRPCTLS; set only ServerTLS")
	}
}

// ruleSource returns Rules, or the directory RulesDir.
func (c Config) ruleSource() RuleSource {
	if c.RulesDir != "" {
		return rulefiles.Dir{Path: c.RulesDir, Poll: c.RulesPoll}
	}
	return c.Rules
}

// withAnonymousTLS returns raft with RaftServerTLS and RaftClientTLS, if they are set.
func (c Config) withAnonymousTLS(raft raftnode.Config) raftnode.Config {
	if c.RaftServerTLS != nil {
		raft.ServerTLS, raft.ClientTLS, raft.AnonymousTLS = c.RaftServerTLS, c.RaftClientTLS, true
	}
	return raft
}
