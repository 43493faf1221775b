package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/sim/traffic"
)

const (
	trafficRules = "sim/traffic/testdata/rules.yaml"
	trafficLog   = "sim/traffic/testdata/nginx.log"
)

// The pages show all that their commands print.
func TestCommandsOnThePage(t *testing.T) {
	t.Chdir("../..")
	var page []byte
	for _, path := range []string{"docs/simulator.md", "sim/README.md"} {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		page = append(page, text...)
	}
	_, scenario, _ := strings.Cut(string(page), "```yml\n")
	scenario, _, _ = strings.Cut(scenario, "```")
	scenarioFile := filepath.Join(t.TempDir(), "partition.yaml")
	if err := os.WriteFile(scenarioFile, []byte(scenario), 0o600); err != nil {
		t.Fatal(err)
	}
	examples := regexp.MustCompile("(?s)\\$ bin/quorate-sim ([^\n]*)\n(.*?)```").FindAllStringSubmatch(string(page), -1)
	if len(examples) != 2 {
		t.Fatalf("the pages have %d examples, want a replay and a scenario", len(examples))
	}
	digest := regexp.MustCompile(`(?m)^ledger .*$`) // changes with the encoding of the state, which no reader minds
	words := func(output string) []string { return strings.Fields(digest.ReplaceAllString(output, "ledger")) }
	for _, shown := range examples {
		args := strings.Fields(strings.Replace(shown[1], "partition.yaml", scenarioFile, 1))
		code, stdout, stderr := run(t.Context(), args...)
		if code != cli.OK || !slices.Equal(words(stdout), words(shown[2])) {
			t.Errorf("%s: have code %d, %s%s\nwant %s", shown[1], code, stdout, stderr, shown[2])
		}
	}
}

func TestTraffic(t *testing.T) {
	t.Chdir("../..")
	t.Setenv("GITHUB_ACTIONS", "true")
	chart := filepath.Join(t.TempDir(), "week.html")
	code, stdout, stderr := run(t.Context(), "traffic", "--rules", trafficRules, "eu="+trafficLog, "--max-denied", "40%", "--chart", chart, "-o", "json")
	var r traffic.Report
	if err := json.Unmarshal([]byte(stdout), &r); err != nil {
		t.Fatalf("%v in %s%s", err, stdout, stderr)
	}
	if code != cli.No || r.Requests != 36 || r.Denied != 17 {
		t.Errorf("have code %d, %d of %d denied", code, r.Denied, r.Requests)
	}
	want := "::error file=" + trafficRules + ",line=8::47.2%25 of the requests would be denied, but --max-denied allows 40%25. This rule denies the most.\n"
	if !strings.HasPrefix(stderr, want) {
		t.Errorf("have %s\nwant %s", stderr, want)
	}
	page, err := os.ReadFile(chart)
	if err != nil || !strings.Contains(string(page), "<h1>47 % of the requests would be denied</h1>") {
		t.Errorf("have %v, %.300s", err, page)
	}
	if code, _, _ := run(t.Context(), "traffic", "--rules", trafficRules, "eu="+trafficLog, "--max-denied", "48%"); code != cli.OK {
		t.Errorf("have code %d below --max-denied", code)
	}
}

func TestTrafficSaysWhatIsWrong(t *testing.T) {
	t.Chdir("../..")
	plan := filepath.Join(t.TempDir(), "plan.yaml")
	if err := os.WriteFile(plan, []byte("domain: shop\ndescriptors: [{key: plan, rate_limit: {unit: minute, requests_per_unit: 5}}]\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		reason string
		args   []string
		want   string
	}{
		{"no rules", []string{trafficLog}, "--rules FILE"},
		{"no logs", []string{"--rules", trafficRules}, "eu=eu.log.gz"},
		{"no such log", []string{"--rules", trafficRules, "eu=eu.log"}, "there is no file eu.log"},
		{"a log that is none", []string{"--rules", trafficRules, "eu=go.mod"}, "go.mod cannot be read as an access log"},
		{
			"a share without a sign", []string{"--rules", trafficRules, "--max-denied", "1", trafficLog},
			"use a value like 0.5%",
		},
		{
			"a key that the log lacks", []string{"--rules", plan, trafficLog},
			"the rules need plan, but the log has remote_addr, remote_user, time_local",
		},
		{"the hint for it", []string{"--rules", plan, trafficLog}, "--map KEY=FIELD"},
		{"a domain that the rules lack", []string{"--rules", trafficRules, "--domain", "x", trafficLog}, "the rules have shop"},
	} {
		if code, stdout, stderr := run(t.Context(), append([]string{"traffic"}, tt.args...)...); code != cli.Usage || stdout != "" || !strings.Contains(stderr, tt.want) {
			t.Errorf("%s: have code %d, %s%s, want %s", tt.reason, code, stdout, stderr, tt.want)
		}
	}
}
