package access

import (
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

func TestEditsOfTheTokenFile(t *testing.T) {
	for _, tt := range []struct {
		text    string
		want    []string
		warning string
	}{
		{"OLD\nNEW\n", []string{"OLD", "NEW"}, ""},
		{"OLD # until May\nNEW\t#\tnew # one\nN#W #\n", []string{"OLD", "NEW", "N#W"}, ""},
		{"NEW #a\nNEW# b\n", []string{"NEW #a", "NEW# b"}, "white space"},
		{"#OLD\n", []string{"#OLD"}, "begins with #"},
		{"OLDNEW\n", []string{"OLDNEW"}, "line break"},
		{"# withdrawn\n# OLD\n", nil, "only comments"},
		{"# client tokens\n", nil, "only comments"},
		{"##", nil, "only comments"},
		{"", []string{"OLD"}, "earlier tokens stay"},
		{" \n", []string{"OLD"}, "earlier tokens stay"},
	} {
		synctest.Test(t, func(t *testing.T) {
			var log strings.Builder
			file := &tokens{
				configured: func() string { return "OLD" }, reread: func() string { return tt.text }, allowWeak: true,
				log: slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn})),
			}
			go file.watch(t.Context())
			time.Sleep(5 * rereadAfter)
			synctest.Wait()
			logged := log.String()
			isOnce := strings.Count(logged, "\n") == min(len(tt.warning), 1)
			if !isOnce || !strings.Contains(logged, tt.warning) || strings.Contains(logged, "OLD") {
				t.Errorf("%q: have the log %q, want %q", tt.text, logged, tt.warning)
			}
			if have := file.current(); !slices.Equal(have, tt.want) || file.accept("Bearer ") {
				t.Errorf("%q: have %q, want %q", tt.text, have, tt.want)
			}
		})
	}
}

func TestAWeakTokenGetsOneWarningAndStillWorks(t *testing.T) {
	const strong = "4f1c9a7be02d8356"
	for _, tt := range []struct {
		text, token string
		warnings    int
	}{
		{strong, strong, 0},
		{"# short\n" + strong + " # new\n", strong, 0},
		{"s3cret", "s3cret", 1},
		{strong + "\n---\n", "---", 1},
		{"====================", "====================", 1},
	} {
		text := func() string { return tt.text }
		for _, reread := range []func() string{nil, text} {
			var log strings.Builder
			p := New(Config{
				Tokens: text, RereadTokens: reread,
				Logger: slog.New(slog.NewTextHandler(&log, nil)), Registerer: prometheus.NewRegistry(),
			})
			accepted := p.tokens.accept("Bearer " + tt.token)
			logged := log.String()
			if !accepted || strings.Count(logged, "very short") != tt.warnings || strings.Contains(logged, tt.token) {
				t.Errorf("%q, in a file %v: accepted %v, with the log %q", tt.text, reread != nil, accepted, logged)
			}
		}
	}
}

func TestATokenFromAVariableHasNoComment(t *testing.T) {
	variable := &tokens{configured: func() string { return "a # b" }, log: slog.New(slog.DiscardHandler)}
	if !variable.accept("Bearer a # b") || variable.accept("Bearer a") {
		t.Errorf("have %q", variable.current())
	}
}
