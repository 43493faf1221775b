package limitview

import (
	"fmt"
	"io"
	"time"

	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// undividedFacts describes a local_first or per_region limit, which is not divided among the regions.
func (e explained) undividedFacts() [][]string {
	meaning := "each region counts independently"
	if e.Enforcement == rules.EnforcementLocalFirst.String() {
		meaning = "a region learns of the others' usage a second after it serves the key"
	}
	facts := [][]string{
		{"limit", e.rateLimit()},
		{"enforcement", e.Enforcement + ": " + meaning},
	}
	return append(facts, e.temporaryLines()...)
}

// drawLevels prints what each region has left of such a limit.
func (e explained) drawLevels(w io.Writer) error {
	var rows [][]string
	for _, d := range e.Demand {
		rows = append(rows, []string{d.Region, e.leftIn(d), d.dryRun()})
	}
	return output.Columns(w, []string{"REGION", "LEFT", "DRY RUN"}, rows)
}

// leftIn describes a region's remaining tokens, or its debt.
func (e explained) leftIn(d demand) string {
	level := quota.Tokens(d.Level)
	limit := e.Account.Limit
	switch {
	case d.ReportedMS == nil:
		return "unknown: no response"
	case level >= 0 || limit.Rate <= 0:
		return fmt.Sprint(max(0, level.Floor()))
	}
	periods := float64(quota.Token-level) / float64(limit.Rate)
	next := time.Duration(periods * float64(limit.PeriodMS) * float64(time.Millisecond))
	return fmt.Sprintf("0, and a debt of %d; the next request passes in %s", -level.Floor(), next.Round(time.Second))
}
