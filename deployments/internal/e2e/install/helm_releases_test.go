//go:build install

package install

import (
	"maps"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

func TestValuesOfThePreviousReleaseWork(t *testing.T) {
	t.Parallel()
	old := harness.ReleasedCharts(t, harness.PreviousRelease)
	for chart, values := range leastValues {
		file := filepath.Join(old, chart, "values.yaml")
		given := objects(t, chart, "--values", file, "--set", values)

		// With --reuse-values, the old values also replace the chart's defaults, so newer keys are missing.
		dir := t.TempDir()
		output(t, "tar", "-xf", released(t, chart+"_chart.tgz"), "-C", dir, "--strip-components=1")
		output(t, "cp", file, dir)
		if reused := objectsAt(t, dir, "--set", values); !maps.Equal(given, reused) {
			t.Errorf("%s: as a file, its values make\n%v\nand reused\n%v", chart, given, reused)
		}
	}
}

// So no immutable field changes, and no pod restarts, least of all the built-in Redis.
func TestUnchangedValuesKeepTheObjectsOfTheLastRelease(t *testing.T) {
	t.Parallel()
	old := harness.ReleasedCharts(t, harness.PreviousRelease)
	for chart, values := range leastValues {
		flags := []string{"--values", podValues, "--set", values + ",image=pinned"}
		now := objects(t, chart, flags...)
		for name, want := range objectsAt(t, filepath.Join(old, chart), flags...) {
			if name == "Deployment/q-redis" && !strings.Contains(want, "--appendonly") {
				continue // the changelog announces this restart
			}
			if strings.Contains(want, "helm.sh/hook: pre-upgrade") {
				continue // each upgrade creates it anew
			}
			if have := now[name]; have != want {
				t.Errorf("%s: have\n%s\nwant\n%s", name, have, want)
			}
		}
	}
}

func TestTheBuiltInRedisKeepsItsDataThroughARestart(t *testing.T) {
	t.Parallel()
	redis := objects(t, "agent", "--set", someAgents)["Deployment/q-redis"]
	for _, want := range []string{"--appendonly", "mountPath", "emptyDir"} {
		if !strings.Contains(redis, want) {
			t.Errorf("want %s in\n%s", want, redis)
		}
	}
}
