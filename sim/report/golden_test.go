package report

import (
	"bytes"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim"
	"github.com/quorate/quorate/sim/scenario"
)

var update = flag.Bool("update", false, "rewrite ../testdata/*.txt with what happens now")

// customers are invented scenarios of single users, each with the wrong denials that it may
// have.
const customers = "../testdata/customers/*.yaml"

func files(t *testing.T, pattern string) []string {
	t.Helper()
	all, err := filepath.Glob(pattern)
	if err != nil || len(all) == 0 {
		t.Fatalf("no scenarios in %s: %v", pattern, err)
	}
	return all
}

// Customers are served whenever their requests come: a seed draws the moments. All seeds together may deny a
// thousandth of the requests more than a scenario allows, because a few denials in a hundred runs are hard to find.
func TestCustomersAreServedWithEverySeed(t *testing.T) {
	seeds := customerSeeds()
	for _, file := range files(t, customers) {
		t.Run(filepath.Base(file), func(t *testing.T) {
			t.Parallel()
			s, err := scenario.Load(file)
			if err != nil {
				t.Fatal(err)
			}
			if s.Plan.WrongDenials == nil {
				t.Fatal("does not say how many wrong denials there may be")
			}
			most := quota.Tokens(seeds) * *s.Plan.WrongDenials
			var denied, offered quota.Tokens
			var where []int
			for seed := range seeds {
				result, err := sim.Run(s.Plan, uint64(seed))
				if err != nil {
					t.Fatal(err)
				}
				for _, k := range result.Keys {
					denied, offered = denied+k.WrongDenials, offered+k.Offered
				}
				for _, v := range result.Violations {
					if v.Promise != "Denials" {
						t.Errorf("seed %d: %s is broken: %s", seed, v.Promise, v.What)
						continue
					}
					where = append(where, seed)
				}
			}
			if denied > most+offered/1000 {
				t.Errorf("%v of %v tokens were wrongly denied, and %v may be: seeds %v", denied, offered, most, where)
			}
		})
	}
}

func customerSeeds() int {
	if os.Getenv("QUORATE_LONG") != "" {
		return 100
	}
	return 5
}

// Every scenario gives the report that lies beside it, bit for bit, and keeps every
// promise. Review a change of it as a drawing: does anybody starve, does a lease
// swing?
func TestScenarios(t *testing.T) {
	for _, file := range append(files(t, "../testdata/*.yaml"), files(t, customers)...) {
		golden := strings.TrimSuffix(file, ".yaml") + ".txt"
		t.Run(filepath.Base(file), func(t *testing.T) {
			t.Parallel()
			s, err := scenario.Load(file)
			if err != nil {
				t.Fatal(err)
			}
			s.Plan.KeepLeases = true
			result, err := sim.Run(s.Plan, s.Seed)
			if err != nil {
				t.Fatal(err)
			}
			var have bytes.Buffer
			if err := (Run{About: s.About, Plan: s.Plan, Result: result}).Write(&have); err != nil {
				t.Fatal(err)
			}
			for i, line := range strings.Split(have.String(), "\n") {
				if len(line) > 80 {
					t.Errorf("line %d has %d columns: %s", i+1, len(line), line)
				}
			}
			if result.Broken() {
				t.Errorf("a promise was broken: %v", result.Violations)
			}
			if *update {
				if err := os.WriteFile(golden, have.Bytes(), 0o644); err != nil {
					t.Fatal(err)
				}
				return
			}
			want, err := os.ReadFile(golden)
			if err != nil {
				t.Fatal(err)
			}
			if have.String() != string(want) {
				t.Errorf("%s differs; run with -update and review the diff. Have:\n%s", golden, have.String())
			}
		})
	}
}
