package budgetview

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/listing"
	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// UsageList prints the output of `usage` page by page.
type UsageList struct {
	rows   *listing.List[BudgetUse]
	stderr io.Writer
	period string
	below  bool
	asOf   time.Time
	end    UsageEnd
}

// UsageEnd holds the fields that follow the budgets in the output of `usage`.
type UsageEnd struct {
	// Warnings explain why rows may be missing, or charged to another period.
	Warnings []string `json:"warnings"`
}

// BeginUsage reports the unavailable regions, and returns an empty list. It reads only the header fields of the first
// page, so pass that page to Add as well.
func BeginUsage(
	stdout, stderr io.Writer, format output.Format, csv *listing.Guard,
	q *quoratev1.ListUsageRequest, first *quoratev1.ListUsageResponse,
) *UsageList {
	head := UsageReport{
		Domain: q.GetDomain(), AsOf: show.ToSecond(first.GetAsOfUs()), Away: ToAway(first.GetAway()),
		Budgets: []BudgetUse{},
	}
	for _, away := range head.Away {
		fmt.Fprintln(stderr, away)
	}
	period := cmp.Or(first.GetPeriod(), CurrentPeriod)
	rows := usageListing(stdout, format, csv, head, period, first.GetKeyNames())
	if len(q.GetEntries()) == 0 || q.GetBelow() { // a single customer's budgets keep the rule's order
		rows.Order = func(a, b BudgetUse) int {
			return cmp.Or(strings.Compare(a.Descriptor, b.Descriptor), strings.Compare(a.Key, b.Key))
		}
	}
	return &UsageList{
		rows: rows, stderr: stderr, period: period, below: q.GetBelow(), asOf: head.AsOf,
		end: UsageEnd{Warnings: []string{}},
	}
}

// Add appends the budgets of a page, and prints its warnings.
func (l *UsageList) Add(page *quoratev1.ListUsageResponse) error {
	for _, text := range page.GetWarnings() {
		l.warn(text)
	}
	for _, m := range page.GetBudgets() {
		for _, region := range m.GetAwayAtEnd() {
			l.warn(region + " was unavailable when periods ended: some of its usage in them is charged to the next ones; " +
				"see away_at_end")
		}
		if err := l.rows.Add(toBudgetUse(m)); err != nil {
			return err
		}
	}
	return nil
}

// End prints the rest of the list.
func (l *UsageList) End() error {
	if l.rows.Len() == 0 && l.period != CurrentPeriod {
		l.warn(fmt.Sprintf("no customer has a period for --period %s; "+
			"only fixed-window budgets keep their last closed periods", l.period))
	}
	if err := l.rows.End(l.end); err != nil {
		return err
	}
	if l.rows.Format == output.Table {
		fmt.Fprintln(l.rows.W, l.footer())
	}
	return nil
}

// footer is the line below a table.
func (l *UsageList) footer() string {
	asOf := "as of " + l.asOf.Format(time.RFC3339)
	switch {
	case l.rows.Len() > 0 || l.period != CurrentPeriod:
		return asOf
	case l.below:
		return "no account has these keys, " + asOf
	}
	return "nobody has used a budget in this domain, " + asOf
}

// warn prints a warning once, and records it for the JSON and YAML output.
func (l *UsageList) warn(text string) {
	if !slices.Contains(l.end.Warnings, text) {
		l.end.Warnings = append(l.end.Warnings, text)
		fmt.Fprintln(l.stderr, "warning:", output.Line(text))
	}
}
