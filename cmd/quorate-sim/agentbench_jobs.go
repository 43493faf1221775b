package main

import (
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/pflag"

	"github.com/quorate/quorate/sim/bench/agentbench"
)

// jobOptions are the `bench-agent` flags that shape a job.
type jobOptions struct {
	customers int
	time      time.Duration
	warmUp    time.Duration
	profiles  string
	baseline  string
}

func (o *jobOptions) addFlags(f *pflag.FlagSet) {
	f.IntVar(&o.customers, "customers", 100_000, "number of customers in a job")
	f.DurationVar(&o.time, "job-time", 5*time.Second, "duration of one measurement of a job")
	f.DurationVar(&o.warmUp, "warm-up", 5*time.Minute,
		"maximum duration of the warm-up, in which each customer makes one request in each region")
	f.StringVar(&o.baseline, "baseline", "",
		"compare some jobs with the quorate-agent and quorate-coordinator of another release in this `DIR`")
	f.StringVar(&o.profiles, "profiles", "",
		"write CPU profiles of an agent and of the leader to `DIR`, from an extra round of each job")
}

// modesGroup is the value of --workload that stands for agentbench.ModeJobs.
const modesGroup = "modes"

// expandGroup replaces modesGroup by its jobs.
func expandGroup(workloads []string) (names []string) {
	for _, name := range workloads {
		if name == modesGroup {
			names = append(names, agentbench.ModeJobs()...)
		} else {
			names = append(names, name)
		}
	}
	return names
}

// jobNames returns the jobs selected by --workload.
func (o agentBenchOptions) jobNames() []string {
	if len(o.workloads) == 0 {
		return agentbench.Jobs()
	}
	return slices.DeleteFunc(agentbench.Jobs(), func(name string) bool { return !slices.Contains(o.workloads, name) })
}

func (o agentBenchOptions) jobConfig() agentbench.JobConfig {
	return agentbench.JobConfig{
		Jobs: o.jobNames(), Systems: o.systems, Customers: o.jobs.customers,
		Rounds: o.rounds, Time: o.jobs.time, WarmUp: o.jobs.warmUp,
		Peer: o.peer, Binaries: o.binaries, Profiles: o.jobs.profiles, Baseline: o.jobs.baseline,
	}
}

// checkBinaries returns an error if dir is set but lacks the agent or coordinator binary.
func checkBinaries(dir string) error {
	if dir == "" {
		return nil
	}
	dir, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	for _, name := range []string{"quorate-agent", "quorate-coordinator"} {
		if _, err := exec.LookPath(filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	return nil
}
