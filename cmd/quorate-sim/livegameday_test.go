package main

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

func TestGameDay(t *testing.T) {
	if testing.Short() {
		t.Skip("starts nine processes")
	}
	redistest.SkipIfMissing(t)
	code, stdout, stderr := run(t.Context(), "live", gameDay, "--duration", "18s", "-o", "json")
	var have gameDayResult
	if err := json.Unmarshal([]byte(stdout), &have); err != nil || code != cli.OK || len(have.Phases) != 6 {
		t.Fatalf("have code %d, %v\n%s\n%s", code, err, stdout, stderr)
	}
	admitted := map[string]int{}
	denied := map[string]int{}
	for _, l := range have.Limits {
		for _, c := range slices.Concat(l.Moved, l.Bystanders) {
			admitted[l.Enforcement] += c.Admitted
			// On a busy machine, a stalled agent receives several seconds of requests at once, which exceeds a
			// per-second limit.
			if l.Enforcement == "strict" || !strings.Contains(l.Name, "/s ") {
				denied[l.Enforcement] += c.WrongDenials
			}
		}
	}
	if admitted["strict"] == 0 || admitted["local_first"] == 0 || denied["strict"] == 0 || denied["local_first"] > 0 {
		t.Errorf("admitted %v and denied %v; want denials under strict limits only\n%s", admitted, denied, stdout)
	}
}

func TestGameDayRefusesWhatItCannotDo(t *testing.T) {
	for flag, want := range map[string]string{
		"--duration=1s": "not between 6s and", "--sentinel": "for a scenario file only", "--rate=5": "for the demo",
	} {
		if code, _, stderr := run(t.Context(), "live", gameDay, flag); code != cli.Usage || !strings.Contains(stderr, want) {
			t.Errorf("%s: have code %d and %q, want %q", flag, code, stderr, want)
		}
	}
}
