//go:build promtool

package samples

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// dashboard stands in for Grafana: it fills in the variables and legends of grafana/quorate.json.
type dashboard struct {
	Templating struct{ List []variable }
	Panels     []struct {
		Title, Type string
		Targets     []struct {
			Expr, LegendFormat string
			Instant            bool
		}
	}
}

type variable struct{ Name, Query, Regex, AllValue string }

func loadDashboard(t *testing.T) (d dashboard) {
	t.Helper()
	harness.Must(t, json.Unmarshal([]byte(harness.Read(t, "grafana/quorate.json")), &d))
	return d
}

// selection has the values of variables. The others are set to All.
type selection map[string]string

// read runs every query, and returns the values by panel and legend. Like a graph, it leaves out NaN.
func (d dashboard) read(p prometheus, selected selection) (map[string]map[string]float64, error) {
	pairs := []string{"$__rate_interval", "5s"}
	for _, v := range d.Templating.List {
		pairs = append(pairs, "$"+v.Name, cmp.Or(selected[v.Name], v.AllValue))
	}
	variables := strings.NewReplacer(pairs...)
	shown := map[string]map[string]float64{}
	for _, panel := range d.Panels {
		if panel.Type != "row" {
			shown[panel.Title] = map[string]float64{}
		}
		for _, target := range panel.Targets {
			all, err := p.query(variables.Replace(target.Expr))
			if err != nil {
				return nil, err
			}
			for _, s := range all {
				if !math.IsNaN(s.value) {
					shown[panel.Title][legend(target.LegendFormat, s)] = s.value
				}
			}
		}
	}
	return shown, nil
}

func legend(format string, s series) string {
	for name, value := range s.labels {
		format = strings.ReplaceAll(format, "{{"+name+"}}", value)
	}
	return format
}

// options returns the values that a variable offers.
func (d dashboard) options(t *testing.T, p prometheus, name string) []string {
	t.Helper()
	v := d.Templating.List[slices.IndexFunc(d.Templating.List, func(v variable) bool { return v.Name == name })]
	call := regexp.MustCompile(`^label_values\((\w+), (\w+)\)$`).FindStringSubmatch(v.Query)
	all, err := p.query(call[1])
	harness.Must(t, err)
	extract := regexp.MustCompile(cmp.Or(strings.Trim(v.Regex, "/"), "(.*)"))
	options := map[string]bool{}
	for _, s := range all {
		if m := extract.FindStringSubmatch(s.labels[call[2]]); m != nil {
			options[m[1]] = true
		}
	}
	return slices.Sorted(maps.Keys(options))
}

// values are all series that a panel should show, by legend.
type values map[string]float64

// positive stands for any value above 0, where the number depends on the machine's speed.
const positive = math.MaxFloat64

// panels are the expected values of some panels, by title.
type panels map[string]values

func (want panels) compare(shown map[string]map[string]float64) error {
	matches := func(have, want float64) bool { return have == want || want == positive && have > 0 }
	var problems []error
	for title, expected := range want {
		if have, ok := shown[title]; !ok || !maps.EqualFunc(have, expected, matches) {
			problems = append(problems, fmt.Errorf("%s: have %v, want %v", title, have, expected))
		}
	}
	return errors.Join(problems...)
}

// With a range query, a stat panel would go on showing the last value of a process that has died.
func TestPrometheusDashboardHasStandardPanelsWithCurrentValues(t *testing.T) {
	for _, panel := range loadDashboard(t).Panels {
		if !slices.Contains([]string{"row", "stat", "timeseries"}, panel.Type) {
			t.Errorf("%s has the type %s", panel.Title, panel.Type)
		}
		for _, target := range panel.Targets {
			if panel.Type == "stat" && !target.Instant {
				t.Errorf("%s: %s is not an instant query", panel.Title, target.LegendFormat)
			}
		}
	}
}
