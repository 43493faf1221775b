// Command hunter runs random worlds until one breaks a promise, and prints the first broken promise
// as JSON. Package mutants builds it with a bug.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"runtime/debug"
	"slices"

	"github.com/quorate/quorate/sim"
	"github.com/quorate/quorate/sim/internal/plan"
	"github.com/quorate/quorate/sim/mutants"
)

func main() {
	first := flag.Uint64("first", 1, "the first seed")
	seeds := flag.Int("seeds", 1, "the number of seeds at most")
	budgets := flag.Bool("budgets", false, "leave out the worlds without budgets")
	companies := flag.Bool("companies", false, "leave out the worlds without a company")
	with := listFlag("with", "leave out the worlds without this feature")
	without := listFlag("without", "leave out the worlds with this feature")
	flag.Parse()
	isWanted := func(p *plan.Plan) bool {
		has := func(feature string) bool { return slices.Contains(p.Features, feature) }
		lacks := func(feature string) bool { return !has(feature) }
		if slices.ContainsFunc(*with, lacks) || slices.ContainsFunc(*without, has) {
			return false
		}
		return (p.Explore || !*budgets) && (p.Company || !*companies)
	}
	debug.SetGCPercent(1000) // a world keeps little memory, and allocates much
	if err := run(*first, *seeds, isWanted); err != nil {
		fmt.Fprintln(os.Stderr, "hunter:", err)
		os.Exit(1)
	}
}

// listFlag defines a flag that may be given several times.
func listFlag(name, usage string) *[]string {
	var values []string
	flag.Func(name, usage, func(value string) error {
		values = append(values, value)
		return nil
	})
	return &values
}

func run(first uint64, seeds int, isWanted func(*plan.Plan) bool) error {
	draw := func(seed uint64) plan.Plan {
		p := sim.Draw(seed)
		if !isWanted(&p) {
			p.Duration, p.Heal, p.Served = 1, 0, 0 // it ends before anything happens
			p.Explore = false
			p.Company = false
			p.Features = nil
		}
		return p
	}
	s, err := sim.RunSweep(context.Background(), sim.SweepOptions{First: first, Seeds: seeds, StopAtFirst: true, Plan: draw})
	if err != nil {
		return err
	}
	var trace mutants.Trace
	if len(s.Failed) > 0 {
		// Every smaller seed was run, too, so the count does not depend on the number of cores.
		r := s.Failed[0]
		trace = mutants.Trace{Seed: r.Seed, Promise: r.Violations[0].Promise, What: r.Violations[0].What}
	}
	return json.NewEncoder(os.Stdout).Encode(trace)
}
