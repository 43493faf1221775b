package revokedfile

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestTheListFollowsItsFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "revoked")
	var log strings.Builder
	logger := slog.New(slog.NewTextHandler(&log, nil))
	write := func(text string) { os.WriteFile(path, []byte(text), 0o600) }
	synctest.Test(t, func(t *testing.T) {
		if _, err := Watch(t.Context(), path, logger); err == nil {
			t.Error("a missing file is accepted at the start")
		}
		write("reader/a")
		list, err := Watch(t.Context(), path, logger)
		if err != nil {
			t.Fatal(err)
		}
		expect := func(what string, polls time.Duration, want int, wantProblem bool) {
			time.Sleep(polls * pollInterval)
			synctest.Wait()
			if have, _, problem := list.Status(); have != want || (problem != "") != wantProblem {
				t.Errorf("%s: have %d entries and the problem %q", what, have, problem)
			}
		}
		write("")
		expect("while it is rewritten", 1, 1, false)
		write("\xff\xfe1\x00\n\x002\x00")
		expect("in UTF-16", 2, 2, false)
		os.Remove(path)
		expect("removed", 10, 2, true)
		write("")
		expect("emptied", 2, 0, false)
	})
	for _, want := range []string{"stay in effect", "entry=reader/a", `entry="serial=01"`, `entry="serial=02"`} {
		if strings.Count(log.String(), want) != 1 {
			t.Errorf("want one warning with %s, have\n%s", want, &log)
		}
	}
}
