package coordinator

import (
	"errors"
	"fmt"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// A cluster without rules admits everything. That is right if operators apply the rules and have not done so yet. It is
// wrong if the rules should be there, and have a mistake or do not come. Then the nodes are not ready, and the leader
// gives agents no session, so that they get no configuration and are not ready either.

// errRulesDue means that nothing is known to be wrong with the first rules.
var errRulesDue = errors.New("no rules are in effect yet")

// missingRules returns an error while the cluster should have rules and has none, not even old ones. A source may say that
// there are none.
func (n *Node) missingRules() error {
	if n.rules == nil && n.cfg.WhyNoRules == nil {
		return nil
	}
	var stored bool
	n.fsm.View(func(l *ledger.Ledger) { stored = l.Current().RulesVersion > 0 })
	if stored {
		return nil
	}
	if why := n.whyNoRules(); why != nil {
		return fmt.Errorf("no rules are in effect: %w", why)
	}
	switch {
	case n.rules == nil:
		return errRulesDue
	case n.rules.matched.Load():
		return nil
	}
	return fmt.Errorf("%w: the leader is waiting for rules from %s", errRulesDue, n.rules.source)
}

// whyNoRules returns the present problem of whatever gives the cluster its rules, nil if none is known.
func (n *Node) whyNoRules() error {
	if n.rules == nil {
		return n.cfg.WhyNoRules()
	}
	if p := n.rules.problem.Load(); p != nil {
		return errors.New(*p)
	}
	return nil
}

// rulesProblem says why the rules that the cluster should have are not in force. It is empty if they are.
func (n *Node) rulesProblem() string {
	if why := n.missingRules(); why != nil {
		return why.Error()
	}
	if n.rules == nil {
		return ""
	}
	if why := n.whyNoRules(); why != nil {
		return why.Error()
	}
	return n.rules.drift()
}

// refuseWithoutRules returns what an agent is told of an error of missingRules.
func refuseWithoutRules(why error) *quota.Refusal {
	if errors.Is(why, errRulesDue) {
		return &quota.Refusal{Code: quota.RefusedBusy, Message: why.Error()}
	}
	return &quota.Refusal{Code: quota.RefusedNoRules, Message: why.Error()}
}
