package manual

import (
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// A page's output matches another run's, but not one that says something else.
func TestWhatMayVaryInAnOutput(t *testing.T) {
	for _, tt := range []struct {
		reason, varies, shown, printed string
		want                           bool
	}{
		{"column widths", "", "n1  leader", "n1     leader", true},
		{"a word", "", "n1 leader", "n1 follower", false},
		{"a number", "", "left 150 of 1000", "left 15 of 1000", false},
		{"a long number is no id", "", "limit 1000000000", "limit 2000000000", false},
		{"a missing line", "", "a 1s\nb 2s", "a 1s", false},
		{"an extra line", "", "a 1s", "a 1s\nb 2s", false},
		{"a time", "", "as of 2026-12-08T09:00:00Z", "as of 2027-01-01T10:11:12Z", true},
		{"a time in words", "", "until 2 Jan 2027, 15:04 UTC", "until 28 Feb 2027, 01:00 UTC", true},
		{"a word for a time", "", "until 2026-12-08T09:00:00Z", "until never", false},
		{"a duration", "", "0.1s ago, in 1 second", "1m15s ago, in 3 minutes", true},
		{"an age", "", "denied a moment ago", "denied 4 seconds ago", true},
		{"the period of a limit", "", "5 per 10 minutes", "5 per 20 minutes", false},
		{"a duration in JSON", "", `{"left":4,"wait_ms":12}`, `{"left":4,"wait_ms":340}`, true},
		{"a header", "", "Retry-After: 12", "Retry-After: 11", true},
		{"an id of digits", "", "hash 00c0ffee00c0", "hash 123456789012", true},
		{"addresses", "", "localhost:7600 c1.example.com:7601", "127.1.2.3:17600 c1.example.com:9601", true},
		{"a client's address", "", "ip=10.0.0.7", "ip=10.0.0.8", false},
		{"a version", "", "n1: v0.10.0", "n1: 0.10.0-0.g1234abcd-dirty", true},
		{"an ellipsis", "", "applied, …", "applied, in effect", true},
		{"noted numbers", "numbers", "88 % 14.6", "9 % 0", true},
		{"a name among noted numbers", "numbers", "n1 14.6", "n2 14.6", false},
		{"a noted pattern", `n[123]; \d+ %`, "leader n1, 88 %, 3 voters", "leader n3, 9 %, 3 voters", true},
		{"beside a noted pattern", "n[123]", "leader n1, 3 voters", "leader n3, 2 voters", false},
		{"the order", "", "eu\nus", "us\neu", false},
		{"a noted order", "order", "eu 1s\nus 2s", "us 3s\neu 4s", true},
		{"an extra line in a noted order", "order", "eu\nus", "us\neu\neu", false},
	} {
		text := "```console\n$ command \\\n    --flag\n" + tt.shown + "\n```\n"
		if tt.varies != "" {
			text = "<!-- varies: " + tt.varies + " -->\n" + text
		}
		shown := harness.Blocks("page.md", text)[0].Commands(t)[0]
		if have := shown.Matches(tt.printed); have != tt.want {
			t.Errorf("%s: %q for %q: have %t, want %t", tt.reason, tt.printed, tt.shown, have, tt.want)
		}
	}
}
