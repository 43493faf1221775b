//go:build promtool

package samples

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// prometheus is a real server with the sample alerts. It scrapes and evaluates every second.
type prometheus struct{ url, dir string }

const prometheusConfig = `
global: {scrape_interval: 1s, evaluation_interval: 1s}
rule_files: [%q]
scrape_configs:
  - {job_name: quorate-coordinator, honor_labels: %t, file_sd_configs: [{files: [coordinators.yaml]}]}
  - {job_name: quorate-agent, honor_labels: %t, file_sd_configs: [{files: [agents.yaml]}]}
`

// startPrometheus starts a server without targets.
func startPrometheus(t *testing.T) prometheus {
	t.Helper()
	rules, err := filepath.Abs("prometheus/alerts.yaml")
	harness.Must(t, err)
	address := harness.Address(t)
	p := prometheus{url: "http://" + address, dir: t.TempDir()}
	honors := honorLabels(t, harness.Read(t, "prometheus/prometheus.yaml"))
	config := fmt.Sprintf(prometheusConfig, rules, honors["quorate-coordinator"], honors["quorate-agent"])
	harness.Write(t, p.dir, "prometheus.yaml", config)
	harness.Launch(t, p.dir, nil, "prometheus", "--config.file", filepath.Join(p.dir, "prometheus.yaml"),
		"--storage.tsdb.path=data", "--web.listen-address", address)
	return p
}

// scrape sets the addresses of the "agents" or "coordinators". Like many real targets they have a label `region`,
// which must not hide quorate's.
func (p prometheus) scrape(t *testing.T, kind string, addresses []string) {
	t.Helper()
	targets := fmt.Sprintf(`[{labels: {region: us-east-1}, targets: ["%s"]}]`, strings.Join(addresses, `", "`))
	harness.Write(t, p.dir, kind+".yaml", targets)
}

// get decodes the data of an API response.
func (p prometheus) get(path string, data any) error {
	response, err := http.Get(p.url + "/api/v1/" + path)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	body := struct {
		Error string
		Data  any
	}{Data: data}
	if err := json.NewDecoder(response.Body).Decode(&body); err != nil {
		return fmt.Errorf("%s: %w", response.Status, err)
	}
	if body.Error != "" {
		return fmt.Errorf("%s: %s", response.Status, body.Error)
	}
	return nil
}

type series struct {
	labels map[string]string
	value  float64
}

// query evaluates an expression now.
func (p prometheus) query(expression string) ([]series, error) {
	var data struct {
		Result []struct {
			Metric map[string]string
			Value  [2]any
		}
	}
	if err := p.get("query?query="+url.QueryEscape(expression), &data); err != nil {
		return nil, fmt.Errorf("%s: %w", expression, err)
	}
	var all []series
	for _, r := range data.Result {
		value, err := strconv.ParseFloat(fmt.Sprint(r.Value[1]), 64)
		if err != nil {
			return nil, err
		}
		all = append(all, series{r.Metric, value})
	}
	return all, nil
}

// activeAlerts returns the summaries of pending and firing alerts, by name. Every rule must have been evaluated.
func (p prometheus) activeAlerts() (map[string][]string, error) {
	var data struct {
		Groups []struct {
			Rules []struct {
				Name, Health, LastError string
				Alerts                  []alert
			}
		}
	}
	if err := p.get("rules", &data); err != nil {
		return nil, err
	}
	if len(data.Groups) != 1 {
		return nil, fmt.Errorf("have %d groups of rules, want 1", len(data.Groups))
	}
	active := map[string][]string{}
	for _, rule := range data.Groups[0].Rules {
		if rule.Health != "ok" {
			return nil, fmt.Errorf("%s is %s: %s", rule.Name, rule.Health, rule.LastError)
		}
		for _, a := range rule.Alerts {
			active[rule.Name] = append(active[rule.Name], a.Annotations.Summary)
		}
	}
	return active, nil
}
