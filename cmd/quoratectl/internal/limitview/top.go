package limitview

import (
	"fmt"
	"io"
	"math"
	"strings"

	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/budgetview"
	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// topKey is one line of `top`. Scripts depend on the JSON names.
type topKey struct {
	Domain string `json:"domain"`
	// Descriptor is the key for people. Hidden values are digests.
	Descriptor string `json:"descriptor"`
	Rule       string `json:"rule"`
	Limit      string `json:"limit"`
	// Used is the part of the limit that is used, from 0 to 1.
	Used float64 `json:"used"`
	// Asked are the tokens a second that requests ask for, admitted or not.
	Asked float64 `json:"asked_per_s"`
	// Denied are the tokens that were denied in the last minute.
	Denied float64 `json:"denied_last_minute"`
	// Shadow says that the rule only counts: what is denied here has passed.
	Shadow bool `json:"shadow"`
	// Budget is what `usage` shows, and absent for a limit on leases.
	Budget *budgetview.BudgetUse `json:"budget,omitempty"`
	// Regions had requests for the key in the last minute. The busiest is first.
	Regions []string `json:"regions,omitempty"`
}

// TopList is the answer of `top`.
type TopList struct {
	Keys []topKey `json:"keys"`
}

func ToTopList(a *quoratev1.ActivityResponse) TopList {
	result := TopList{[]topKey{}}
	for _, k := range a.GetKeys() {
		limit := fmt.Sprintf("%d per %s", k.GetRequestsPerUnit(), k.GetUnit())
		if m := k.GetMultiplier(); m > 1 {
			limit = fmt.Sprintf("%d per %d %ss", k.GetRequestsPerUnit(), m, k.GetUnit())
		}
		if k.GetBudget().GetPrepaid() {
			limit = budgetview.Prepaid
		}
		result.Keys = append(result.Keys, topKey{
			k.GetDomain(), k.GetDescriptor_(), k.GetRule(), limit, math.Round(k.GetUsed()*1000) / 1000,
			math.Round(k.GetAskedPerS()*10) / 10, math.Round(k.GetDenied()), k.GetShadow(), budgetview.ToBudget(k.GetBudget()),
			k.GetRegions(),
		})
	}
	return result
}

func (result TopList) Draw(w io.Writer) error {
	var rows [][]string
	for _, k := range result.Keys {
		denied := fmt.Sprintf("%.0f", k.Denied)
		if k.Shadow {
			denied += " (shadow)"
		}
		used := fmt.Sprintf("%.0f %%", 100*k.Used)
		if k.Budget != nil {
			used += fmt.Sprintf(" (%d left)", quota.Tokens(k.Budget.Left).Floor())
		}
		regions := strings.Join(k.Regions, ",")
		rows = append(rows, []string{k.Domain, k.Descriptor, k.Limit, used, show.PerSecond(k.Asked), denied, regions})
	}
	return output.Columns(w, []string{"DOMAIN", "KEY", "LIMIT", "USED", "ASKS/S", "DENIED IN A MINUTE", "REGIONS"}, rows)
}
