package limitview

import (
	"fmt"
	"io"
	"strings"

	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// RuleReset is the output of `limits reset --rule`. Scripts depend on the JSON names.
type RuleReset struct {
	Rule          string           `json:"rule"`
	ResetLimits   []string         `json:"reset_limits"`
	KeptBudgets   []string         `json:"kept_budgets"`
	ConfigVersion uint64           `json:"config_version"`
	Outstanding   show.Outstanding `json:"outstanding"`
}

func ToRuleReset(rule string, a *quoratev1.ResetRuleResponse, o show.Outstanding) RuleReset {
	return RuleReset{rule, a.GetResetLimits(), append([]string{}, a.GetKeptBudgets()...), a.GetConfigVersion(), o}
}

func (r RuleReset) Draw(w io.Writer) error {
	text := fmt.Sprintf("%s: all keys were reset (%s), %s",
		r.Rule, strings.Join(r.ResetLimits, ", "), r.Outstanding.Where())
	_, err := fmt.Fprintln(w, output.Line(text))
	if err == nil && len(r.KeptBudgets) > 0 {
		_, err = fmt.Fprintf(w, "Budgets keep their usage (%s).\n", output.Line(strings.Join(r.KeptBudgets, ", ")))
	}
	return err
}
