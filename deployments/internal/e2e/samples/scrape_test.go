package samples

import (
	"maps"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// honorLabels returns that setting of each job in a configuration of Prometheus.
func honorLabels(t *testing.T, text string) map[string]bool {
	t.Helper()
	var config struct {
		Jobs []struct {
			Name   string `yaml:"job_name"`
			Honors bool   `yaml:"honor_labels"`
		} `yaml:"scrape_configs"`
	}
	harness.Must(t, yaml.Unmarshal([]byte(text), &config))
	all := map[string]bool{}
	for _, job := range config.Jobs {
		all[job.Name] = job.Honors
	}
	return all
}

// TestPrometheusShowsTheStateOfACluster shows that the alerts work with the sample's job names and honor_labels.
func TestTheGuidesScrapeLikeTheSample(t *testing.T) {
	want := honorLabels(t, harness.Read(t, "prometheus/prometheus.yaml"))
	const ofInit = "../cmd/quoratectl/internal/site/templates/prometheus.yaml"
	if have := honorLabels(t, harness.Read(t, ofInit)); !maps.Equal(have, want) {
		t.Errorf("%s has the jobs %v, and the sample %v", ofInit, have, want)
	}

	var monitor yaml.Node
	harness.Must(t, yaml.Unmarshal([]byte(harness.Read(t, "envoy-gateway/podmonitor.yaml")), &monitor))
	endpoint := at[[]struct {
		Honors      bool `yaml:"honorLabels"`
		Relabelings []map[string]string
	}](t, &monitor, "spec.podMetricsEndpoints")[0]
	job := map[string]string{"targetLabel": "job", "replacement": "quorate-agent"}
	if endpoint.Honors != want["quorate-agent"] || !maps.Equal(endpoint.Relabelings[0], job) {
		t.Errorf("Envoy Gateway's PodMonitor has %+v", endpoint)
	}
}
