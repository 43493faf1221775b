package agentbench

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/sim/bench/agentbench/internal/load"
)

func roundsOf(us ...float64) (rounds []JobRound) {
	for _, all := range us {
		rounds = append(rounds, JobRound{JobFigures: JobFigures{AllUS: all}, Requests: 1000})
	}
	return rounds
}

func TestAJobIsComparedRoundByRound(t *testing.T) {
	rows := []JobResult{ // the ratio of the medians is 2
		{System: Quorate, Rounds: roundsOf(40, 30, 90)},
		{System: Peer, Rounds: roundsOf(10, 20, 30)},
	}
	summarize(rows)
	want := []JobRatio{{To: Peer, Median: 3, Least: 1.5, Most: 4, Clean: true}}
	if !slices.Equal(rows[0].Ratios, want) || rows[0].AllUS != 40 || rows[1].AllUS != 20 {
		t.Errorf("want 40 us, 20 us and %+v, have %+v", want, rows)
	}
}

func TestARoundThatIsNotCleanIsReported(t *testing.T) {
	for _, tt := range []struct {
		flaw JobRound
		want string
	}{
		{JobRound{Denied: 1}, "1 denied"},
		{JobRound{Unlimited: 2}, "2 without a limit"},
		{JobRound{WithoutRedis: 3, Unbounded: 4}, "3 decided without Redis, 4 admitted by a policy"},
	} {
		rows := []JobResult{
			{Job: "real job", System: Quorate, Rounds: roundsOf(10, 10, 10)},
			{Job: "real job", System: Peer, Rounds: roundsOf(20, 20, 20)},
		}
		rows[0].Rounds[1] = tt.flaw
		summarize(rows)
		var table strings.Builder
		if err := (Report{Jobs: rows}).WriteTable(&table); err != nil {
			t.Fatal(err)
		}
		const marks = 3 // at the row, at the ratio, and at the round
		named := strings.Contains(table.String(), "real job, quorate: round 2 is NOT CLEAN: "+tt.want)
		if !named || strings.Count(table.String(), "NOT CLEAN") != marks {
			t.Errorf("want %q and %d marks in\n%s", tt.want, marks, table.String())
		}
	}
}

func TestFallbacksAreCounted(t *testing.T) {
	var have fallbacks
	have.count(`# HELP quorate_decisions_total Decisions, as with reason="store_degraded" 7
quorate_decisions_total{decision="ok",reason="standing_share",rule="r"} 90
quorate_decisions_total{decision="ok",reason="store_degraded",rule="r"} 1e+06
quorate_decisions_total{decision="over",reason="store_degraded",rule="r"} 5
quorate_unbounded_admissions_total{policy="on_disconnect_allow",rule="r"} 3
`)
	if want := (fallbacks{withoutRedis: 1_000_005, unbounded: 3}); have != want {
		t.Errorf("want %+v, have %+v", want, have)
	}
}

// keysAsked is a client that counts the distinct keys of its requests. It serves one caller.
type keysAsked map[string]bool

func (k keysAsked) Ask(_ context.Context, _ int, r load.Request) (load.Answer, error) {
	k[r.Entries[0].Value] = true
	return load.Admitted, nil
}

func (keysAsked) Close() error { return nil }

func TestTheWarmUpUsesEveryKeyInEveryRegion(t *testing.T) {
	const keys = 10
	regions := []keysAsked{{}, {}, {}}
	d := deployment{setup: inRegions, warm: map[limits]int{}}
	for _, region := range regions {
		d.servers = append(d.servers, &system{client: region})
	}
	if err := d.warmUp(t.Context(), job{limits: rateAndBudget, keys: keys, callers: 1}, time.Hour); err != nil {
		t.Fatal(err)
	}
	for i, region := range regions {
		if len(region) != keys || d.warm[rateAndBudget] != keys {
			t.Errorf("region %d has seen %d keys, and %d count as warm", i, len(region), d.warm[rateAndBudget])
		}
	}
}

func TestSystemsTakeTurnsAtBeingFirst(t *testing.T) {
	first, second := turns(3, 0), turns(3, 1)
	if !slices.Equal(first, []int{0, 1, 2}) || !slices.Equal(second, []int{2, 1, 0}) {
		t.Errorf("have %v and then %v", first, second)
	}
}

func TestEachRowOfTheSummaryDividesItsOwnFigure(t *testing.T) {
	var rows []JobResult
	for _, j := range (JobConfig{Jobs: Jobs(), Peer: "peer", Baseline: "old"}).plan() {
		figures := JobFigures{AllUS: 2, RedisUS: 3, IdleCores: 4}
		for _, e := range j.entrants {
			rows = append(rows, JobResult{Job: j.name, System: e.name, Rounds: []JobRound{{JobFigures: figures}}})
			figures = JobFigures{AllUS: 1, RedisUS: 1, IdleCores: 1}
		}
	}
	var table strings.Builder
	writeSummary(&table, rows)
	for _, row := range summaryRows {
		want := row.title + "\t2.00"
		switch {
		case strings.Contains(row.title, "Redis time"):
			want = row.title + "\t3.00"
		case strings.Contains(row.title, "idle"):
			want = row.title + "\t4.00"
		}
		if !strings.Contains(table.String(), want) {
			t.Errorf("want %q in\n%s", want, table.String())
		}
	}
}
