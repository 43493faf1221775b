package access

import (
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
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
				configured: func() string { return "OLD" }, reread: func() string { return tt.text },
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

func TestATokenFromAVariableHasNoComment(t *testing.T) {
	variable := &tokens{configured: func() string { return "a # b" }, log: slog.New(slog.DiscardHandler)}
	if !variable.accept("Bearer a # b") || variable.accept("Bearer a") {
		t.Errorf("have %q", variable.current())
	}
}
