package budgetview

import (
	"fmt"
	"strings"
	"time"

	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// correction is what was given back of a period's charges after it had closed. Scripts depend on the JSON names.
type correction struct {
	// Start and End are those of the closed period.
	Start    *time.Time  `json:"period_start"`
	End      *time.Time  `json:"period_end"`
	Refunded show.Tokens `json:"refunded"`
	// ToBalance is the part of Refunded that has gone back to the balance.
	ToBalance show.Tokens `json:"to_balance"`
}

// corrections are those that came in one period.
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

// correctionColumns are those of cells.
var correctionColumns = []string{"corrected", "corrected_to_balance", "corrects"}

// cells returns the sums for the CSV, and the starts of the periods that are corrected.
func (all corrections) cells() []string {
	var refunded, toBalance show.Tokens
	var starts []string
	for _, x := range all {
		refunded += x.Refunded
		toBalance += x.ToBalance
		starts = append(starts, show.TimeText(x.Start))
	}
	return []string{refunded.String(), toBalance.String(), strings.Join(starts, " ")}
}

// withRemarks adds to a row of a table what else a reader must know of a period, if there is anything.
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
