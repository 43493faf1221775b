//go:build install

package install

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"
)

// shown is a line of `config show`.
type shown struct {
	Key, Origin string
	Value       any
}

// settingsRead returns what a binary makes of some arguments and variables.
func settingsRead(t *testing.T, binary string, args, env []string) map[string]shown {
	t.Helper()
	c := exec.Command(released(t, "/*/"+binary), append(args, "config", "show", "-o", "json")...)
	c.Env = append([]string{"HOME=" + t.TempDir()}, env...)
	var stderr strings.Builder
	c.Stderr = &stderr
	out, err := c.Output()
	var answer struct{ Settings []shown }
	if err != nil || json.Unmarshal(out, &answer) != nil {
		t.Fatalf("%s: %v\n%s%s", binary, err, out, stderr.String())
	}
	all := map[string]shown{}
	for _, s := range answer.Settings {
		all[s.Key] = s
	}
	return all
}

// settingsInPod passes a file of values through a chart, and returns what the binary reads in its pod.
func settingsInPod(t *testing.T, chart string, values map[string]any) map[string]shown {
	t.Helper()
	text, err := yaml.Marshal(values)
	file := filepath.Join(t.TempDir(), "values.yaml")
	if err != nil || os.WriteFile(file, text, 0o600) != nil {
		t.Fatal("cannot write the values", err)
	}
	rendered := output(t, "helm", "template", "q", released(t, chart+"_chart.tgz"), "--values", file)
	for document := range strings.SplitSeq(rendered, "\n---\n") {
		var object struct {
			Spec struct{ Template podTemplate }
		}
		if err := yaml.Unmarshal([]byte(document), &object); err != nil {
			t.Fatal(err)
		}
		if containers := object.Spec.Template.Spec.Containers; len(containers) > 0 {
			c := containers[0]
			var env []string
			for _, e := range c.Env {
				env = append(env, e.Name+"="+e.Value)
			}
			return settingsRead(t, c.Command[0], slices.Concat(c.Command[1:], c.Args), env)
		}
	}
	t.Fatalf("the chart %s has no pods", chart)
	return nil
}

func valuesWith(chart string, settings map[string]any) map[string]any {
	if chart == "agent" {
		return map[string]any{"region": "us", "coordinators": []string{"a:7600"}, "settings": settings}
	}
	return map[string]any{"regions": map[string]int{"us": 1}, "settings": settings}
}

var variableInHelp = regexp.MustCompile(`\bQUORATE_([A-Z0-9_]+)[);]`)

// settingsInHelp returns a binary's settings, also those that name the file of a secret.
func settingsInHelp(t *testing.T, binary string) (keys []string) {
	t.Helper()
	for _, m := range variableInHelp.FindAllStringSubmatch(output(t, released(t, "/*/"+binary), "--help"), -1) {
		if key := strings.ToLower(m[1]); key != "config" {
			keys = append(keys, key)
		}
	}
	if len(keys) < 20 {
		t.Fatalf("the help of %s has only the settings %q", binary, keys)
	}
	return keys
}

// awkwardValue returns another value of a default's type, and one that YAML or a template is likely to change.
func awkwardValue(standard any) any {
	switch v := standard.(type) {
	case bool:
		return !v
	case float64:
		return 2_000_000
	case []any:
		return []any{"no", "*.shop.test", 30_000_000}
	case map[string]any:
		return map[string]any{"no": 4_000_000, "on": 1}
	case string:
		if _, err := time.ParseDuration(v); err == nil {
			return "1m30s"
		}
	}
	return "no"
}

func TestEverySettingPassesThroughItsChart(t *testing.T) {
	t.Parallel()
	secret := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secret, []byte("no"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, chart := range []string{"agent", "coordinator"} {
		defaults := settingsRead(t, "quorate-"+chart, nil, nil)
		plain, files := map[string]any{}, map[string]any{}
		for _, key := range settingsInHelp(t, "quorate-"+chart) {
			if standard, ok := defaults[key]; ok {
				plain[key] = awkwardValue(standard.Value)
			} else {
				files[key] = secret // a setting and its file exclude each other
			}
		}
		read := settingsInPod(t, chart, valuesWith(chart, plain))
		for key, want := range plain {
			have := read[key]
			if n, ok := have.Value.(float64); ok {
				have.Value = int(n)
			}
			isSame := strings.ReplaceAll(fmt.Sprint(have.Value), "4e+06", "4000000") == fmt.Sprint(want)
			if have.Origin == "default" || !isSame && have.Value != "(secret)" {
				t.Errorf("%s: %s is %v from %s, want %v", chart, key, have.Value, have.Origin, want)
			}
		}
		read = settingsInPod(t, chart, valuesWith(chart, files))
		for key := range files {
			if have := read[strings.TrimSuffix(key, "_file")]; have.Value != "no" && have.Value != "(secret)" {
				t.Errorf("%s: %s gives %+v", chart, key, have)
			}
		}
	}
}

func TestAnEmptySettingClosesAPort(t *testing.T) {
	t.Parallel()
	read := settingsInPod(t, "agent", valuesWith("agent", map[string]any{"redis": "redis://r", "http_addr": ""}))
	if read["http_addr"].Value != "" || read["grpc_addr"].Value != ":8081" {
		t.Errorf("have %+v and %+v", read["http_addr"], read["grpc_addr"])
	}
}

func TestNamesThatLookLikeOtherTypesStayNames(t *testing.T) {
	t.Parallel()
	var all string
	for chart, values := range map[string]string{
		"agent":       "region=no,coordinators={a:7600},redis=built-in,certificates=on,podLabels.y=n",
		"coordinator": "certificates=on,storageClass=off,domain=a.test,backup.schedule=@daily,backup.claim=y,rules.a=b",
	} {
		for _, release := range []string{"no", "1e3"} {
			all += output(t, "helm", "template", release, released(t, chart+"_chart.tgz"), "--set-string", values,
				"--set-json", map[string]string{"agent": "replicas=2", "coordinator": `regions={"no":1}`}[chart])
		}
	}
	if bare := regexp.MustCompile(`(?m)\w: (no|on|off|y|n|1e3)[,}\n]|^ *y:`).FindString(all); bare != "" {
		t.Errorf("Kubernetes reads %q as a switch or a number", bare)
	}
}

func TestOtherPodsDoNotAvoidTheCoordinatorsOrAgents(t *testing.T) {
	t.Parallel()
	const apart = ",affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution[0].topologyKey=node"
	coordinator := objects(t, "coordinator", "--set",
		"regions.us=1,backup.schedule=@daily,backup.claim=safe,backup.affinity.nodeAffinity.own=x"+apart)
	agent := objects(t, "agent", "--set", "region=us,coordinators={a:7600},redis=built-in"+apart)
	for object, want := range map[string]bool{
		coordinator["StatefulSet/q"]: true, coordinator["CronJob/q-backup"]: false,
		agent["Deployment/q"]: true, agent["Deployment/q-redis"]: false,
	} {
		if object == "" || strings.Contains(object, "podAntiAffinity") != want {
			t.Errorf("want an anti-affinity (%v) in %s", want, object)
		}
	}
	if !strings.Contains(coordinator["CronJob/q-backup"], "own: x") {
		t.Errorf("the backup lacks its own affinity: %s", coordinator["CronJob/q-backup"])
	}
}
