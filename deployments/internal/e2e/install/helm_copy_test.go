//go:build install

package install

import (
	"maps"
	"path/filepath"
	"testing"
)

// Users copy a chart into a repository of their own, where a link out of the chart would be broken.
func TestACopyOfAChartRenders(t *testing.T) {
	t.Parallel()
	for chart, values := range map[string]string{
		"agent":       someAgents + ",podMonitor.enabled=true",
		"coordinator": "regions.us=1,prometheusRule.enabled=true",
	} {
		original := filepath.Join("helm", chart)
		copied := filepath.Join(t.TempDir(), chart)
		output(t, "cp", "-RP", original, copied)
		if !maps.Equal(objectsAt(t, copied, "--set", values), objectsAt(t, original, "--set", values)) {
			t.Errorf("a copy of the chart %s makes other objects", chart)
		}
	}
}
