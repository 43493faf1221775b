package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/limitview"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const shadowHelp = "" +
	`Turns shadow mode (dry run) on or off for a domain, within seconds and without a restart. Use it to go
live region by region, and as the emergency stop. Without on or off, it lists where shadow mode is on.

In shadow mode, limits and bans count, but deny nobody. A block still denies, and budgets still bill.
The switch also works if the rules come from a directory or from xDS.

With mTLS, on and off require the operator role.`

func (t *tool) shadowCommand() *cobra.Command {
	q := &quoratev1.SetShadowRequest{}
	var duration lasting
	c := &cobra.Command{
		Use:   "shadow [on|off --domain DOMAIN]",
		Short: "Turn shadow mode on or off, or show where it is on", Long: shadowHelp,
		Example: "  quoratectl shadow on --domain shop --for 1h --reason 'incident 42'\n" +
			"  quoratectl shadow off --domain shop --region eu\n  quoratectl shadow",
		ValidArgs: []string{"on", "off"},
		RunE: func(c *cobra.Command, args []string) error {
			if err := t.load(); err != nil {
				return err
			}
			hasEnd := c.Flag("for").Changed
			q.On = slices.Equal(args, []string{"on"})
			switch {
			case len(args) == 0 && !hasEnd && q.GetReason() == "":
				return t.listShadowSwitches(c, q.GetDomain(), q.GetRegion())
			case !q.GetOn() && !slices.Equal(args, []string{"off"}), q.GetDomain() == "":
				return cli.Fail(cli.Usage, errors.New("expected on or off, and --domain"), "See "+c.CommandPath()+" --help.")
			case c.Flag("region").Changed && q.GetRegion() == "":
				return cli.Usagef("--region is empty; name a region, or omit the flag for all regions")
			case hasEnd && !q.GetOn():
				return cli.Usagef("--for applies only to on; after off, limits are enforced until you turn shadow mode on")
			case hasEnd && time.Duration(duration) < time.Second:
				return cli.Usagef("--for: must be at least one second, like 90m or 3d; omit it for no end")
			}
			q.ForS = int64(time.Duration(duration).Round(time.Second) / time.Second)
			return t.setShadow(c, q)
		},
	}
	c.Flags().StringVar(&q.Domain, "domain", "", "domain of the rules")
	c.Flags().StringVar(&q.Region, "region", "", "only this region (default: all regions)")
	c.Flags().Var(&duration, "for", "turn shadow mode off again after this time, like 90m, 24h or 3d")
	c.Flags().StringVar(&q.Reason, "reason", "", "reason, shown by quoratectl shadow and in the coordinators' log")
	_ = c.RegisterFlagCompletionFunc("region", t.completeRegions) // the flag exists
	return c
}

func (t *tool) setShadow(c *cobra.Command, q *quoratev1.SetShadowRequest) error {
	a, _, err := askIdempotent(c.Context(), t, quoratev1.NewShadowClient, quoratev1.ShadowClient.SetShadow, q)
	if err != nil {
		return err
	}
	if !q.GetOn() {
		warnOfShadowAgents(c, a.GetShadowAgentRegions())
	}
	result := limitview.ToShadowChange(q, a)
	return t.print(c, result, func(w io.Writer) error {
		_, err := fmt.Fprintln(w, output.Line(result.Text()))
		return err
	})
}

// listShadowSwitches lists the switches that apply to a domain in a region. Either may be empty, for all.
func (t *tool) listShadowSwitches(c *cobra.Command, domain, region string) error {
	a, err := ask(c.Context(), t, reads, quoratev1.AdminClient.ListRegions, &quoratev1.ListRegionsRequest{})
	if err != nil {
		return err
	}
	switches := slices.DeleteFunc(a.GetShadowSwitches(), func(s *quoratev1.ShadowSwitch) bool {
		isElsewhere := region != "" && cmp.Or(s.GetRegion(), region) != region
		return isElsewhere || domain != "" && s.GetDomain() != domain
	})
	var withAgents []string
	for _, r := range a.GetRegions() {
		if len(r.GetShadowAgents()) > 0 && (region == "" || r.GetName() == region) {
			withAgents = append(withAgents, r.GetName())
		}
	}
	warnOfShadowAgents(c, withAgents)
	result := limitview.ToShadowList(switches)
	return t.print(c, result, result.Draw)
}

func warnOfShadowAgents(c *cobra.Command, regions []string) {
	if len(regions) > 0 {
		fmt.Fprintf(c.ErrOrStderr(), "warning: agents in %s have the setting shadow_mode, so they deny nobody in any "+
			"domain; quoratectl doctor names them\n", output.Line(strings.Join(regions, ", ")))
	}
}
