package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/quoratectl/internal/clusterview"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func (t *tool) regionsCommand() *cobra.Command {
	return cli.Group("regions", "List, add, drain and remove regions",
		t.regionsLs(), t.regionsAdd(), t.regionsDrain(), t.regionsRm())
}

func (t *tool) regionsLs() *cobra.Command {
	return &cobra.Command{
		Use: "ls", Short: "List the regions, with their agents and rules", Args: cobra.NoArgs,
		Long: "Lists the regions. STATE is up, silent (its agents have stopped reporting) or down. LEASES counts\n" +
			"the keys for which the region holds a lease; see `leases ls`. RULES is the version that\n" +
			"`rules apply` printed. If agents are in shadow mode (dry run), a last column names them.",
		RunE: func(c *cobra.Command, _ []string) error {
			if err := t.load(); err != nil {
				return err
			}
			a, err := ask(c.Context(), t, reads, quoratev1.AdminClient.ListRegions, &quoratev1.ListRegionsRequest{})
			if err != nil {
				return err
			}
			result := clusterview.ToRegionList(a)
			return t.print(c, result, result.Draw)
		},
	}
}

func (t *tool) regionsAdd() *cobra.Command {
	var weight int64
	var message string
	c := &cobra.Command{
		Use: "add NAME", Short: "Register a region, or change its weight", Args: oneRegion,
		RunE: func(c *cobra.Command, args []string) error {
			if err := t.load(); err != nil {
				return err
			}
			known, err := t.regionNamed(c.Context(), args[0])
			if err != nil {
				return err
			}
			old := known.GetWeight()
			if !c.Flags().Changed("weight") { // a script may add the region again
				weight = cmp.Or(old, known.GetWeightBeforeDrain(), weight)
			}
			a, err := changeRegion(t, c, args[0], quoratev1.AdminClient.AddRegion, &quoratev1.AddRegionRequest{Name: args[0], Weight: weight, Message: message})
			if err != nil {
				return err
			}
			t.warnOfSize(c)
			if a.GetChanged() {
				t.awaitCensus(c, patience, "")
			}
			done := "no change"
			switch {
			case a.GetChanged() && old > 0:
				done = fmt.Sprintf("weight %d → %d", old, weight)
			case a.GetChanged() && known != nil:
				done = fmt.Sprintf("added again, with weight %d", weight)
			case a.GetChanged():
				done = "added"
			}
			return t.printRegion(c, args[0], done, a)
		},
	}
	c.Flags().Int64Var(&weight, "weight", 1,
		"relative size of the region's standing share (the part of each limit that it may use without coordination);\n"+
			"if omitted, an existing region keeps its weight, and a drained one gets its weight back")
	messageFlag(c, &message)
	return c
}

func messageFlag(c *cobra.Command, message *string) {
	c.Flags().StringVarP(message, "message", "m", "", "reason for the change, shown by rules history")
}

// oneRegion checks that the only argument is the name of a region.
func oneRegion(c *cobra.Command, args []string) error {
	if len(args) != 1 || args[0] == "" {
		return cli.Fail(cli.Usage, fmt.Errorf("expected one region name, got %s", plural(len(args), "argument")),
			"See "+c.CommandPath()+" --help.")
	}
	return nil
}

// changeRegion changes a region.
func changeRegion[Q any](t *tool, c *cobra.Command, name string, call adminCall[Q, *quoratev1.RegionChange], q Q) (*quoratev1.RegionChange, error) {
	if err := t.load(); err != nil {
		return nil, err
	}
	a, err := ask(c.Context(), t, changes, call, q)
	if unknown := notFound(""); errors.As(err, &unknown) {
		return nil, cli.Fail(cli.Usage, err, t.otherRegions(c.Context(), name))
	}
	return a, err
}

// printRegion prints the result of a change.
func (t *tool) printRegion(c *cobra.Command, name, done string, a *quoratev1.RegionChange) error {
	result := clusterview.ToRegionChange(name, done, a)
	return t.print(c, result, result.Draw)
}

// regionNames returns the names of all regions of the cluster.
func (t *tool) regionNames(ctx context.Context) ([]string, error) {
	a, err := ask(ctx, t, reads, quoratev1.AdminClient.ListRegions, &quoratev1.ListRegionsRequest{})
	var names []string
	for _, r := range a.GetRegions() {
		names = append(names, r.GetName())
	}
	return names, err
}

// regionNamed returns a region of the cluster, or nil if there is none.
func (t *tool) regionNamed(ctx context.Context, name string) (*quoratev1.Region, error) {
	a, err := ask(ctx, t, reads, quoratev1.AdminClient.ListRegions, &quoratev1.ListRegionsRequest{})
	for _, r := range a.GetRegions() {
		if r.GetName() == name {
			return r, err
		}
	}
	return nil, err
}

// otherRegions returns the hint for an unknown region. It is empty if the cluster does not answer.
func (t *tool) otherRegions(ctx context.Context, name string) string {
	names, err := t.regionNames(ctx)
	switch near := rules.Nearest(name, names); {
	case err != nil:
		return ""
	case len(names) == 0:
		return "There are no regions yet: quoratectl regions add NAME."
	case near != "":
		return fmt.Sprintf("Did you mean %s? The regions are: %s.", near, strings.Join(names, ", "))
	}
	return fmt.Sprintf("The regions are: %s.", strings.Join(names, ", "))
}

// completeRegions completes the names of regions. It ignores errors, because a shell cannot show
// them during a completion.
func (t *tool) completeRegions(c *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
	if len(args) > 0 || t.load() != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	names, err := t.regionNames(c.Context())
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}
