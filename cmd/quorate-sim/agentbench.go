package main

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/logging"
	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/internal/version"
	"github.com/quorate/quorate/sim/bench/agentbench"
	"github.com/quorate/quorate/sim/report"
)

// agentBenchOptions are the flags of `bench-agent`.
type agentBenchOptions struct {
	workloads []string
	systems   []string
	rounds    int
	peer      string
	binaries  string
	jobs      jobOptions
	format    output.Format
}

func agentBenchCommand() *cobra.Command {
	var o agentBenchOptions
	c := &cobra.Command{
		Use:   "bench-agent",
		Short: "Benchmark an agent's throughput, latency and CPU cost",
		Long: `bench-agent runs end-to-end jobs, which include the CPU time of all processes. The
"real job" is a rate limit plus a monthly quota per customer, in three regions with three
coordinators. Its variants are "real job at 150 a second", "rate alone",
"real job with records" and "rates on a cluster". "visitors" sends new IP addresses to a
small local_first limit, and "strict visitors" to a strict one; both have a variant
"… at 500 a second". "steady clients over distance", "pages over distance",
"pages under two limits" and "real job over distance" measure latency, and the share of
requests that wait, in the farthest region, with round trips of 80 to 240 ms.
"latency at 300 a second", and the same at 1000 and 2000, measure the tail latency of
the real job, while the coordinators yield the cores. "flood of addresses",
"flood of customers", "flood of strict customers" and "flood of customers at 20 ms"
offer one agent half, once and twice its capacity.

"modes" selects the jobs that compare strict with local_first and --peer, and ends with one
table of them: "modes when idle", "modes at full load", "rate alone at full load",
"rate alone at 1000 a second", "modes with new addresses", "latency at 1000 a second" and
"flood with trace ids".

"plan" and "plan with skewed customers" are the real job with local_first. These show how one
region scales: "rate on 3 primaries", "plan with 2 agents" and the same with 6 and 20,
"plan with 20 agents on 6 primaries" and "20 idle agents on 6 primaries".
A summary shows their ratios to --peer and --baseline.

"reserve and settle" compares a reservation and its settlement with one JSON check.

A round with a denied request or a decision without Redis is marked NOT CLEAN.
Use --binaries for figures that you publish: this program's own coordinators log more.

The --peer command gets its Redis in $REDIS (host:port, with commas for a cluster), single
or cluster in $REDIS_TYPE, the gRPC port to open in $PORT, and a free one in $HTTP_PORT.
It is skipped for jobs that it does not support. sim/bench/agentbench/ratelimit.sh runs
envoyproxy/ratelimit with its cheapest settings, and with the rules in $PEER_RULES.

On a busy machine, use only the ratios.`,
		Example: `  quorate-sim bench-agent
  quorate-sim bench-agent --workload 'real job' --binaries bin --job-time 2s --warm-up 2s --profiles profiles
  quorate-sim bench-agent --workload modes --rounds 5 -o json`,
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return runAgentBench(c, o) },
	}
	f := c.Flags()
	f.StringArrayVar(&o.workloads, "workload", nil, "run only the job with this `NAME`; may be repeated")
	f.StringArrayVar(&o.systems, "system", nil,
		"measure only the system with this `NAME`; may be repeated")
	f.IntVar(&o.rounds, "rounds", 7, "number of times to repeat each measurement")
	f.StringVar(&o.peer, "peer", "", "also measure the RLS server started by this shell `COMMAND`; "+
		"it gets its Redis in $REDIS and the port to open in $PORT")
	f.StringVar(&o.binaries, "binaries", "", "run the quorate-agent and quorate-coordinator in this `DIR`")
	o.jobs.addFlags(f)
	output.AddFlag(c, f, &o.format)
	// It fails only if the flag has a completion already.
	_ = c.RegisterFlagCompletionFunc("workload", func(*cobra.Command, []string, string) ([]cobra.Completion, cobra.ShellCompDirective) {
		return agentWorkloadNames(), cobra.ShellCompDirectiveNoFileComp
	})
	_ = c.RegisterFlagCompletionFunc("system", cobra.FixedCompletions(agentSystemNames(), cobra.ShellCompDirectiveNoFileComp))
	return c
}

func agentSystemNames() []string { return []string{agentbench.Quorate, agentbench.Peer} }

func agentWorkloadNames() []string { return append(agentbench.Jobs(), modesGroup) }

func (o agentBenchOptions) validate() error {
	usage := func(format string, args ...any) error {
		return cli.Fail(cli.Usage, fmt.Errorf(format, args...), "See quorate-sim bench-agent --help.")
	}
	for _, choice := range []struct {
		what         string
		given, known []string
	}{{"workload", o.workloads, agentWorkloadNames()}, {"system", o.systems, agentSystemNames()}} {
		for _, name := range choice.given {
			if !slices.Contains(choice.known, name) {
				return cli.Fail(cli.Usage, fmt.Errorf("unknown %s %q", choice.what, name),
					"Available: "+strings.Join(choice.known, "; ")+".")
			}
		}
	}
	switch {
	case o.peer == "" && slices.Contains(o.systems, agentbench.Peer):
		return usage("--system %s: specify its command with --peer", agentbench.Peer)
	case o.rounds < 1:
		return usage("--rounds %d: must be at least 1", o.rounds)
	case o.jobs.time < 10*time.Millisecond:
		return usage("--job-time %s: must be at least 10ms", o.jobs.time)
	case o.jobs.customers < 1:
		return usage("--customers %d: must be at least 1", o.jobs.customers)
	}
	if err := checkBinaries(o.binaries); err != nil {
		return usage("--binaries %s: %w; make build puts the binaries in bin", o.binaries, err)
	}
	if err := checkBinaries(o.jobs.baseline); err != nil {
		return usage("--baseline %s: %w; run make build in a checkout of that release", o.jobs.baseline, err)
	}
	return nil
}

func runAgentBench(c *cobra.Command, o agentBenchOptions) error {
	o.workloads = expandGroup(o.workloads)
	if err := o.validate(); err != nil {
		return err
	}
	if o.binaries != "" { // with "." the programs would be looked for in $PATH
		o.binaries, _ = filepath.Abs(o.binaries) // validate has done the same
	}
	if o.jobs.baseline != "" {
		o.jobs.baseline, _ = filepath.Abs(o.jobs.baseline)
	}
	stderr := c.ErrOrStderr()
	jobs := o.jobConfig()
	jobs.PeerLeftOut = func(job, why string) { fmt.Fprintf(stderr, "The peer is skipped for %q: %s.\n", job, why) }
	if logging.Terminal(stderr) {
		jobs.Progress = func(what string) { fmt.Fprintf(stderr, "\r\x1b[K%s", what) }
		defer fmt.Fprint(stderr, "\r\x1b[K")
	}
	began := time.Now()
	jobResults, err := agentbench.RunJobs(c.Context(), jobs)
	var floods []agentbench.FloodResult
	if err == nil {
		floods, err = agentbench.RunFloods(c.Context(), jobs)
	}
	var traceFloods []agentbench.TraceFloodResult
	if err == nil {
		traceFloods, err = agentbench.RunTraceFloods(c.Context(), jobs)
	}
	if err == nil && len(jobResults)+len(floods)+len(traceFloods) == 0 {
		err = errors.New("none of the systems can run these jobs")
	}
	if err == nil {
		err = c.Context().Err()
	}
	if err != nil {
		return cli.Fail(cli.Unavailable, errors.Join(errors.New("nothing was measured"), err), "")
	}
	all := agentbench.Report{
		Origin: report.Here(version.Commit(), began), Command: commandLine("bench-agent", c.Flags()), Rounds: o.rounds,
		Jobs: jobResults, Floods: floods, TraceFloods: traceFloods,
	}
	return output.Write(c.OutOrStdout(), o.format, all, all.WriteTable)
}
