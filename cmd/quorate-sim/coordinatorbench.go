package main

import (
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/internal/version"
	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/sim/bench/coordinatorbench"
	"github.com/quorate/quorate/sim/report"
)

// activeCustomers is the default of --active for customers. A key with an own limit costs the leader more: it has an exception in each region.
const activeCustomers = 2000

func coordinatorBenchCommand() *cobra.Command {
	var cfg coordinatorbench.Config
	var budgets coordinatorbench.BudgetConfig
	var only string
	var format output.Format
	c := &cobra.Command{
		Use:   "bench-coordinator",
		Short: "Benchmark the coordinators with many active keys",
		Long: `bench-coordinator starts three coordinators and simulates three regions.

For rate limits, each key has traffic in one region, above its standing share (what a
region may use without coordination). It prints the leader's throughput in reports and
lease changes per second, its CPU time, and the memory per account.

For budgets, it opens accounts and keeps some of them active, including during a snapshot and
after the leader is killed. It prints the memory of an account, the CPU time of the leader,
the log size, the longest pauses, and the sessions that ended.

With --only customers, it imports a record for each account, changes records, ends all their
periods at once and exports them, while the regions keep reporting usage. It prints how long that
takes, the memory of a record, and the same figures as for budgets.

On a busy machine, use only CPU time, bytes and ratios.`,
		Example: "  quorate-sim bench-coordinator\n  quorate-sim bench-coordinator --keys 300000 --time 1m -o json\n  quorate-sim bench-coordinator --only budgets",
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if cfg.Keys < 3 || cfg.Keys > coordinatorbench.MaxKeys || cfg.Time < time.Second {
				return cli.Fail(cli.Usage, fmt.Errorf("--keys %d --time %s: specify 3 to %d keys, and at least 1s", cfg.Keys,
					cfg.Time, coordinatorbench.MaxKeys),
					"See quorate-sim bench-coordinator --help.")
			}
			if only == "customers" && !c.Flags().Changed("active") {
				budgets.Active = min(activeCustomers, budgets.Accounts)
			}
			if err := chooseLimits(&cfg, only, budgets); err != nil {
				return cli.Fail(cli.Usage, err, "See quorate-sim bench-coordinator --help.")
			}
			cfg.Progress = func(what string) { fmt.Fprintln(c.ErrOrStderr(), what) }
			began := time.Now()
			result, err := coordinatorbench.Run(c.Context(), cfg)
			if err != nil {
				return cli.Fail(cli.Unavailable, errors.Join(errors.New("nothing was measured"), err), "")
			}
			all := coordinatorbench.Report{
				Origin: report.Here(version.Commit(), began), Command: commandLine("bench-coordinator", c.Flags()), Result: result,
			}
			return output.Write(c.OutOrStdout(), format, all, all.WriteTable)
		},
	}
	c.Flags().IntVar(&cfg.Keys, "keys", 100_000, "number of active rate limit keys")
	c.Flags().IntVar(&budgets.Accounts, "accounts", 1_000_000, "number of budget keys with an account or a record")
	c.Flags().IntVar(&budgets.Active, "active", 20_000, fmt.Sprintf("number of budget keys that are charged each "+
		"second; defaults to %d with --only customers", activeCustomers))
	c.Flags().BoolVar(&budgets.Snapshot, "snapshot", true, "measure a snapshot of the budgets, for which each node writes 256 MiB of log")
	c.Flags().StringVar(&only, "only", "",
		"measure only this `KIND` of limit: rates, budgets, or customers (which are skipped otherwise)")
	c.Flags().DurationVar(&cfg.Time, "time", 15*time.Second,
		"duration of a steady phase, and maximum duration of each rate limit phase")
	output.AddFlag(c, c.Flags(), &format)
	return c
}

// chooseLimits leaves in cfg the kinds of limit that --only names.
func chooseLimits(cfg *coordinatorbench.Config, only string, budgets coordinatorbench.BudgetConfig) error {
	switch only {
	case "rates":
		return nil
	case "budgets", "customers":
		cfg.Keys = 0
	case "":
	default:
		return fmt.Errorf("--only %s: use rates, budgets or customers", only)
	}
	if budgets.Active < 3 || budgets.Accounts < budgets.Active {
		return fmt.Errorf("--accounts %d --active %d: specify at least 3 active keys, and at least as many accounts",
			budgets.Accounts, budgets.Active)
	}
	if only != "customers" {
		cfg.Budgets = &budgets
		return nil
	}
	if budgets.Accounts > budget.MaxRecords {
		return fmt.Errorf("--accounts %d: a cluster holds at most %d records", budgets.Accounts, budget.MaxRecords)
	}
	cfg.Customers = &coordinatorbench.CustomerConfig{Records: budgets.Accounts, Active: budgets.Active}
	return nil
}
