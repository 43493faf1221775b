package scenario

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim"
	"github.com/quorate/quorate/sim/internal/plan"
)

// What a seed has drawn can be kept as a scenario: it runs the same.
func TestADrawnPlanRunsTheSameFromItsText(t *testing.T) {
	for _, seed := range []uint64{0, 1, 2, 3, 4, 5, 6, 7, 9, 12, 13, 17} { // 12 has settlements and debts, and every fifth from 4 budgets
		plan := sim.Draw(seed)
		text := Format(plan, seed)
		s, err := Parse("drawn.yaml", text)
		if err != nil {
			t.Fatalf("seed %d: %v in\n%s", seed, err, text)
		}
		if again := Format(s.Plan, s.Seed); again != text {
			t.Fatalf("seed %d: have\n%s\nwant\n%s", seed, again, text)
		}
		want, err := sim.Run(plan, seed)
		if err != nil {
			t.Fatal(err)
		}
		have, err := sim.Run(s.Plan, s.Seed)
		if err != nil {
			t.Fatal(err)
		}
		if have.Hash != want.Hash || have.Events != want.Events || have.Messages != want.Messages {
			t.Errorf("seed %d: have hash %s, %d events, want %s, %d", seed, have.Hash, have.Events, want.Hash, want.Events)
		}
	}
}

// What `replay` prints, `run` reads.
func TestEveryDrawnPlanCanBeRead(t *testing.T) {
	for seed := range uint64(300) {
		drawn := sim.Draw(seed)
		text := Format(drawn, seed)
		s, err := Parse("drawn.yaml", text)
		if err != nil {
			t.Fatalf("seed %d: %v in\n%s", seed, err, text)
		}
		if have, want := len(s.Plan.Edited), len(drawn.Edited); have != want {
			t.Errorf("seed %d: have %d edits, want %d", seed, have, want)
		}
		if again := Format(s.Plan, s.Seed); again != text {
			t.Fatalf("seed %d: have\n%s\nwant\n%s", seed, again, text)
		}
	}
}

// Each key of a group sends its own burst, and the text of such a plan says so.
func TestBurstsOfManyKeys(t *testing.T) {
	s, err := Parse("people.yaml", `
rules: |
  domain: api
  descriptors: [{key: user, rate_limit: {unit: minute, requests_per_unit: 5}}]
keys: [{descriptor: {user: u}, count: 3}]
regions: [eu, us]
load: [{region: us, burst: {requests: 4, at: 1s, for: 2s}, cost: 2}]
duration: 9s
wrong_denials: 0
`)
	if err != nil {
		t.Fatal(err)
	}
	text := Format(s.Plan, s.Seed)
	for _, want := range []string{
		`  - {region: us, key: "user=u-1", burst: {requests: 4, at: 1s, for: 2s}, cost: 2}` + "\n",
		`  - {region: us, key: "user=u-3", burst: {requests: 4, at: 1s, for: 2s}, cost: 2}` + "\n",
		"wrong_denials: 0\n",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("have\n%s\nwant %s", text, want)
		}
	}
	again, err := Parse("again.yaml", text)
	if err != nil {
		t.Fatalf("%v in\n%s", err, text)
	}
	if have := Format(again.Plan, again.Seed); have != text {
		t.Errorf("have\n%s\nwant\n%s", have, text)
	}
	for _, p := range []plan.Plan{s.Plan, again.Plan} {
		r, err := sim.Run(p, 1)
		if err != nil {
			t.Fatal(err)
		}
		for _, k := range r.Keys {
			if k.Offered != 8*quota.Token {
				t.Errorf("have %v asked for %s, want 4 requests of 2", k.Offered, k.Key)
			}
		}
	}
}

func TestALimitByTheDayIsABudget(t *testing.T) {
	const text = "limit: {rate: 20, unit: day}\nregions: [eu, us]\n" +
		"load: [{region: eu, burst: {requests: 30, at: 0s, for: 5s}}]\nduration: 7s\n"
	s, err := Parse("day.yaml", text)
	if err != nil {
		t.Fatal(err)
	}
	r, err := sim.Run(s.Plan, 1)
	if err != nil {
		t.Fatal(err)
	}
	if k := r.Keys[0]; !k.Budget || k.Admitted != 20*quota.Token || r.Broken() {
		t.Errorf("have budget %v, %v admitted, %v; want 20", k.Budget, k.Admitted, r.Violations)
	}
}
