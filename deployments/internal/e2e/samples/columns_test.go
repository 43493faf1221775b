package samples

import (
	"encoding/csv"
	"os/exec"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

func TestKeyNamesDoNotRunAsSQLInTheSampleJobs(t *testing.T) {
	var export strings.Builder
	harness.Must(t, csv.NewWriter(&export).WriteAll([][]string{
		{"org", `" text); CREATE TABLE ran (); --`, "a,b", "two\nlines", strings.Repeat("x", 64), "xmin", "a); b", "limit"},
		{`a "row"`},
	}))
	awk := exec.Command("awk", "-f", "usage-history/columns.awk")
	awk.Stdin = strings.NewReader(export.String())
	have, err := awk.Output()
	harness.Must(t, err)
	const want = `"org" text, "unused,2" text, "unused,3" text, "unused,4" text, "unused,5" text, "unused,6" text, ` +
		`"a); b" text, "limit" text`
	if string(have) != want {
		t.Errorf("have %s\nwant %s", have, want)
	}
}
