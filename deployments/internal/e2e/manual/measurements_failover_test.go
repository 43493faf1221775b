package manual

import (
	"regexp"
	"strings"
	"testing"
)

func TestTheGameDayIsTheRecordedOne(t *testing.T) {
	p := readPage(t, measurements)
	gap := regexp.MustCompile(`  +`)
	for line := range strings.Lines(results(t, "game-day.txt").one(`(?s)^(limit  .*?)\n\n`)) {
		p.says(t, "| %s |", gap.ReplaceAllString(strings.TrimSpace(line), " | "))
	}
}
