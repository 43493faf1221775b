package rules

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// releases maps each release's directory in testdata/stored to the SHA-256 of its files. The documents cover every
// field and unusual syntax that the release accepts, and the `meaning` file records how it parsed them. The directories
// are frozen: each new release gets its own.
var releases = map[string]string{
	"2816024":  "7eebe99cd6d2857d9d91d662e2488f912e9a43ffc863c3e0d700541054da97c9",
	"1369d76a": "e1d3508e160a9ad203a098d728e8ca055c85bdb6f144eb41de46b69aeda784c7",
	"5409220f": "a1649383cff332d28b6bce602bdea22620fd5edfb689c823a78571ed2535187d",
	"90ba8823": "24c4a091f6d60c8be95bb1a8e342168090bfa55c341454ec6c50e008b02aca89",
	"ce427873": "2d62de63b20f9e0555c6b7d924e14e5af29a356ed0cdd0146fba8e416258c8ec",
	"3dd12798": "06458a4501ceabf135e4014a44c5cc723b3195873b87533edb900b733a0275a5",
	"07559a02": "a5b42e9ac8bf977fb85375095bbfa72fd028e46ca05cbbd5ed5beb1b0e5f13ee",
	"1a2c9c2d": "cf4d9fa49f96630098499057a38fe35e1a9a9de4e55241bdfb05740c8d149a0b",
	"d24fc721": "931293d875e86f0b585600198dac14212c44efa76a42453bc6a4387216d34345",
	"1e72dec5": "6540ccd339924e144c48866c56a365b847ce1a19ef7eb5dfff24e1e9a8355d88",
	"99cd2b25": "21348d4d8ef27ff51485f9d9b6491a89be5e0decd85ff63e7217fdf50e2a423b",
	"bc368ec4": "0553926643f9f10bb206213b3866556554a9b71b6b6585e5e4a15b6c4c813fb0",
	"285d69d5": "1a808ef7ea727516af61d14db290ea55baaddf494985717bed46d2feb4fa6294",
}

// corpus returns a release's documents and their recorded parse result.
func corpus(t *testing.T, release string) (sources []quota.Source, meaning string) {
	t.Helper()
	dir := filepath.Join("testdata", "stored", release)
	files, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	sum := sha256.New()
	for _, f := range files {
		text, err := os.ReadFile(filepath.Join(dir, f.Name()))
		if err != nil {
			t.Fatal(err)
		}
		sum.Write(text)
		if f.Name() == "meaning" {
			meaning = string(text)
		} else {
			sources = append(sources, quota.Source{Name: f.Name(), Text: string(text)})
		}
	}
	if have := fmt.Sprintf("%x", sum.Sum(nil)); have != releases[release] {
		t.Errorf("the files in %s are frozen, and have changed: their SHA-256 is %s", dir, have)
	}
	return sources, meaning
}

// meaningOf dumps all the rule settings known to release 2816024, with enums as numbers.
func meaningOf(set *Set) string {
	var b strings.Builder
	for _, r := range append(set.Unmatched(), set.Rules()...) {
		fmt.Fprintf(&b, "%s:%d %q name %q replaces %q flags %v metadata %#v\n", r.File, r.Line, r.ID, r.Name, r.Replaces, []bool{
			r.Unlimited, r.Shadow, r.QuotaMode, r.DetailedMetric, r.ValueToMetric, r.DenialLogValues, r.HashValue, r.ShareThreshold, r.NoOverride,
		}, r.Metadata)
		var entries []Entry
		for _, n := range r.node.path() {
			entries = append(entries, Entry{n.key, n.value})
		}
		for i, l := range r.Limits {
			fmt.Fprintf(&b, "  %s: %d/%dx%d rate %d/%d burst %d window %d shares %d %d %v debt %d hits %d algorithm %d %d %q policies %d %d %d wait %d flags %v\n",
				r.WindowKey(r.Domain, entries, i, l.AnyWindow()), l.RequestsPerUnit, l.Multiplier, l.Unit, l.Rate.Tokens, l.Rate.Per, l.Burst, l.Window,
				l.Standing, l.Alone, l.Weights, l.MaxDebt, l.HitsPerRequest, l.Algorithm, l.Align, l.TimeZone,
				l.OnDisconnect, l.OnStoreFailure, l.OnColdStart, l.ColdStartWait, []bool{l.Settle, l.AsksFirst, l.Shape})
		}
	}
	return b.String()
}

// budgetsOf dumps the settings added in release 1369d76a.
func budgetsOf(set *Set) string {
	const newYear2027 = 1798761600 * quota.Second
	var b strings.Builder
	for _, r := range set.Rules() {
		var entries []Entry
		for _, n := range r.node.path() {
			entries = append(entries, Entry{n.key, n.value})
		}
		for i := range r.Limits {
			l := &r.Limits[i]
			fmt.Fprintf(&b, "%q limit %d: counts denied %v", r.ID, i, l.CountsDenied)
			if l.IsBudget() {
				fmt.Fprintf(&b, ", budget %s of class %q, calendar %q, prepaid %v, events at %v",
					r.AppendBudgetKey(nil, r.Domain, entries, i), l.Class(), l.calendar, l.prepaid, l.notifyAt)
			}
			if l.InFixedWindows() {
				w, err := l.WindowHere(newYear2027)
				fmt.Fprintf(&b, ", window %d to %d, %v", w.Start, w.End, err)
			}
			b.WriteString("\n")
		}
	}
	return b.String()
}

// invoicesOf dumps the settings added in release 5409220f.
func invoicesOf(set *Set) string {
	var b strings.Builder
	for _, r := range set.Rules() {
		fmt.Fprintf(&b, "%q: strict domain %v\n", r.ID, set.IsStrict(r.Domain))
		for i, l := range r.Limits {
			fmt.Fprintf(&b, "%q limit %d: meter %v, renamed %v from %q\n", r.ID, i, l.IsMeter(), l.renamed, l.was)
		}
	}
	return b.String()
}

// enforcementOf dumps the settings added in release 90ba8823.
func enforcementOf(set *Set) string {
	var b strings.Builder
	for _, r := range set.Rules() {
		fmt.Fprintf(&b, "%q: ignores the case of %q\n", r.ID, r.caselessText())
		for i, l := range r.Limits {
			fmt.Fprintf(&b, "%q limit %d: %s, whole %v, without Redis %s\n",
				r.ID, i, l.Enforcement, l.Whole, policyBeforeMigration(&l, quota.EnforcementVersion))
		}
	}
	return b.String()
}

// bansOf dumps the settings added in release 3dd12798.
func bansOf(set *Set) string {
	var b strings.Builder
	for _, r := range set.Rules() {
		for i, l := range r.Limits {
			if l.Ban != nil {
				fmt.Fprintf(&b, "%q limit %d: ban after %v within %v for %v\n", r.ID, i, l.Ban.After, l.Ban.Within, l.Ban.For)
			}
		}
	}
	return b.String()
}

// thresholdsOf dumps the settings added in release 07559a02.
func thresholdsOf(set *Set) string {
	var b strings.Builder
	for _, r := range set.Rules() {
		for i, l := range r.Limits {
			if l.Ban != nil {
				fmt.Fprintf(&b, "%q limit %d: ban from %d denials a second\n", r.ID, i, l.Ban.Threshold())
			}
		}
	}
	return b.String()
}

// costsOf dumps the settings added in release 1a2c9c2d.
func costsOf(set *Set) string {
	var b strings.Builder
	for _, r := range set.Rules() {
		for i, l := range r.Limits {
			fmt.Fprintf(&b, "%q limit %d: costs before %t, after %t, final %t\n",
				r.ID, i, l.AsksFirst, l.CostsAfter(), l.CountsFinal())
		}
	}
	return b.String()
}

// outagesOf dumps the settings added in release 1e72dec5, and the policies as its cluster version has them.
func outagesOf(set *Set) string {
	var b strings.Builder
	for _, r := range set.Rules() {
		fmt.Fprintf(&b, "%q: an override replaces all %t\n", r.ID, r.overrideReplacesAll)
		for i, l := range r.Limits {
			fmt.Fprintf(&b, "%q limit %d: without Redis %s\n", r.ID, i, policyBeforeMigration(&l, quota.OutageVersion))
		}
	}
	return b.String()
}

// plansOf dumps the settings added in release bc368ec4, and the ids by which the books store plans.
func plansOf(set *Set) string {
	var b strings.Builder
	for _, r := range set.Rules() {
		for i, l := range r.Limits {
			fmt.Fprintf(&b, "%q limit %d: overage %t, plan %d\n", r.ID, i, l.ServesOverage(), l.PlanID())
		}
	}
	return b.String()
}

// settlementsOf dumps what release 285d69d5 derives from a limit: its name in closed periods, whether it follows its
// customer's billing date, and how far a late cost may overdraw it.
func settlementsOf(set *Set) string {
	var b strings.Builder
	for _, r := range set.Rules() {
		for i, l := range r.Limits {
			fmt.Fprintf(&b, "%q limit %d: sole name %q, shares %d months, empty plan %t, late debt %d\n",
				r.ID, i, l.SoleName(), l.Months(), l.IsEmptyPlan(), l.LateDebt())
		}
	}
	return b.String()
}

func TestStoredRulesKeepTheirMeaning(t *testing.T) {
	for release := range releases {
		sources, want := corpus(t, release)
		set, err := Accepted(sources)
		if err != nil {
			t.Fatalf("rules of %s are refused. A stricter check belongs in vet.go:\n%v", release, err)
		}
		// Each release's recorded output is a prefix of the current one.
		meaning := meaningOf(set) + budgetsOf(set) + invoicesOf(set) + enforcementOf(set) + bansOf(set) + thresholdsOf(set)
		meaning += costsOf(set) + outagesOf(set) + plansOf(set) + settlementsOf(set)
		have := strings.Split(meaning, "\n")
		for i, line := range strings.Split(strings.TrimSuffix(want, "\n"), "\n") {
			if i >= len(have) || have[i] != line {
				t.Fatalf("rules of %s mean something else:\nhave %s\nwant %s", release, have[min(i, len(have)-1)], line)
			}
		}
	}
}

// These documents are too large for the corpus.
func TestStoredRulesOfTheLargestSize(t *testing.T) {
	const head = "domain: large\n#"
	aliases := "domain: aliases\ndescriptors:\n  - key: k\n    metadata:\n      a: &a [" + strings.Repeat("1,", 1000) + "]\n      b: [" + strings.Repeat("*a,", 99) + "]\n"
	for reason, text := range map[string]string{
		"4 MiB":                          head + strings.Repeat("x", 4<<20-len(head)),
		"aliases that are 99,000 values": aliases,
		"merges that are 32 deep":        strings.Repeat("{<<: ", 32) + "{domain: merges}" + strings.Repeat("}", 32),
	} {
		if _, err := Accepted([]quota.Source{{Text: text}}); err != nil {
			t.Errorf("%s: %v", reason, err)
		}
	}
}

// policyBeforeMigration returns what on_store_failure was at an old cluster version. The migration changes only the
// default of strict rate limits.
func policyBeforeMigration(l *Limit, v quota.ClusterVersion) OnStoreFailure {
	policy := l.StoreFailure()
	switch {
	case policy != OnStoreFailureBounded:
	case l.windowed() && v < quota.ServingVersion:
		return OnStoreFailureLocal
	case v < quota.OutageVersion && !l.storeFailureWritten:
		return OnStoreFailureLocalFull
	}
	return policy
}
