package ledger

import (
	"errors"
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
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
