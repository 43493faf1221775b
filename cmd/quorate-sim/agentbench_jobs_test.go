package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
	"github.com/quorate/quorate/sim/bench/agentbench"
)

// Runs a short round on nine real processes. Each kind of process must use some CPU, and the parts must add up to the
// total.
func TestBenchAgentRealJob(t *testing.T) {
	redistest.SkipIfMissing(t)
	t.Parallel()
	profiles := t.TempDir()
	code, stdout, stderr := run(t.Context(), "bench-agent", "--workload", "real job", "--customers", "500",
		"--rounds", "1", "--job-time", "50ms", "--profiles", profiles, "-o", "json")
	var have agentbench.Report
	if err := json.Unmarshal([]byte(stdout), &have); code != cli.OK || err != nil {
		t.Fatalf("have code %d, stderr %q, %v", code, stderr, err)
	}
	if len(have.Jobs) != 1 {
		t.Fatalf("want the one row, have %+v", have)
	}
	row := have.Jobs[0]
	answered := len(row.Rounds) == 1 && row.Rounds[0].Requests >= row.Callers && row.Rounds[0].Unlimited == 0
	if row.WarmKeys != 500 || !answered {
		t.Errorf("want a round after each customer has asked, have %+v", row)
	}
	parts := row.ServersUS + row.RedisUS + row.CoordinatorsUS
	if min(row.ServersUS, row.RedisUS, row.CoordinatorsUS) <= 0 || parts < 0.999*row.AllUS || parts > 1.001*row.AllUS {
		t.Errorf("want CPU time of agents, Redis and coordinators, and their sum, have %+v", row.JobFigures)
	}
	for _, name := range []string{"real-job.agent.pprof", "real-job.coordinator.pprof"} {
		if info, err := os.Stat(filepath.Join(profiles, name)); err != nil || info.Size() == 0 {
			t.Errorf("want the profile %s, have %v", name, err)
		}
	}
}

// Not parallel, because the flood saturates a core.
func TestBenchAgentFlood(t *testing.T) {
	redistest.SkipIfMissing(t)
	code, stdout, stderr := run(t.Context(), "bench-agent", "--workload", "flood of addresses", "--job-time", "50ms",
		"-o", "json")
	var have agentbench.Report
	if err := json.Unmarshal([]byte(stdout), &have); code != cli.OK || err != nil || len(have.Floods) != 3 {
		t.Fatalf("have code %d, stdout %q, stderr %q, %v", code, stdout, stderr, err)
	}
	half := have.Floods[0]
	twice := have.Floods[2]
	if twice.Offered <= 3*half.Offered || twice.PeakMB == 0 {
		t.Errorf("want four times the load, and the agent's memory, have %+v and %+v", half, twice)
	}
}

// Only lower bounds on latency are asserted, because those hold on any machine.
func TestBenchAgentOnVisitors(t *testing.T) {
	redistest.SkipIfMissing(t)
	t.Parallel()
	code, stdout, stderr := run(t.Context(), "bench-agent", "--workload", "visitors", "--workload", "pages over distance",
		"--rounds", "1", "--job-time", "400ms", "-o", "json")
	var have agentbench.Report
	if err := json.Unmarshal([]byte(stdout), &have); code != cli.OK || err != nil {
		t.Fatalf("have code %d, stderr %q, %v", code, stderr, err)
	}
	var systems []string
	for _, row := range have.Jobs {
		systems = append(systems, row.System)
		round := row.Rounds[0]
		if row.Keys != 0 || round.Requests == 0 || round.Unlimited > 0 {
			t.Errorf("%s: want requests of new addresses under a limit, have %+v", row.System, row)
		}
		if row.System != "strict" && round.Denied > 0 {
			t.Errorf("%s: %d requests were denied", row.System, round.Denied)
		}
		const roundTripMS = 160
		if row.System == "strict" && row.P99MS < roundTripMS {
			t.Errorf("a page needs more than its region's share, and yet 99 %% took at most %v ms", row.P99MS)
		}
	}
	if want := []string{"quorate", "local_first", "per_region", "strict"}; !slices.Equal(systems, want) {
		t.Errorf("have the rows %v, want %v", systems, want)
	}
}
