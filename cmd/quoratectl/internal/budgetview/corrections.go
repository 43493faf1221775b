package budgetview

import (
	"fmt"
	"strings"
	"time"

	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// correction is a refund of charges in a period that had already closed. Scripts depend on the JSON names.
type correction struct {
	// Start and End identify the closed period.
	Start    *time.Time  `json:"period_start"`
	End      *time.Time  `json:"period_end"`
	Refunded show.Tokens `json:"refunded"`
	// ToBalance is the part of Refunded that was credited to the prepaid balance.
	ToBalance show.Tokens `json:"to_balance"`
}

// corrections are the corrections recorded during one period.
type corrections []correction

func toCorrections(all []*quoratev1.Correction) corrections {
	out := corrections{}
	for _, m := range all {
		out = append(out, correction{
			show.ToTime(m.GetPeriodStart()), show.ToTime(m.GetPeriodEnd()), fromRequests(m.GetRefunded()),
			fromRequests(m.GetToBalance()),
		})
	}
	return out
}

func toBudgetCorrections(all []*quoratev1.BudgetCorrection) corrections {
	out := corrections{}
	for _, m := range all {
		out = append(out, correction{
			new(show.ToSecond(m.GetWindowStartUs())), new(show.ToSecond(m.GetWindowEndUs())),
			show.Tokens(m.GetRefundedMicrotokens()), show.Tokens(m.GetToBalanceMicrotokens()),
		})
	}
	return out
}

// total returns the sums of the amounts.
func (all corrections) total() (sum correction) {
	for _, x := range all {
		sum.Refunded += x.Refunded
		sum.ToBalance += x.ToBalance
	}
	return sum
}

// starts lists the start times of the corrected periods.
func (all corrections) starts() string {
	var starts []string
	for _, x := range all {
		starts = append(starts, show.TimeText(x.Start))
	}
	return strings.Join(starts, " ")
}

// withRemarks appends a cell with notes about the period to a table row, if there are any.
func withRemarks(cells []string, shortened bool, all corrections, remarks ...string) []string {
	if shortened {
		remarks = append(remarks, "shortened by a restore")
	}
	for _, x := range all {
		remarks = append(remarks, fmt.Sprintf("corrects the period from %s: %s refunded, %s of it to the balance",
			show.TimeText(x.Start), x.Refunded, x.ToBalance))
	}
	if len(remarks) == 0 {
		return cells
	}
	return append(cells, strings.Join(remarks, "; "))
}
