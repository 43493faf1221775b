package traffic

import (
	"flag"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/rulestest"
)

var (
	randomCount = flag.Int("rule-files", 8, "how many random rule files TestAgentExplainAndReplayAgree tries at least")
	firstSeed   = flag.Uint64("first-seed", 1, "the seed of the first one")
)

const repository = "../.."

// trial is the rule files of one comparison.
type trial struct {
	name    string
	sources []quota.Source
}

// eachFile calls f with the name and the text of the files below a directory that have an extension.
func eachFile(t *testing.T, dir, extension string, f func(name, text string)) {
	root := os.DirFS(repository)
	must(t, fs.WalkDir(root, dir, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || filepath.Ext(name) != extension || strings.Contains(name, "node_modules") {
			return err
		}
		text, err := fs.ReadFile(root, name)
		f(name, string(text))
		return err
	}))
}

var (
	domainLine = regexp.MustCompile(`(?m)^domain: *(\S+)`)
	yamlBlock  = regexp.MustCompile("(?s)```yaml\n(.*?)```")
)

// sampleFiles returns the rule files in deployments. A part of a domain comes with the files of that domain beside it.
func sampleFiles(t *testing.T) (all []trial) {
	var files []quota.Source
	eachFile(t, "deployments", ".yaml", func(name, text string) {
		if domainLine.MatchString(text) && strings.Contains(text, "\ndescriptors:") {
			files = append(files, quota.Source{Name: name, Text: text})
		}
	})
	for _, f := range files {
		isOther := func(o quota.Source) bool {
			isBeside := filepath.Dir(o.Name) == filepath.Dir(f.Name)
			isWhole := isBeside && domainLine.FindString(o.Text) == domainLine.FindString(f.Text)
			return o != f && (!isWhole || !strings.Contains(f.Text, "\nmerge: true"))
		}
		all = append(all, trial{f.Name, slices.DeleteFunc(slices.Clone(files), isOther)})
	}
	if len(all) < 6 {
		t.Fatalf("only %d samples were found", len(all))
	}
	return all
}

// guideFiles returns the rule files in the pages. A list of descriptors gets a document.
func guideFiles(t *testing.T) (all []trial) {
	find := func(name, page string) {
		for i, block := range yamlBlock.FindAllStringSubmatch(page, -1) {
			text := block[1]
			if strings.HasPrefix(text, "- ") {
				text = "domain: api\ndescriptors:\n" + text
			}
			if domainLine.MatchString(text) {
				all = append(all, trial{fmt.Sprint(name, "#", i+1), []quota.Source{{Name: "rules.yaml", Text: text}}})
			}
		}
	}
	eachFile(t, "docs", ".md", find)
	eachFile(t, "deployments", ".md", find)
	eachFile(t, "README.md", ".md", find)
	if len(all) < 15 {
		t.Fatalf("only %d rule files were found in the pages", len(all))
	}
	return all
}

// quotaGroupFiles returns rules whose requests have two quota groups: one of a backend and a model, and one of the
// backend alone.
func quotaGroupFiles() (all []trial) {
	const text = `domain: api
descriptors:
- key: backend_name
  quota_mode: true
  rate_limit: {unit: hour, requests_per_unit: 2}
  descriptors:
  - {key: user, quota_mode: true, rate_limit: {unlimited: true}}
  - key: model_name_override
    quota_mode: true
    rate_limit: {unit: day, requests_per_unit: 6}
    descriptors:
    - {key: user, quota_mode: true, rate_limit: {unit: hour, requests_per_unit: 3}}
    - {key: org, quota_mode: true, shadow_mode: true, rate_limit: {unit: hour, requests_per_unit: 1}}
`
	hashed := strings.ReplaceAll(text, "- key: backend_name\n", "- key: backend_name\n  hash_value: true\n")
	return []trial{
		{"quota groups", []quota.Source{{Name: "rules.yaml", Text: text}}},
		{"hashed quota groups", []quota.Source{{Name: "rules.yaml", Text: hashed}}},
	}
}

// keysWithoutEffect are the rule keys that change neither which rule matches nor the verdict on a request with one hit
// and no override. The random files must use any other key, so a new one belongs either here or into the lists below.
var keysWithoutEffect = []string{
	"denial_log_values", "detailed_metric", "metadata", "value_to_metric", "notify_at", "was", "override_replaces",
}

// keysWithEffect returns the other keys.
func keysWithEffect(t *testing.T) (keys []string) {
	for _, key := range rulestest.Keys(t, repository) {
		if !slices.Contains(keysWithoutEffect, key.Name) {
			keys = append(keys, key.Name)
		}
	}
	return keys
}

// The parts of random files. Each list is chosen from once, and "" chooses nothing.
var (
	documentKeys = [][]string{
		{"", "", "strict: true"},
		{"", "enforcement: local_first", "enforcement: per_region", "enforcement: strict"},
		{"", "", "", "dialect: envoyproxy"},
		{"", "", "", "costs: after", "costs: before"},
		{"", "", "allow_override: false"},
		{"", "", "", "quota_groups: false"},
	}
	// ruleEntries are the paths that a file can have rules for. A second entry is nested.
	ruleEntries = [][]string{
		{"key: user"},
		{"key: user, value: bob"},
		{"key: remote_address"},
		{"key: remote_address, range: 192.0.2.0/28"},
		{"key: remote_address, range: 203.0.113.0/24, share_threshold: true"},
		{"key: anonymous", "key: remote_address"},
		{"key: path, value: /login", "key: remote_address"},
		{"key: path, value: '/files/*'"},
		{"key: path, value: '/api/*', share_threshold: true"},
		{"key: plan, value: free", "key: org"},
		{"key: plan, value: pro", "key: org"},
		{"key: login, ignore_case: true"},
		{"key: token, hash_value: true"},
	}
	descriptorKeys = [][]string{
		{"", "", "quota_mode: true"},
		{"", "", "", "", "", "", "", "", "", "shadow_mode: true"},
		{"", "", "", "", "", "dialect: envoyproxy", "allow_override: true"},
	}
	// limits begin a limit's keys, and end in its open quota. N is a small number.
	limits = []string{
		"unit: minute, requests_per_unit: N, quota: {",
		"unit: minute, requests_per_unit: N, quota: {burst: 4,",
		"unit: second, unit_multiplier: 60, requests_per_unit: N, quota: {algorithm: leaky_bucket,",
		"unit: minute, requests_per_unit: N, quota: {algorithm: leaky_bucket, shape: true,",
		"unit: minute, requests_per_unit: N, quota: {algorithm: fixed_window,",
		"unit: minute, requests_per_unit: N, quota: {algorithm: sliding_window_log,",
		"unit: hour, requests_per_unit: N, quota: {algorithm: sliding_window_counter,",
		"unit: hour, requests_per_unit: N, quota: {max_debt: 2,",
		"unit: hour, requests_per_unit: N, quota: {max_debt: 2, settle: true,",
		"unit: hour, requests_per_unit: 1, quota: {hits_per_request: 10,",
		"unit: hour, requests_per_unit: 0, quota: {",
		"unit: minute, requests_per_unit: N, quota: {enforcement: local_first, " +
			"ban: {after: 1s, within: 1m, for: 1h, denials_per_second: 1},",
		"unit: day, requests_per_unit: N, quota: {",
		"unit: day, requests_per_unit: N, quota: {algorithm: fixed_window, starts: '00:03',",
		"unit: day, requests_per_unit: N, quota: {algorithm: fixed_window, align: epoch,",
		"unit: month, requests_per_unit: N, quota: {algorithm: fixed_window, time_zone: Asia/Tokyo,",
		"unit: month, requests_per_unit: N, quota: {algorithm: fixed_window, counter: calls,",
		"unit: month, requests_per_unit: N, quota: {overage: true,",
		"quota: {prepaid: true,",
	}
	meters    = []string{"unit: month, quota: {meter: true}", "unit: day, quota: {meter: true, counts: final}"}
	quotaKeys = [][]string{
		{"", "", "enforcement: local_first", "enforcement: per_region", "enforcement: strict"},
		{"", "", "", "", "standing_share: 0", "standing_share: 0.5", "standing_share: 1", "weights: {us: 3}"},
		{"", "", "", "", "", "cold_start_wait: 0s", "cold_start_wait: 2s", "on_cold_start: admit"},
		{"", "", "", "", "", "on_disconnect: hold", "on_disconnect: deny", "on_disconnect: allow"},
		{"", "", "", "", "on_store_failure: local_full", "on_store_failure: deny", "on_store_failure: allow"},
	}
)

// randomFiles returns the files of the first seeds, and of as many further ones as it takes to use every key.
func randomFiles(t *testing.T) (all []trial) {
	unused := keysWithEffect(t)
	for seed := *firstSeed; len(all) < *randomCount || len(unused) > 0; seed++ {
		if seed > *firstSeed+uint64(*randomCount)+500 {
			t.Fatalf("no random file has the keys %v; add them to its parts, or to keysWithoutEffect", unused)
		}
		sources := randomRules(t, rand.New(rand.NewPCG(seed, 2)))
		isUsed := func(key string) bool { return strings.Contains(fmt.Sprint(sources), key+":") }
		if len(all) < *randomCount || slices.ContainsFunc(unused, isUsed) {
			all = append(all, trial{fmt.Sprint("seed=", seed), sources})
			unused = slices.DeleteFunc(unused, isUsed)
		}
	}
	return all
}

func oneOf(r *rand.Rand, choices []string) string { return choices[r.IntN(len(choices))] }

// someOf chooses from each list.
func someOf(r *rand.Rand, lists [][]string) (chosen []string) {
	for _, choices := range lists {
		if c := oneOf(r, choices); c != "" {
			chosen = append(chosen, c)
		}
	}
	return chosen
}

// randomRules draws rules one by one, and draws one again if it makes the files invalid. Some are in a second file.
func randomRules(t *testing.T, r *rand.Rand) []quota.Source {
	head := strings.Join(append([]string{"domain: api"}, someOf(r, documentKeys)...), "\n")
	sources := []quota.Source{
		{Name: "a.yaml", Text: head + "\ndescriptors:\n"},
		{Name: "b.yaml", Text: head + "\nmerge: true\ndescriptors:\n"},
	}
	var names []string
	for _, i := range r.Perm(len(ruleEntries))[:3+r.IntN(5)] {
		for attempt := 0; ; attempt++ {
			name := fmt.Sprint("rule", i)
			limit, isNamed := randomLimits(r, name, names)
			next := slices.Clone(sources)
			next[r.IntN(4)/3].Text += "- " + nested(ruleEntries[i], append(someOf(r, descriptorKeys), limit)) + "\n"
			_, _, err := rules.ParseNew(next)
			if err != nil && attempt == 1000 {
				t.Fatal(err)
			}
			if err != nil {
				continue
			}
			sources = next
			if isNamed {
				names = append(names, name)
			}
			break
		}
	}
	return sources
}

// nested returns the descriptors of a path, of which the last one has some keys.
func nested(path, keys []string) string {
	if len(path) > 1 {
		return "{" + path[0] + ", descriptors: [" + nested(path[1:], keys) + "]}"
	}
	return "{" + path[0] + ", " + strings.Join(keys, ", ") + "}"
}

// randomLimits returns the key rate_limit or rate_limits. A single limit has the name, and may replace one of others.
func randomLimits(r *rand.Rand, name string, others []string) (text string, isNamed bool) {
	limit := func() string {
		keys := strings.Replace(oneOf(r, limits), "N", oneOf(r, []string{"1", "2", "3", "6"}), 1)
		return keys + " " + strings.Join(someOf(r, quotaKeys), ", ") + "}"
	}
	single := "rate_limit: {name: " + name + ", "
	if len(others) > 0 && r.IntN(3) == 0 {
		single += "replaces: [{name: " + oneOf(r, others) + "}], "
	}
	switch r.IntN(10) {
	case 0:
		return single + oneOf(r, []string{"unlimited: true}", "unlimited: true, allowlist: true}"}), true
	case 1:
		return single + oneOf(r, meters) + "}", true
	case 2:
		return "rate_limits: [{name: a, " + limit() + "}, {name: b, " + limit() + "}]", false
	case 3:
		return "rate_limits: [{name: a, " + limit() + "}, {name: billed, " + oneOf(r, meters) + "}]", false
	}
	return single + limit() + "}", true
}
