package console

import (
	"strings"
	"testing"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestWhyOfABudget(t *testing.T) {
	const resets = " / Resets: 1 Jan 2027, 00:00 UTC"
	const rest = "Usage: 7,400 of 10,000 are used (74 %), and 2,600 are left" + resets
	for name, c := range map[string]struct {
		overdrawn bool
		away      bool
		want      string
	}{
		"admits": {want: rest},
		"away": {
			away: true,
			want: rest + " / Not counted: eu is unreachable; its usage is added when it reconnects",
		},
		"overdrawn": {overdrawn: true, want: "Usage: 12,000 of 10,000 are used (120 %), and 0 are left" + resets},
	} {
		l := &quoratev1.ExplainedLimit{
			Budget: &quoratev1.BudgetUsage{LimitMicrotokens: 10_000e6, UsedMicrotokens: 7400e6, LeftMicrotokens: 2600e6, WindowEndUs: 1_798_761_600e6},
		}
		if c.overdrawn {
			l.Budget.UsedMicrotokens = 12_000e6
			l.Budget.LeftMicrotokens = 0
		}
		if c.away {
			l.Away = []*quoratev1.AwayRegion{{Region: "eu"}}
		}
		if have := factsText(describeLimit(l, nil, 0)); have != c.want {
			t.Errorf("%s:\nhave %s\nwant %s", name, have, c.want)
		}
	}
}

func TestListAndPanelShowLimitAndBalance(t *testing.T) {
	for _, tt := range []struct {
		b            *quoratev1.BudgetUsage
		terms, facts string
	}{
		{
			&quoratev1.BudgetUsage{
				Period: "2 weeks", OwnLimit: true, LimitMicrotokens: 500e6, UsedMicrotokens: 500e6,
				BalanceMicrotokens: 80e6, LeftMicrotokens: 80e6,
			},
			"custom 500 in 2 weeks + 80 balance",
			"Usage: 500 of 500 are used (100 %), and 80 are left with the balance of 80 / Limit: custom",
		},
		{
			&quoratev1.BudgetUsage{Period: "month", BalanceMicrotokens: 80e6, LeftMicrotokens: 80e6},
			"0 a month + 80 balance", "Usage: 0 of 0 are used (0 %), and 80 are left with the balance of 80 /",
		},
		{
			&quoratev1.BudgetUsage{Prepaid: true, BalanceMicrotokens: 1200e6, LeftMicrotokens: 1200e6},
			"prepaid, 1,200 balance", "Usage: The balance is 1,200 /",
		},
		{
			&quoratev1.BudgetUsage{Prepaid: true, BalanceMicrotokens: -900_000},
			"prepaid, -0.9 balance", "Usage: The balance is -0.9 /",
		},
		{
			&quoratev1.BudgetUsage{
				Period: "month", WindowEndUs: 1,
				LimitMicrotokens: 1500e6, UsedMicrotokens: 1499.2e6, LeftMicrotokens: 0.8e6,
			},
			"1,500 a month", "Usage: 1,499.2 of 1,500 are used (100 %), and 0.8 are left /",
		},
		{
			&quoratev1.BudgetUsage{Prepaid: true, BalanceMicrotokens: -300e6},
			"prepaid, -300 balance", "Usage: The balance is -300 /",
		},
	} {
		activity := &quoratev1.ActivityResponse{Chart: &quoratev1.Chart{Key: &quoratev1.KeyActivity{}}}
		have := describeLimit(&quoratev1.ExplainedLimit{Budget: tt.b}, activity, 0)
		if facts := factsText(have); have.Row.Terms != tt.terms || !strings.HasPrefix(facts, tt.facts) {
			t.Errorf("have %q and %q\nwant %q and %q", have.Row.Terms, facts, tt.terms, tt.facts)
		}
	}
}
