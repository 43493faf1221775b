package limitview

import (
	"fmt"
	"io"

	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// temporaryLimit is a time-limited override for one key, or a usage reset. Scripts depend on the JSON names.
type temporaryLimit struct {
	Domain     string  `json:"domain"`
	Descriptor string  `json:"descriptor"`
	LimitName  string  `json:"limit_name"`
	Reset      bool    `json:"reset"`
	Limit      string  `json:"limit"` // empty for a reset
	RuleLimit  string  `json:"rule_limit"`
	Until      *string `json:"until"` // null for a reset
	Time       string  `json:"time"`
	Who        string  `json:"who"`
	Proven     bool    `json:"proven"` // Who was authenticated by a certificate
	Reason     string  `json:"reason"`
	// NoEffect explains why the limit currently has no effect, or is empty.
	NoEffect string `json:"no_effect"`
	// MoreFrom is when a raised sliding window limit takes full effect, or null if it already has.
	MoreFrom *string `json:"more_from"`
	// OwnRate marks a customer's custom rate limit, which never expires. Only explain shows these.
	OwnRate bool `json:"own_rate,omitempty"`
}

func toTemporaryLimit(m *quoratev1.TemporaryLimit) temporaryLimit {
	return temporaryLimit{
		Domain: m.GetDomain(), Descriptor: m.GetDescriptor_(), LimitName: m.GetLimitName(),
		Reset: m.GetKeyLimit().GetResetNumber() > 0,
		Limit: m.GetLimit(), RuleLimit: m.GetRuleLimit(), Until: show.Until(m.GetUntilS()), Time: m.GetTime(),
		Who:    m.GetWho(),
		Proven: m.GetProven(), Reason: m.GetReason(), NoEffect: m.GetNoEffect(), MoreFrom: show.Until(m.GetMoreFromS()),
		OwnRate: m.GetOwnRate(),
	}
}

// summary describes what applies instead of the rule, and until when.
func (l temporaryLimit) summary() string {
	switch {
	case l.Reset:
		return "usage was reset"
	case l.Until == nil || l.NoEffect != "":
		return "no effect: " + l.NoEffect
	}
	return l.Limit + " until " + *l.Until
}

func (l temporaryLimit) who() string {
	if !l.Proven {
		return l.Who + "?"
	}
	return l.Who
}

// LimitChange is the result of changing a temporary limit.
type LimitChange struct {
	Limit         temporaryLimit   `json:"limit"`
	Removed       bool             `json:"removed"`
	ConfigVersion uint64           `json:"config_version"`
	Outstanding   show.Outstanding `json:"outstanding"`
	// ResetLimits names the limits that were reset.
	ResetLimits []string `json:"reset_limits,omitempty"`
}

func ToLimitChange(a *quoratev1.LimitChange, o show.Outstanding) LimitChange {
	return LimitChange{toTemporaryLimit(a.GetLimit()), false, a.GetConfigVersion(), o, a.GetResetLimits()}
}

func (result LimitChange) Draw(w io.Writer) error {
	l := result.Limit
	summary := l.summary()
	if result.Removed {
		summary = "the rule applies again"
	}
	if l.RuleLimit != "" && len(result.ResetLimits) < 2 {
		summary += " (the rule allows " + l.RuleLimit + ")"
	}
	_, err := fmt.Fprintf(w, "%s, %s: %s, %s\n", output.Line(l.Domain), output.Line(l.Descriptor), summary,
		result.Outstanding.Where())
	for _, name := range result.ResetLimits {
		fmt.Fprintln(w, "  reset:", output.Line(name))
	}
	if err == nil && l.MoreFrom != nil && !result.Removed {
		_, err = fmt.Fprintf(w, "The increase takes full effect by %s, one window after the change. `limits reset` "+
			"applies it now.\n", *l.MoreFrom)
	}
	return err
}

// LimitList is the output of `limits ls`.
type LimitList struct {
	Limits []temporaryLimit `json:"limits"`
	// Warnings names the limits that requests are unlikely to meet.
	Warnings []string `json:"warnings,omitempty"`
}

// ToLimitList converts the leader's list. set has the rules in effect, or is nil if they are unknown.
func ToLimitList(a *quoratev1.ListLimitsResponse, set *rules.Set) LimitList {
	result := LimitList{Limits: []temporaryLimit{}, Warnings: UnlikelyLimits(a.GetLimits(), set)}
	for _, l := range a.GetLimits() {
		result.Limits = append(result.Limits, toTemporaryLimit(l))
	}
	return result
}

func (result LimitList) Draw(w io.Writer) error {
	var rows [][]string
	for _, l := range result.Limits {
		rows = append(rows, []string{l.Domain, l.Descriptor, l.LimitName, l.summary(), l.RuleLimit, l.who(), l.Reason})
	}
	return output.Columns(w, []string{"DOMAIN", "KEY", "LIMIT", "NOW", "RULE", "WHO", "REASON"}, rows)
}
