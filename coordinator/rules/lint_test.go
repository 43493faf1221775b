package rules_test

import (
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/lint"
)

func init() { rules.LintDoubts = lint.Doubts }
