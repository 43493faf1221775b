//go:build install

package install

import (
	"maps"
	"path/filepath"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// chartReleases has the commits of the releases, the oldest first.
var chartReleases = []string{
	"2816024", "1369d76a", "5409220f", "90ba8823", "ce427873", "3dd12798", "07559a02", "1a2c9c2d", "d24fc721",
	"41fc1d2d", "1e72dec5",
}

func TestValuesOfEveryReleaseWork(t *testing.T) {
	t.Parallel()
	for _, commit := range chartReleases {
		old := harness.ReleasedCharts(t, commit)
		for chart, values := range leastValues {
			file := filepath.Join(old, chart, "values.yaml")
			given := objects(t, chart, "--values", file, "--set", values)

			// With --reuse-values, the old values also replace the chart's defaults, so newer keys are missing.
			dir := t.TempDir()
			output(t, "tar", "-xf", released(t, chart+"_chart.tgz"), "-C", dir, "--strip-components=1")
			output(t, "cp", file, dir)
			if reused := objectsAt(t, dir, "--set", values); !maps.Equal(given, reused) {
				t.Errorf("%s of %s: as a file, its values make\n%v\nand reused\n%v", chart, commit, given, reused)
			}
		}
	}
}

// So no immutable field changes, and no pod restarts, least of all the built-in Redis.
func TestUnchangedValuesKeepTheObjectsOfTheLastRelease(t *testing.T) {
	t.Parallel()
	old := harness.ReleasedCharts(t, chartReleases[len(chartReleases)-1])
	for chart, values := range leastValues {
		flags := []string{"--values", podValues, "--set", values + ",image=pinned"}
		now := objects(t, chart, flags...)
		for name, want := range objectsAt(t, filepath.Join(old, chart), flags...) {
			if have := now[name]; have != want {
				t.Errorf("%s: have\n%s\nwant\n%s", name, have, want)
			}
		}
	}
}
