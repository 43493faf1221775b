package rules

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

const onePerHour = "{unit: hour, requests_per_unit: 1}"

// numbered formats one line for each integer in [0, n).
func numbered(n int, format string) string {
	var b strings.Builder
	for i := range n {
		fmt.Fprintf(&b, format+"\n", i)
	}
	return b.String()
}

func oneFile(text string) []quota.Source { return []quota.Source{{Name: "a.yaml", Text: text}} }

// allocatedMiB returns how many MiB f allocates, which bounds its memory and its work.
func allocatedMiB(f func()) uint64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return (after.TotalAlloc - before.TotalAlloc) >> 20
}

func TestPastABoundComesARefusalWithItsNumber(t *testing.T) {
	long := strings.Repeat("n", 200_000)
	var bombs []quota.Source
	for i := range 2000 {
		bombs = append(bombs, quota.Source{Name: fmt.Sprint(i), Text: fmt.Sprintf("domain: d%d\nname: [&a [%s], &b [%s], [%s]]", i,
			strings.Repeat("x,", 40), strings.Repeat("*a,", 40), strings.Repeat("*b,", 40))})
	}
	var alike strings.Builder
	for i := range 4200 { // they differ only in the order of two parts
		fmt.Fprintf(&alike, "- {key: k, value: '*%s'}\n", strings.NewReplacer("0", "a*", "1", "b*").Replace(fmt.Sprintf("%013b", i)))
	}
	for _, tt := range []struct {
		reason  string
		sources []quota.Source
		want    string
		maxMiB  uint64
	}{
		{
			"a long domain above many rules", oneFile("domain: " + long + "\ndescriptors:\n" +
				numbered(3000, "- {key: k%d, rate_limit: "+onePerHour+"}")), "is 200000 bytes long, but the maximum is 1024", 150,
		},
		{"aliases of a long key", oneFile("domain: d\ndescriptors:\n- key: &k " + long + "\n" + numbered(3000, "- {key: *k, value: v%d}")), "32 MiB when their aliases", 20},
		{"aliases of long metadata", oneFile("domain: d\ndescriptors:\n- {key: k, metadata: &m {a: " + long + "}}\n" + numbered(3000, "- {key: k%d, metadata: *m}")), "32 MiB when their aliases", 20},
		{"aliases that are harmless in each file", bombs, "32 MiB when their aliases", 20},
		{"megabytes of tiny items", oneFile("domain: d\ndescriptors: [" + strings.Repeat("a,", 2_000_000) + "]"), "more than 500,000 list items and keys", 1},
		{"limits", oneFile("domain: d\ndescriptors:\n- {key: k, rate_limits: &l [" + numbered(10, "{name: n%d, unit: hour, requests_per_unit: 1},") + "]}\n" + numbered(2000, "- {key: k%d, rate_limits: *l}")), "more than 20,000 limits", 150},
		{"descriptors", oneFile("domain: d\ndescriptors:\n- key: k\n  descriptors: &d\n" + numbered(250, "  - key: k%d") + numbered(200, "- {key: k%d, descriptors: *d}") + "#" + long), "more than 50,000 domains and descriptors", 150},
		{"short names that add up", oneFile("domain: d\ndescriptors:\n- key: k\n  value: " + long[:4000] + "\n  descriptors:\n" + numbered(5000, "  - key: k%d")), "more than 16 MiB", 30},
		{"patterns without a part of their own", oneFile("domain: d\ndescriptors:\n" + alike.String()), "2,000 patterns can share that part", 60},
		{"a file name", []quota.Source{{Name: long, Text: "domain: d"}}, "the file name", 1},
	} {
		var err error
		used := allocatedMiB(func() { _, err = Parse(tt.sources) })
		if err == nil || !strings.Contains(err.Error(), tt.want) || used > tt.maxMiB {
			t.Errorf("%s: have %.300v with %d MiB, want %q with at most %d", tt.reason, err, used, tt.want, tt.maxMiB)
		}
	}
}

func TestANameCanHaveExactlyItsBound(t *testing.T) {
	for format, maxBytes := range map[string]int{
		"domain: %s":                                    maxName,
		"domain: d\ndescriptors: [{key: %s}]":           maxName,
		"domain: d\ndescriptors: [{key: k, value: %s}]": maxRuleValue,
		"domain: d\ndescriptors: [{key: k, rate_limit: {name: %s, unlimited: true}}]":                     maxName,
		"domain: d\ndescriptors: [{key: k, rate_limits: [{name: %s, unit: hour, requests_per_unit: 1}]}]": maxName,
	} {
		load(t, fmt.Sprintf(format, strings.Repeat("n", maxBytes)))
		sources := oneFile(fmt.Sprintf(format, strings.Repeat("n", maxBytes+1)))
		if _, err := Parse(sources); err == nil ||
			!strings.Contains(err.Error(), fmt.Sprint("but the maximum is ", maxBytes)) {
			t.Errorf("%q: have %v, want a refusal with %d", format, err, maxBytes)
		}
		stored, err := Accepted(sources)
		if err != nil {
			t.Fatalf("%q, stored: %v", format, err)
		}
		if _, _, err := (Input{InForce: stored}).Parse(append(sources, quota.Source{Name: "b", Text: "domain: b"})); err != nil {
			t.Errorf("%q, stored, and another domain is added: %v", format, err)
		}
	}
}

func TestStoredRulesBeyondABoundOpenAndTakeOrdinaryEdits(t *testing.T) {
	text := "domain: d\ndescriptors:\n- key: k\n  value: " + strings.Repeat("v", 4000) + "\n  descriptors:\n" + numbered(5000, "  - key: k%d")
	stored, err := Accepted(oneFile(text))
	if err != nil {
		t.Fatal(err)
	}
	if _, _, err := (Input{InForce: stored}).Parse(oneFile(text + "  - key: more\n---\ndomain: other")); err != nil {
		t.Errorf("a descriptor and a domain are added: %v", err)
	}
	if _, _, err := (Input{InForce: stored}).Parse(oneFile(text + numbered(1000, "  - key: more%d"))); err == nil {
		t.Error("they grow by a quarter of the bound: have no error")
	}
}

func TestDiffListsSomeOfTooManySwappedPatterns(t *testing.T) {
	lines := slices.Collect(strings.Lines(numbered(2000, "- {key: k, value: '*t%d-*'}")))
	old := load(t, "domain: d\ndescriptors:\n"+strings.Join(lines, ""))
	slices.Reverse(lines)
	changes := Diff(old, load(t, "domain: d\ndescriptors:\n"+strings.Join(lines, "")))
	reportsTruncation := slices.ContainsFunc(changes,
		func(c Change) bool { return strings.Contains(c.Detail, "too many patterns of `k`") })
	if len(changes) != maxSwaps+1 || !reportsTruncation {
		t.Errorf("have %d changes, want %d and one that says that there are more", len(changes), maxSwaps)
	}
}
