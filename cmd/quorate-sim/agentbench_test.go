package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
	"github.com/quorate/quorate/sim/agentbench"
)

// A short run with the real processes: every system answers, costs something, and
// makes the calls that its name promises. How fast they are is no matter of a test.
func TestBenchAgent(t *testing.T) {
	redistest.SkipIfMissing(t)
	profile := filepath.Join(t.TempDir(), "cpu.pprof")
	code, stdout, stderr := run(t.Context(), "bench-agent", "--rounds", "1", "--time", "100ms", "--concurrency", "20",
		"--workload", "10k keys", "--cpuprofile", profile, "-o", "json")
	if code != cli.OK {
		t.Fatalf("have code %d, stderr %q", code, stderr)
	}
	var have agentbench.Report
	if err := json.Unmarshal([]byte(stdout), &have); err != nil {
		t.Fatalf("%v in %s", err, stdout)
	}
	if len(have.Results) != 3*len(agentbench.Systems) || len(have.InProcess) != 5 {
		t.Fatalf("have %+v", have)
	}
	for i, r := range have.Results {
		if want := agentbench.Systems[i%len(agentbench.Systems)]; r.System != want || r.PerSecond <= 0 || r.P99MS < r.P50MS || r.P50MS <= 0 {
			t.Errorf("result %d: want figures of %q, have %+v", i, want, r)
		}
		if want := []float64{0, 0.5, 0.1}[i/len(agentbench.Systems)]; r.Pace != want || r.HalfLoad != (want == 0.5) || r.ServerUS <= 0 {
			t.Errorf("result %d: want the pace %v and CPU time, have %+v", i, want, r)
		}
		// An agent's rounds make calls, too. At a paced load a slow machine can have as many rounds as decisions,
		// so only the full load has an upper bound: there, the twenty callers share their calls.
		onRates := r.System == agentbench.Quorate || r.System == agentbench.Exact
		switch {
		case r.System == agentbench.Empty && r.Calls != 0,
			r.System != agentbench.Empty && r.Calls <= 0,
			r.System == agentbench.Each && r.Calls < 0.9,
			r.System == agentbench.Each && r.Pace == 0 && r.Calls > 1.1,
			onRates && r.Pace == 0 && r.Calls > 1.1:
			t.Errorf("%s: %v script calls for each decision", r.System, r.Calls)
		}
	}
	var table strings.Builder
	if err := have.WriteTable(&table); err != nil || !strings.Contains(table.String(), "10k keys, 20 callers") {
		t.Errorf("have %v in table %s", err, table.String())
	}
	if info, err := os.Stat(profile); err != nil || info.Size() == 0 {
		t.Errorf("want a profile, have %v, %v", info, err)
	}
}

func TestBenchAgentOneRowByHTTP(t *testing.T) {
	redistest.SkipIfMissing(t)
	code, stdout, stderr := run(t.Context(), "bench-agent", "--rounds", "1", "--time", "30ms", "--concurrency", "5",
		"--workload", "10k keys by HTTP", "--system", agentbench.Exact, "--full-load-only", "-o", "json")
	var have agentbench.Report
	if err := json.Unmarshal([]byte(stdout), &have); code != cli.OK || err != nil {
		t.Fatalf("have code %d, stderr %q, %v", code, stderr, err)
	}
	if len(have.Results) != 1 || have.Results[0].System != agentbench.Exact || have.Results[0].Calls <= 0 || len(have.InProcess) != 0 {
		t.Errorf("want one row with script calls, have %+v", have)
	}
}

func TestBenchAgentBadUsage(t *testing.T) {
	for _, tt := range []struct {
		reason string
		args   []string
		want   string
	}{
		{"an unknown workload", []string{"--workload", "cold key"}, "hot key; 10k keys"},
		{"an unknown system", []string{"--system", "other"}, "quorate; peer"},
		{"a peer without a command", []string{"--system", "peer"}, "--peer"},
		{"no round", []string{"--rounds", "0"}, "--rounds 0"},
		{"nobody asks", []string{"--concurrency", "0"}, "--concurrency"},
		{"no time", []string{"--time", "1us"}, "--time 1µs"},
		{"no time for a job", []string{"--job-time", "1us"}, "--job-time 1µs"},
		{"no customer", []string{"--customers", "0"}, "--customers 0"},
		{"no binaries", []string{"--binaries", t.TempDir()}, "quorate-agent"},
		{"the time of workloads for a job", []string{"--workload", "real job", "--time", "1s"}, "--job-time"},
		{"the profile of workloads for a job", []string{"--workload", "real job", "--cpuprofile", "f"}, "--profiles"},
		{"the profiles of jobs for a workload", []string{"--workload", "hot key", "--profiles", "d"}, "--cpuprofile"},
	} {
		code, stdout, stderr := run(t.Context(), append([]string{"bench-agent"}, tt.args...)...)
		if code != cli.Usage || !strings.Contains(stderr, tt.want) || stdout != "" {
			t.Errorf("%s: have code %d, stdout %q, stderr %q, want %d and %q", tt.reason, code, stdout, stderr, cli.Usage, tt.want)
		}
	}
}
