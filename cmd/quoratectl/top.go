package main

import (
	"fmt"
	"io"
	"math"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/logging"
	"github.com/quorate/quorate/cmd/internal/output"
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
	Budget *budgetUse `json:"budget,omitempty"`
}

// watchEvery is how often `top --watch` prints.
const watchEvery = 2 * time.Second

func (t *tool) topCommand() *cobra.Command {
	q := &quoratev1.ActivityRequest{}
	var watch bool
	c := &cobra.Command{
		Use: "top", Short: "List the keys that are used most, denied most, or nearest to their limits", Args: cobra.NoArgs,
		Long: "Lists the keys that are nearest to their limits, over all regions, as far as they were used in the last\n" +
			"two minutes. After a change of the leader the list begins anew. `quoratectl console` has the same with a chart.\n" +
			"`quoratectl usage` lists all customers of budgets, also those without requests.",
		Example: "  quoratectl top --sort denied\n  quoratectl top --watch --find api_key=acme",
		RunE: func(c *cobra.Command, _ []string) error {
			if err := t.load(); err != nil {
				return err
			}
			if q.GetLimit() < 1 || q.GetLimit() > 200 {
				return cli.Usagef("--limit: want 1 to 200, have %d", q.GetLimit())
			}
			for {
				if err := t.top(c, q, watch); err != nil || !watch {
					return err
				}
				if !sleep(c.Context(), watchEvery) {
					return nil
				}
			}
		},
	}
	c.Flags().StringVar(&q.Sort, "sort", "used", "what comes first: used (nearest to the limit), denied or asked")
	c.Flags().StringVar(&q.Find, "find", "", "only keys that contain this text")
	c.Flags().Int32Var(&q.Limit, "limit", 10, "list at most this many keys")
	c.Flags().BoolVarP(&watch, "watch", "w", false, "print again every 2 seconds, until Ctrl-C")
	// It fails only if the flag does not exist.
	_ = c.RegisterFlagCompletionFunc("sort", cobra.FixedCompletions([]cobra.Completion{"used", "denied", "asked"}, cobra.ShellCompDirectiveNoFileComp))
	return c
}

func (t *tool) top(c *cobra.Command, q *quoratev1.ActivityRequest, watch bool) error {
	a, err := ask(c.Context(), t, reads, quoratev1.AdminClient.Activity, q)
	if err != nil {
		return err
	}
	result := toTopList(a)
	if watch && t.format == output.Table && logging.Terminal(c.OutOrStdout()) {
		fmt.Fprint(c.OutOrStdout(), "\x1b[H\x1b[2J") // an empty screen
	}
	for _, r := range a.GetRegions() {
		if away := r.GetAwayUs(); away > 0 {
			fmt.Fprintf(c.ErrOrStderr(), "%s has reported nothing for %s: its requests are missing here\n", r.GetRegion(), (time.Duration(away) * time.Microsecond).Round(time.Second))
		}
	}
	return t.print(c, result, result.draw)
}

// topList is the answer of `top`.
type topList struct {
	Keys []topKey `json:"keys"`
}

func toTopList(a *quoratev1.ActivityResponse) topList {
	result := topList{[]topKey{}}
	for _, k := range a.GetKeys() {
		limit := fmt.Sprintf("%d per %s", k.GetRequestsPerUnit(), k.GetUnit())
		if m := k.GetMultiplier(); m > 1 {
			limit = fmt.Sprintf("%d per %d %ss", k.GetRequestsPerUnit(), m, k.GetUnit())
		}
		if k.GetBudget().GetPrepaid() {
			limit = prepaid
		}
		result.Keys = append(result.Keys, topKey{
			k.GetDomain(), k.GetDescriptor_(), k.GetRule(), limit, math.Round(k.GetUsed()*1000) / 1000,
			math.Round(k.GetAskedPerS()*10) / 10, math.Round(k.GetDenied()), k.GetShadow(), toBudget(k.GetBudget()),
		})
	}
	return result
}

func (result topList) draw(w io.Writer) error {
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
		rows = append(rows, []string{k.Domain, k.Descriptor, k.Limit, used, perSecond(k.Asked), denied})
	}
	return output.Columns(w, []string{"DOMAIN", "KEY", "LIMIT", "USED", "ASKS/S", "DENIED IN A MINUTE"}, rows)
}
