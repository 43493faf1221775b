package telemetry

import (
	"log/slog"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/quorate/quorate/coordinator/rules"
)

func TestQuietLetsOneLineThrough(t *testing.T) {
	var q Sampler
	now := time.Unix(1000, 0)
	if _, ok := q.Sample(now); !ok {
		t.Error("the first line was held back")
	}
	for range 3 {
		if _, ok := q.Sample(now.Add(time.Second)); ok {
			t.Error("a line too many")
		}
	}
	if untold, ok := q.Sample(now.Add(sampleEvery)); !ok || untold != 3 {
		t.Errorf("want 3 lines held back, have %d, %v", untold, ok)
	}
}

func TestUnmatchedShapesAreToldOnceAndBounded(t *testing.T) {
	out := new(strings.Builder)
	u := unmatchedLog{log: slog.New(slog.NewTextHandler(out, nil))}
	for range 3 {
		u.saw("api", []rules.Entry{{Key: "token", Value: "hunter2"}}, false)
		u.saw("nope", nil, true)
	}
	if text := out.String(); strings.Count(text, "\n") != 2 || strings.Contains(text, "hunter2") {
		t.Errorf("have:\n%s", text)
	}
	for i := range 10 * maxShapes {
		u.saw("api", []rules.Entry{{Key: strings.Repeat("x", i)}}, false)
	}
	if have := strings.Count(out.String(), "\n"); have != maxShapes {
		t.Errorf("want %d lines, have %d", maxShapes, have)
	}
}

func TestLoggedValuesAreShortAndText(t *testing.T) {
	for _, c := range []struct{ why, text, want string }{
		{"as it is", "/a b", "/a b"},
		{"at the limit", strings.Repeat("x", 8), "xxxxxxxx"},
		{"longer", strings.Repeat("x", 9), "xxxxxxxx…"},
		{"cut within a character", "xxxxxxxü", "xxxxxxx\uFFFD…"},
		{"no text", "a\xff\xfeb", "a\uFFFDb"},
	} {
		if have := shortened(c.text, 8); have != c.want || !utf8.ValidString(have) {
			t.Errorf("%s: have %q, want %q", c.why, have, c.want)
		}
	}
}
