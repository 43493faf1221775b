package console

import (
	"strings"
	"testing"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestWhyOfALocalFirstBudgetInAPartition(t *testing.T) {
	l := &quoratev1.ExplainedLimit{
		Enforcement: "local_first",
		Budget:      &quoratev1.BudgetUsage{LimitMicrotokens: 100e6, UsedMicrotokens: 40e6, LeftMicrotokens: 60e6},
		Demand:      []*quoratev1.RegionDemand{{Region: "eu", AllowanceMicrotokens: 3e6}},
		Away:        []*quoratev1.AwayRegion{{Region: "eu"}},
	}
	const want = "40 of 100 are used (40 %), and 60 are left. It is local-first: each region may spend all that"
	if have := strings.Join(describeLimit(l, nil, 0).Says, " "); !strings.HasPrefix(have, want) {
		t.Errorf("have %s\nwant %s", have, want)
	}
}

func TestWhyOfABudget(t *testing.T) {
	const rest = "7,400 of 10,000 are used (74 %), and 2,600 are left until 1 Jan 2027, 00:00 UTC. " +
		"Each region may spend this much without coordination: eu 333, us 500."
	for name, c := range map[string]struct {
		overdrawn bool
		away      bool
		want      string
	}{
		"admits": {want: rest},
		"away": {
			away: true,
			want: rest + " eu is unreachable. Its usage is added when it reconnects.",
		},
		"overdrawn": {overdrawn: true, want: "12,000 of 10,000 are used (120 %), " +
			"and 0 are left until 1 Jan 2027, 00:00 UTC."},
	} {
		l := &quoratev1.ExplainedLimit{
			Budget: &quoratev1.BudgetUsage{LimitMicrotokens: 10_000e6, UsedMicrotokens: 7400e6, LeftMicrotokens: 2600e6, WindowEndUs: 1_798_761_600e6},
			Demand: []*quoratev1.RegionDemand{
				{Region: "eu", AllowanceMicrotokens: 333.3e6},
				{Region: "us", AllowanceMicrotokens: 500e6},
			},
		}
		if c.overdrawn {
			l.Budget.UsedMicrotokens = 12_000e6
			l.Budget.LeftMicrotokens = 0
		}
		if c.away {
			l.Away = []*quoratev1.AwayRegion{{Region: "eu"}}
		}
		if have := strings.Join(describeLimit(l, nil, 0).Says, " "); have != c.want {
			t.Errorf("%s:\nhave %s\nwant %s", name, have, c.want)
		}
	}
}
