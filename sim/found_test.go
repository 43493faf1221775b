package sim_test

import (
	"path/filepath"
	"testing"

	"github.com/quorate/quorate/sim"
	"github.com/quorate/quorate/sim/check/findings"
	"github.com/quorate/quorate/sim/scenario"
)

// Each file is a world that once broke a promise, as `quorate-sim replay` printed it. It stays the same when the
// generator changes.
func TestWorldsThatOnceBrokeAPromise(t *testing.T) {
	runEach(t, "testdata/found", func(t *testing.T, about string, broken []findings.Violation) {
		t.Helper()
		for _, v := range broken {
			t.Errorf("%s: %s is broken at %v: %s", about, v.Promise, v.At.Duration(), v.What)
		}
	})
}

// Each file is a world that still breaks a promise. The test keeps the list in docs/guarantees.md reproducible.
func TestWorldsThatStillBreakAPromise(t *testing.T) {
	if open, _ := filepath.Glob("testdata/open/*.yaml"); len(open) == 0 {
		t.Skip("no scenario is open")
	}
	runEach(t, "testdata/open", func(t *testing.T, about string, broken []findings.Violation) {
		t.Helper()
		if len(broken) == 0 {
			t.Errorf("it passes now: if its cause is fixed, move it to testdata/found (%s)", about)
		}
	})
}

// runEach runs each scenario of a directory as a subtest, and lets check judge it.
func runEach(t *testing.T, dir string, check func(t *testing.T, about string, broken []findings.Violation)) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "*.yaml"))
	if err != nil || len(files) == 0 {
		t.Fatalf("have %d scenarios: %v", len(files), err)
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			t.Parallel()
			s, err := scenario.Load(file)
			if err != nil {
				t.Fatal(err)
			}
			r, err := sim.Run(s.Plan, s.Seed)
			if err != nil {
				t.Fatal(err)
			}
			check(t, s.About, r.Violations)
		})
	}
}
