package manual

import (
	"flag"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

var update = flag.Bool("update", false, "write the charts and tables again from their result files")

// chartFrame begins each chart. It paints its own background, because the page around it may not have the theme that
// the browser reports.
const chartFrame = `<svg xmlns="http://www.w3.org/2000/svg" width="840" height="380" viewBox="0 0 840 380">
<style>
svg{color:#1f2937;font:13px system-ui,sans-serif}
rect{fill:#fff}
text,circle{fill:currentColor}
path,polyline{fill:none;stroke:currentColor}
.quorate{color:#2563eb}
.peer{color:#b45309;stroke-dasharray:6 4}
@media (prefers-color-scheme:dark){
svg{color:#e6e9ee}
rect{fill:#0f141a}
.quorate{color:#6ea0ff}
.peer{color:#f5a742}
}
</style>
<rect width="840" height="380" rx="6"/>
`

// wantChart compares a chart in sim/results with what its result file gives.
func wantChart(t *testing.T, name, want string) {
	t.Helper()
	if *update {
		harness.Write(t, "../sim/results", name, want)
	}
	if results(t, name).text != want {
		t.Errorf("%s differs from its result file: run this test with -update", name)
	}
}
