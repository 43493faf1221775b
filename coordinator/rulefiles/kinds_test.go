package rulefiles_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rulefiles"
	"github.com/quorate/quorate/coordinator/rules"
)

func asYAML(domain string) string {
	return "domain: " + domain + "\ndescriptors:\n  - {key: k, rate_limit: {unit: hour, requests_per_unit: 3}}\n"
}

func asJSON(domain string) string {
	return "{\n\t\"domain\": \"" + domain + "\",\n\t\"descriptors\": [{\"key\": \"k\", \"rate_limit\": {\"unit\": \"hour\", \"requests_per_unit\": 3}}]\n}"
}

func asBlock(key, text string) string {
	return "  " + key + ": |\n    " + strings.ReplaceAll(strings.TrimSuffix(text, "\n"), "\n", "\n    ") + "\n"
}

const configMap = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: limits}\ndata:\n"

func folderOf(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// outcome returns where each rule is or the error, and then what was skipped.
func outcome(dir rulefiles.Dir, inForce ...quota.Source) string {
	found, err := dir.Find(inForce)
	var set *rules.Set
	if err == nil {
		set, _, err = rules.Input{MergeDomains: dir.MergeDomains}.Parse(found.Sources)
	}
	var all []string
	if err != nil {
		all = append(all, err.Error())
	}
	for _, r := range set.Rules() {
		all = append(all, fmt.Sprintf("%s in %s:%d", r.Domain, r.File, r.Line))
	}
	for _, p := range found.Skipped {
		all = append(all, fmt.Sprintf("not %s:%d", p.File, p.Line))
	}
	return strings.ReplaceAll(strings.Join(all, ", "), dir.Path+"/", "")
}

func TestEachFileIsReadOrNamed(t *testing.T) {
	quotedText, err := json.Marshal(asYAML("q"))
	if err != nil {
		t.Fatal(err)
	}
	wide := "\xff\xfe" + strings.Join(strings.Split(asJSON("w"), ""), "\x00") + "\x00"
	for _, tt := range []struct {
		reason string
		files  map[string]string
		want   string
	}{
		{"JSON and other letter cases", map[string]string{"a.JSON": "\uFEFF" + asJSON("a"), "b.Yml": asYAML("b"), "w.json": wide}, "a in a.JSON:3, b in b.Yml:3, w in w.json:3"},
		{
			"files of others", map[string]string{
				"a.yaml": asYAML("a"), "a.yaml.bak": asYAML("a"), "broken.json": "{", "empty.json": "", "old/b.yaml": asYAML("b"), ".hidden": "",
				"site.json":          `{"domain": "example.com", "description": "ours"}`,
				"kustomization.yaml": "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\n",
			},
			"a in a.yaml:3, not a.yaml.bak:0, not broken.json:0, not empty.json:0, not kustomization.yaml:2, not old:0, not site.json:0",
		},
		{
			"a kustomization without kind", map[string]string{
				"a.yaml": asYAML("a"), "kustomization.yaml": "configMapGenerator:\n- {name: rules, files: [a.yaml]}\n",
			},
			"a in a.yaml:3, not kustomization.yaml:0",
		},
		{"rules under that name", map[string]string{"kustomization.yml": asYAML("a")}, "a in kustomization.yml:3"},
		{"a copy as JSON", map[string]string{"a.json": asJSON("a"), "a.yaml": asYAML("a")}, "a in a.yaml:3, not a.json:0"},
		{"rules in JSON with a misspelt key", map[string]string{"a.json": `{"Domain": "a", "descriptors": []}`}, "a.json:1:1: `domain` is missing"},
		{"rules in JSON that end too early", map[string]string{"a.json": asJSON("a")[:50], "b.yaml": asYAML("b")}, "a.json:3: not valid YAML"},
		{
			"a ConfigMap among other objects", map[string]string{"all.yaml": "apiVersion: v1\nkind: Service\n---\n" + configMap +
				asBlock("a.yaml", asYAML("a")+"---\n"+asYAML("b")) + "  level: debug\n" + asBlock("config", asJSON("c"))},
			"a in all.yaml:11, b in all.yaml:15, c in all.yaml:20, not all.yaml:2, not all.yaml:16",
		},
		{"a mistake in a ConfigMap from Windows", map[string]string{"m.yaml": strings.ReplaceAll(configMap+asBlock("a.yaml", asYAML("a")+"  - Key: x\n"), "\n", "\r\n")}, "m.yaml:9:9: `key` is missing"},
		{
			"a list from kubectl", map[string]string{"m.json": `{"apiVersion": "v1", "kind": "List", "items": [{"apiVersion": "v1", "kind": "ConfigMap", "data": {"config": ` + string(quotedText) + `}}]}`},
			"q in m.json#config.yaml:3",
		},
	} {
		have := outcome(rulefiles.Dir{Path: folderOf(t, tt.files)})
		if isError := !strings.Contains(tt.want, " in "); have != tt.want && (!isError || !strings.HasPrefix(have, tt.want)) {
			t.Errorf("%s:\nhave %s\nwant %s", tt.reason, have, tt.want)
		}
	}
}

func TestASecretBesideAConfigMapIsNotKept(t *testing.T) {
	found, err := rulefiles.Reader{}.Read(folderOf(t, map[string]string{
		"m.yaml": "apiVersion: v1\nkind: Secret\nstringData: {password: sesame}\n---\n" + configMap + "  token: sesame\n" + asBlock("a.yaml", asYAML("a")),
	}))
	sources := found.Sources
	if err != nil || len(sources) != 1 || strings.Contains(sources[0].Text, "sesame") {
		t.Errorf("have %q, %v, want only the rules", sources, err)
	}
}

func TestAFileInForceIsNotSkippedWhenItBreaks(t *testing.T) {
	dir := rulefiles.Dir{Path: folderOf(t, map[string]string{"a.json": "", "b.yaml": asYAML("b")})}
	if have := outcome(dir, quota.Source{Name: "a.json", Text: asJSON("a")}); !strings.HasPrefix(have, "a.json:1:1: the document is empty") {
		t.Errorf("have %s, want an error, so that the rules in force stay", have)
	}
}

func TestMergeDomainsSkipsNoPart(t *testing.T) {
	dir := rulefiles.Dir{Path: folderOf(t, map[string]string{"a.json": asJSON("a"), "b.yaml": strings.Replace(asYAML("a"), "key: k", "key: j", 1)}), MergeDomains: true}
	if have, want := outcome(dir), "a in a.json:3, a in b.yaml:3"; have != want {
		t.Errorf("have %s, want %s", have, want)
	}
}

func TestOfAHugeFileOnlyTheBeginningIsRead(t *testing.T) {
	for name, want := range map[string]string{"dump.json": "a in a.yaml:3, not dump.json:0",
		"dump.yaml": "dump.yaml: the documents exceed 4 MiB"} {
		dir := folderOf(t, map[string]string{"a.yaml": asYAML("a"), name: ""})
		if err := os.Truncate(filepath.Join(dir, name), 3<<30); err != nil {
			t.Fatal(err)
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		have := outcome(rulefiles.Dir{Path: dir})
		runtime.ReadMemStats(&after)
		if used := (after.TotalAlloc - before.TotalAlloc) >> 20; !strings.Contains(have, want) || used > 100 {
			t.Errorf("have %s with %d MiB, want %s with at most 100", have, used, want)
		}
	}
}
