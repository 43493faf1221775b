package main

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/sim/bench/coordinatorbench"
)

// A short run on real processes. How fast they are is no matter of a test.
func TestBenchCoordinator(t *testing.T) {
	code, stdout, stderr := run(t.Context(), "bench-coordinator", "--only", "rates", "--keys", "3000", "--time", "1s", "-o", "json")
	if code != cli.OK {
		t.Fatalf("have code %d, stderr %q", code, stderr)
	}
	var have coordinatorbench.Report
	if err := json.Unmarshal([]byte(stdout), &have); err != nil {
		t.Fatalf("%v in %s", err, stdout)
	}
	if len(have.Phases) != 3 || have.Phases[0].Reports <= 0 || have.Phases[2].Seconds < have.Phases[1].Seconds/2 {
		t.Errorf("have %+v", have)
	}
	var table strings.Builder
	if err := have.WriteTable(&table); err != nil || !strings.Contains(table.String(), "3000 busy keys") {
		t.Errorf("have %v in table %s", err, table.String())
	}
}

func TestBenchCoordinatorOnBudgets(t *testing.T) {
	code, stdout, stderr := run(t.Context(), "bench-coordinator", "--only", "budgets", "--accounts", "3001", "--active", "1000",
		"--snapshot=false", "--time", "1s", "-o", "json")
	if code != cli.OK {
		t.Fatalf("have code %d, stderr %q", code, stderr)
	}
	var have coordinatorbench.Report
	if err := json.Unmarshal([]byte(stdout), &have); err != nil {
		t.Fatalf("%v in %s", err, stdout)
	}
	if b := have.Budgets; len(have.Phases) != 0 || b == nil || b.Accounts != 3001 || b.Exceptions != 0 || len(b.Phases) != 3 {
		t.Fatalf("have %s", stdout)
	}
	for _, p := range have.Budgets.Phases {
		if p.Booked <= 0 || p.Hints <= 0 || p.LogBytes <= 0 || p.BookingPause <= 0 {
			t.Errorf("have %+v", p)
		}
	}
	var table strings.Builder
	if err := have.WriteTable(&table); err != nil || !strings.Contains(table.String(), "3001 accounts") || strings.Contains(table.String(), "busy keys") {
		t.Errorf("have %v in table %s", err, table.String())
	}
}

func TestBenchCoordinatorOnCustomers(t *testing.T) {
	code, stdout, stderr := run(t.Context(), "bench-coordinator", "--only", "customers", "--accounts", "3001", "--active", "300", "--time", "1s", "-o", "json")
	if code != cli.OK {
		t.Fatalf("have code %d, stderr %q", code, stderr)
	}
	var have coordinatorbench.Report
	if err := json.Unmarshal([]byte(stdout), &have); err != nil {
		t.Fatalf("%v in %s", err, stdout)
	}
	c := have.Customers
	if have.Budgets != nil || c == nil || c.Records != 3001 || c.Imported != 300 || c.Refusal != "" || len(c.Phases) < 7 {
		t.Fatalf("have %s", stdout)
	}
	if min(c.ImportSeconds, c.Changes, c.ReachMedian, c.ExportSeconds) <= 0 || c.ReachLongest < c.ReachMedian {
		t.Errorf("have %s", stdout)
	}
	var table strings.Builder
	if err := have.WriteTable(&table); err != nil || !strings.Contains(table.String(), "3001 records") || !strings.Contains(table.String(), "all periods end") {
		t.Errorf("have %v in table %s", err, table.String())
	}
}

func TestBenchCoordinatorBadUsage(t *testing.T) {
	for _, args := range []string{"--keys 2", "--only leases", "--accounts 10", "--active 2", "--accounts 2000000 --only customers"} {
		code, stdout, stderr := run(t.Context(), strings.Fields("bench-coordinator "+args)...)
		if code != cli.Usage || !strings.Contains(stderr, strings.TrimSuffix(args, " --only customers")) || stdout != "" {
			t.Errorf("%s: have code %d, stdout %q, stderr %q", args, code, stdout, stderr)
		}
	}
}

func TestBenchCoordinatorReachesASnapshot(t *testing.T) {
	if os.Getenv("QUORATE_LONG") == "" {
		t.Skip("each node writes 256 MiB of log: set QUORATE_LONG=1")
	}
	args := strings.Fields("bench-coordinator --only budgets --accounts 3001 --active 1000 --time 1s")
	code, stdout, stderr := run(t.Context(), args...)
	if code != cli.OK || !strings.Contains(stdout, "all nodes take a snapshot") {
		t.Errorf("have code %d, stdout %q, stderr %q", code, stdout, stderr)
	}
}
