package rulesview

import (
	"fmt"
	"io"
	"slices"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/lint"
)

type problem struct {
	File    string `json:"file"`
	Line    int    `json:"line"`
	Column  int    `json:"column"`
	Key     string `json:"key"`
	Message string `json:"message"`
}

func toProblems(all rules.Problems) []problem {
	out := make([]problem, len(all))
	for i, p := range all {
		out[i] = problem{p.File, p.Line, p.Col, p.Key, p.Message}
	}
	return out
}

// Validation is the output of `rules validate`.
type Validation struct {
	Valid    bool      `json:"valid"`
	Rules    int       `json:"rules"`
	Problems []problem `json:"problems"`
	Warnings []problem `json:"warnings"`
	found    rules.Problems
}

func ToValidation(set *rules.Set, found, skipped rules.Problems) Validation {
	result := Validation{Valid: len(found) == 0, Problems: toProblems(found), found: found}
	result.Warnings = toProblems(skipped)
	if result.Valid {
		result.Warnings = toProblems(slices.Concat(skipped, lint.Doubts(set)))
		result.Rules = len(set.Rules())
	}
	return result
}

func (result Validation) Draw(w io.Writer) error {
	for _, p := range result.found {
		fmt.Fprintln(w, p)
	}
	return nil
}
