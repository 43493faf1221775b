package samples

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// alert is an alert of prometheus/alerts.yaml.
type alert struct {
	Alert       string
	Labels      struct{ Severity string }
	Annotations struct {
		Summary string
		Runbook string `yaml:"runbook_url"`
	}
}

func alerts(t *testing.T) []alert {
	t.Helper()
	text, err := os.ReadFile("prometheus/alerts.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var file struct{ Groups []struct{ Rules []alert } }
	if err := yaml.Unmarshal(text, &file); err != nil || len(file.Groups) != 1 {
		t.Fatalf("prometheus/alerts.yaml has %d groups: %v", len(file.Groups), err)
	}
	return file.Groups[0].Rules
}

// The chart has a copy, because a link would break when users copy the chart.
func TestTheChartHasTheSameAlerts(t *testing.T) {
	if harness.Read(t, "helm/coordinator/alerts.yaml") != harness.Read(t, "prometheus/alerts.yaml") {
		t.Error("the alerts differ; run cp deployments/prometheus/alerts.yaml deployments/helm/coordinator")
	}
}

// Every alert has its section in the runbook, and every section its alert.
func TestAlertsHaveARunbook(t *testing.T) {
	page, err := os.ReadFile("../coordinator/runbook.md")
	if err != nil {
		t.Fatal(err)
	}
	var want []string
	for _, a := range alerts(t) {
		want = append(want, a.Alert)
		if a.Labels.Severity != "critical" && a.Labels.Severity != "warning" || a.Annotations.Summary == "" {
			t.Errorf("%s has the severity %q and the summary %q", a.Alert, a.Labels.Severity, a.Annotations.Summary)
		}
		if !strings.HasSuffix(a.Annotations.Runbook, "/blob/main/coordinator/runbook.md#"+strings.ToLower(a.Alert)) {
			t.Errorf("%s links to %s", a.Alert, a.Annotations.Runbook)
		}
	}
	var have []string
	for _, m := range regexp.MustCompile(`(?m)^## (.+)$`).FindAllStringSubmatch(string(page), -1) {
		have = append(have, m[1])
	}
	if strings.Join(have, "\n") != strings.Join(want, "\n") {
		t.Errorf("the runbook has the sections %q, and the alerts are %q", have, want)
	}
}

// The runbook names only commands that quoratectl has.
func TestCommandsOfTheRunbookExist(t *testing.T) {
	page, err := os.ReadFile("../coordinator/runbook.md")
	if err != nil {
		t.Fatal(err)
	}
	seen := map[string]bool{}
	mention := regexp.MustCompile("`quoratectl ([a-z-]+(?: [a-z][a-z-]*)?)([^`]*)`")
	for _, m := range mention.FindAllStringSubmatch(string(page), -1) {
		command, flags := m[1], regexp.MustCompile(`--[a-z-]+`).FindAllString(m[2], -1)
		if seen[m[0]] {
			continue
		}
		seen[m[0]] = true
		cmd := exec.Command(harness.Binary(t, "quoratectl"), append(strings.Fields(command), "--help")...)
		help, err := cmd.CombinedOutput()
		if err != nil || !strings.Contains(string(help), "quoratectl "+command) {
			t.Errorf("quoratectl %s: %v\n%s", command, err, help)
		}
		for _, f := range flags {
			if !strings.Contains(string(help), f+" ") {
				t.Errorf("quoratectl %s has no flag %s", command, f)
			}
		}
	}
	if len(seen) < 5 {
		t.Errorf("only %d commands are named", len(seen))
	}
}
