package ledger

import (
	"errors"
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

func ownRate(key string, requests int64, per quota.Micros) KeyLimit {
	return KeyLimit{KeyLimit: quota.KeyLimit{Key: quota.Key(key), Requests: requests, Per: per}, Until: NoEnd}
}

// ownRates gives n organisations of planRules a rate.
func ownRates(n int) (op SetLimits) {
	for i := range n {
		op.Set = append(op.Set, ownRate(fmt.Sprintf("api|org=o%d#minute", i), 5000, 60*quota.Second))
	}
	return op
}

var planRules = []quota.Source{{Name: "api.yaml", Text: `domain: api
descriptors:
- key: org
  rate_limits:
  - {name: minute, unit: minute, requests_per_unit: 600}
  - {name: month, unit: month, requests_per_unit: 100000, quota: {algorithm: fixed_window}}
`}}

func TestAnOwnRateOutlastsATemporaryLimit(t *testing.T) {
	d := thirds(t)
	bought := SetLimits{Set: []KeyLimit{ownRate("api|user=bob", 500, quota.Second)}}
	for _, step := range []struct {
		name string
		op   func() SetLimits
		want quota.Tokens
	}{
		{"bought", func() SetLimits { return bought }, 500},
		{"throttled", func() SetLimits { return d.limited(7) }, 7},
		{"the temporary limit is over", d.unlimited, 500},
		{"removed", func() SetLimits { return SetLimits{Remove: bought.Set} }, 100},
	} {
		d.must(step.op())
		d.adoptAll()
		if have := d.bob().Limit().Burst; have != step.want*quota.Token {
			t.Errorf("%s: have %v, want %d", step.name, have, step.want)
		}
	}
}

func TestOwnRatesHaveRoomOfTheirOwn(t *testing.T) {
	full, err := ownRates(MaxOwnRates).after(nil, quota.NewestVersion)
	if err != nil {
		t.Fatal(err)
	}
	c := &Config{Limits: full}
	oneMore := SetLimits{Set: []KeyLimit{ownRate("api|org=new#minute", 1, quota.Second)}}
	if err := oneMore.Check(c, quota.NewestVersion); !errors.Is(err, ErrOwnRates) {
		t.Errorf("one more: have %v", err)
	}
	oneMore.Set[0].Until = 1
	if err := oneMore.Check(c, quota.NewestVersion); err != nil {
		t.Errorf("a temporary limit beside them: %v", err)
	}
}

func TestAnOwnRateOpensNoAccountOfABudget(t *testing.T) {
	d := foundWith(t, planRules)
	d.adoptAll()
	d.must(ownRates(3))
	if n := d.Books().Len(); n != 0 {
		t.Errorf("the books have %d accounts", n)
	}
}

// BenchmarkEditBesideOwnRates is one edit and its rollout to three regions, one after the other: seven entries.
func BenchmarkEditBesideOwnRates(b *testing.B) {
	d := foundWith(b, planRules)
	d.adoptAll()
	d.must(ownRates(10_000))
	d.adoptAll()
	for i := int64(1); b.Loop(); i++ {
		d.must(SetLimits{Set: []KeyLimit{ownRate("api|org=one#minute", 1000+i, 60*quota.Second)}})
		d.adoptAll()
	}
}

func TestOwnRatesSurviveASnapshotDuringARollout(t *testing.T) {
	d := foundWith(t, planRules)
	d.adoptAll()
	d.must(ownRates(3))
	d.adopt("eu")
	restored, err := Restore(d.Snapshot())
	if err != nil {
		t.Fatal(err)
	}
	twin := &driver{TB: t, Ledger: restored}
	for _, each := range []*driver{d, twin} {
		each.adoptAll()
		each.must(SetLimits{Remove: ownRates(1).Set})
		each.adoptAll()
	}
	if twin.Hash() != d.Hash() || len(twin.Current().OwnRates("api|org=o2")) != 1 {
		t.Errorf("have %v after the snapshot, and %v without", twin.Current().Limits, d.Current().Limits)
	}
}

// orgLimits returns a rule for `org`. In limits, MONTH and MINUTE stand for 100 requests in that unit.
func orgLimits(limits string) []quota.Source {
	field := "rate_limit: " + limits
	if strings.Contains(limits, "name:") {
		field = "rate_limits: [" + limits + "]"
	}
	units := strings.NewReplacer(
		"MONTH", "unit: month, requests_per_unit: 100", "MINUTE", "unit: minute, requests_per_unit: 100")
	text := "{domain: api, descriptors: [{key: org, " + units.Replace(field) + "}]}"
	return []quota.Source{{Name: "api.yaml", Text: text}}
}

// byName is the requests of some limits.
type byName map[string]int64

var acme = []rules.Entry{{Key: "org", Value: "acme"}}

// limitAcme sets limits in the unit of the rule's first limit.
func (d *driver) limitAcme(limits byName, until int64) {
	d.Helper()
	per := d.Current().Rules().Match("api", acme).Limits[0].Rate.Per
	for name, requests := range limits {
		key := quota.Key(strings.TrimSuffix("api|org=acme#"+name, "#"))
		limit := KeyLimit{KeyLimit: quota.KeyLimit{Key: key, Requests: requests, Per: per}, Until: until}
		d.must(SetLimits{Set: []KeyLimit{limit}})
	}
	d.adoptAll()
}

func wantOfAcme(t *testing.T, when string, set *rules.Set, want byName) {
	t.Helper()
	have := byName{}
	for _, l := range set.Match("api", acme).Limits {
		if !l.IsMeter() {
			have[l.Name] = int64(l.RequestsPerUnit)
		}
	}
	if !maps.Equal(have, want) {
		t.Errorf("%s: have %v, want %v", when, have, want)
	}
}

func TestATemporaryLimitFollowsARename(t *testing.T) {
	for _, c := range []struct {
		name, before, after string
		set, want           byName
	}{
		{"a budget gets a meter", "{MONTH}", "{name: a, MONTH}, {name: m, unit: month, quota: {meter: true}}",
			byName{"": 0}, byName{"a": 0}},
		{"a budget loses its name", "{name: a, MONTH}", "{MONTH}", byName{"a": 7}, byName{"": 7}},
		{"`was` decides", "{name: a, MONTH}", "{name: b, MONTH}, {name: c, MONTH, quota: {was: a}}",
			byName{"a": 7}, byName{"b": 100, "c": 7}},
		{"a counter is added", "{name: a, MONTH}", "{name: b, MONTH, quota: {counter: x}}", byName{"a": 7}, byName{"b": 7}},
		{"counters swap their limits' names",
			"{name: a, MONTH, quota: {counter: x}}, {name: b, MONTH, quota: {counter: z}}",
			"{name: b, MONTH, quota: {counter: x}}, {name: a, MONTH, quota: {counter: z}}",
			byName{"a": 7, "b": 8}, byName{"b": 7, "a": 8}},
		{"a rate limit gets a budget", "{MINUTE}", "{name: a, MONTH}, {name: b, MINUTE}",
			byName{"": 7}, byName{"a": 100, "b": 7}},
		{"the new name has a leftover", "{name: a, MONTH}", "{name: b, MONTH}", byName{"a": 7, "b": 1}, byName{"b": 7}},
		{"two budgets merge", "{name: a, MONTH}, {name: b, MONTH}", "{name: b, MONTH, quota: {was: a}}",
			byName{"a": 8, "b": 7}, byName{"b": 7}},
		{"a removal is no rename", "{name: a, MINUTE}, {name: b, MINUTE}", "{name: b, MINUTE}",
			byName{"a": 7}, byName{"b": 100}},
		{"another unit is no rename", "{name: a, MINUTE}", "{name: b, MONTH}", byName{"a": 7}, byName{"b": 100}},
		{"the successor is ambiguous", "{name: a, MINUTE}", "{name: b, MINUTE}, {name: c, MINUTE}",
			byName{"a": 7}, byName{"b": 100, "c": 100}},
	} {
		t.Run(c.name, func(t *testing.T) {
			d := foundWith(t, orgLimits(c.before))
			d.limitAcme(c.set, 1)
			next, err := rules.Accepted(orgLimits(c.after))
			if err != nil {
				t.Fatal(err)
			}
			wantOfAcme(t, "in the preview", d.RulesAfter(next), c.want)
			d.must(SetRules{Sources: orgLimits(c.after)})
			wantOfAcme(t, "after the edit", d.Current().Rules(), c.want)
		})
	}
}

func TestAnOwnRateFollowsARenameAndItsRollback(t *testing.T) {
	for version, renamed := range map[quota.ClusterVersion]int64{quota.TeamsVersion: 100, quota.NewestVersion: 500} {
		d := foundAt(t, version, orgLimits("{name: a, MINUTE}"))
		d.limitAcme(byName{"a": 500}, NoEnd)
		d.must(SetRules{Sources: orgLimits("{name: b, MINUTE}")})
		wantOfAcme(t, "renamed", d.Current().Rules(), byName{"b": renamed})
		d.must(SetRules{Sources: orgLimits("{name: a, MINUTE}")})
		wantOfAcme(t, "rolled back", d.Current().Rules(), byName{"a": 500})
	}
}

func TestARenameIsRefusedIfOwnRatesOutgrowTheirRoom(t *testing.T) {
	const nameBytes = 1000
	d := foundWith(t, orgLimits("{name: minute, MINUTE}"))
	d.must(ownRates(maxOwnRateBytes / nameBytes))
	rename := SetRules{Sources: orgLimits("{name: " + strings.Repeat("n", nameBytes) + ", MINUTE}")}
	if err := rename.apply(d.Ledger); !errors.Is(err, ErrOwnRates) {
		t.Errorf("have %v, want %v", err, ErrOwnRates)
	}
}

func TestTheLimitsThatAnEditEndsAreCounted(t *testing.T) {
	for _, c := range []struct {
		name, after string
		want        int
	}{
		{"a rename", "{name: b, MINUTE}", 0},
		{"an ambiguous rename", "{name: b, MINUTE}, {name: c, MINUTE}", 1},
		{"another unit", "{name: a, MONTH}", 1},
	} {
		d := foundAt(t, quota.NewestVersion, orgLimits("{name: a, MINUTE}"))
		d.limitAcme(byName{"a": 7, "leftover": 8}, 1)
		next, err := rules.Accepted(orgLimits(c.after))
		if err != nil {
			t.Fatal(err)
		}
		if have, _ := d.Current().LimitsEndedBy(next); have != c.want {
			t.Errorf("%s ends %d limits, want %d", c.name, have, c.want)
		}
	}
}
