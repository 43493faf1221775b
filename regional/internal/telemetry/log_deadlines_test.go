package telemetry

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

func TestShortDeadlinesAreLoggedOnceIfMostStrictChecksHaveThem(t *testing.T) {
	strict := []enforce.Status{{Limit: &rules.Limit{}}}
	localRate := []enforce.Status{{Limit: &rules.Limit{}}}
	localRate[0].Limit.Whole = true
	localBudget := []enforce.Status{{Limit: &rules.Limit{Enforcement: rules.EnforcementLocalFirst}}}
	shadow := []enforce.Status{{Limit: &rules.Limit{}, Rule: &rules.Rule{Shadow: true}}}
	short, cancelShort := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancelShort()
	long, cancelLong := context.WithTimeout(t.Context(), time.Hour)
	defer cancelLong()
	callers := map[rune]context.Context{'s': short, 'l': long, '-': t.Context()}
	for _, tt := range []struct {
		name             string
		statuses, limits []enforce.Status
		deadlines        string
		want             int
	}{
		{"all", strict, nil, strings.Repeat("s", 500), 1},
		{"most", strict, nil, strings.Repeat("ssl", 500), 1},
		{"half", strict, nil, strings.Repeat("ssl-", 500), 0},
		{"a few", strict, nil, "sssss", 0},
		{"a burst", strict, nil, strings.Repeat("l", 9000) + strings.Repeat("s", 500), 0},
		{"a changed timeout", strict, nil, strings.Repeat("l", 9000) + strings.Repeat("s", 2000), 1},
		{"a strict limit that does not decide", localRate, strict, strings.Repeat("s", 500), 1},
		{"local-first", localRate, localBudget, strings.Repeat("s", 500), 0},
		{"shadow mode", shadow, nil, strings.Repeat("s", 500), 0},
		{"no rule", []enforce.Status{{}}, nil, strings.Repeat("s", 500), 0},
	} {
		var text strings.Builder
		logger := slog.New(slog.NewTextHandler(&text, nil))
		var l deadlineLog
		d := enforce.Decision{Statuses: tt.statuses, Limits: tt.limits}
		for _, kind := range tt.deadlines {
			l.saw(logger, &enforce.Request{}, &d, l.isShort(callers[kind]))
		}
		if have := strings.Count(text.String(), "too short a deadline"); have != tt.want {
			t.Errorf("%s: have %d warnings, want %d", tt.name, have, tt.want)
		}
	}
}
