package limitview

import (
	"fmt"
	"io"
	"math"
	"strings"

	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/budgetview"
	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// blocked is the limit of a line that counts the requests which a block or a ban has denied.
const blocked = "blocked"

// topKey is one line of `top`. Scripts depend on the JSON names.
type topKey struct {
	Domain string `json:"domain"`
	// Descriptor is the human-readable key. Hashed values appear as digests.
	Descriptor string `json:"descriptor"`
	Rule       string `json:"rule"`
	Limit      string `json:"limit"`
	// Used is the fraction of the limit in use, from 0 to 1. It is 0 for a meter.
	Used float64 `json:"used"`
	// Asked is the demand in tokens per second, whether admitted or not.
	Asked float64 `json:"asked_per_s"`
	// Denied is the number of tokens denied in the last minute.
	Denied float64 `json:"denied_last_minute"`
	// Shadow is set if the rule or the agents are in shadow mode (dry run), so that the denied requests were in fact
	// admitted.
	Shadow bool `json:"shadow"`
	// ShadowDenied is the part of Denied that shadow mode has admitted.
	ShadowDenied float64 `json:"shadow_denied_last_minute,omitempty"`
	// Budget is the same as in `usage`, and is omitted for a rate limit.
	Budget *budgetview.BudgetUse `json:"budget,omitempty"`
	// Regions lists the regions with requests for the key in the last minute, busiest first.
	Regions []string `json:"regions,omitempty"`
}

// TopList is the output of `top`.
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
		if k.GetBudget().GetMeter() {
			limit = "meter"
		}
		if strings.HasSuffix(k.GetRule(), "#block") {
			limit = blocked
		}
		result.Keys = append(result.Keys, topKey{
			k.GetDomain(), k.GetDescriptor_(), k.GetRule(), limit, math.Round(k.GetUsed()*1000) / 1000,
			math.Round(k.GetAskedPerS()*10) / 10, math.Round(k.GetDenied()), k.GetShadow(), math.Round(k.GetShadowDenied()),
			budgetview.ToBudget(k.GetBudget()), k.GetRegions(),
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
		} else if k.ShadowDenied > 0 {
			denied += fmt.Sprintf(" (%.0f shadow)", k.ShadowDenied)
		}
		used := fmt.Sprintf("%.0f %%", 100*k.Used)
		switch {
		case k.Limit == blocked:
			used = "-"
		case k.Budget == nil:
		case k.Budget.Meter:
			used = k.Budget.Used.String() + " counted"
		case k.Budget.ServesOverage && k.Budget.Left == 0:
			used += " (in overage)"
		case k.Budget.Held > 0:
			used += fmt.Sprintf(" (%s held, %s left)", k.Budget.Held, k.Budget.Rounded().Left)
		default:
			used += fmt.Sprintf(" (%s left)", k.Budget.Rounded().Left)
		}
		regions := strings.Join(k.Regions, ",")
		rows = append(rows, []string{k.Domain, k.Descriptor, k.Limit, used, show.PerSecond(k.Asked), denied, regions})
	}
	header := []string{"DOMAIN", "KEY", "LIMIT", "USED", "DEMAND/S", "DENIED HITS/MINUTE", "REGIONS"}
	return output.Columns(w, header, rows)
}
