package ledger

import (
	"fmt"
	"runtime"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
)

// bystanderRules returns limits of each algorithm, which anyOp does not edit.
func bystanderRules(weightOfEU int) quota.Source {
	return quota.Source{Name: "other.yaml", Text: fmt.Sprintf(`domain: other
descriptors:
- {key: a, rate_limit: {unit: second, requests_per_unit: 77, quota: {standing_share: 0.9, weights: {eu: %d}}}}
- {key: b, rate_limit: {unit: minute, requests_per_unit: 500, quota: {algorithm: fixed_window}}}
- {key: c, rate_limit: {unit: second, requests_per_unit: 90, quota: {algorithm: sliding_window_log}}}
`, weightOfEU)}
}

// computedSplit returns the split of an account without any shortcut.
func computedSplit(ro *roster, a *Account) *split {
	blank := *a
	blank.split = &split{Limit: a.Limit()}
	return newSplits(ro).next(&blank)
}

func TestSkippingSteadyLimitsChangesNoResult(t *testing.T) {
	keys := []quota.Key{userKey(t, "ann"), "other|a=x"}
	rapid.Check(t, func(rt *rapid.T) {
		version := rapid.SampledFrom([]quota.ClusterVersion{
			quota.NewestVersion, quota.TeamsVersion, quota.FirstVersion,
		}).Draw(rt, "version")
		d := foundAt(t, version, []quota.Source{documents[8][0], bystanderRules(3)})
		for range 60 {
			op := anyOp(rt, d.Ledger, keys)
			if edit, ok := op.(SetRules); ok {
				other := bystanderRules(rapid.IntRange(3, 4).Draw(rt, "weight of eu"))
				op = SetRules{Sources: append(slices.Clip(edit.Sources), other)}
			}
			_ = d.do(op) // many are refused
			for a := range d.accounts.all {
				if want := computedSplit(&d.roster, a); a.split.value != want.value {
					rt.Fatalf("after %+v, %s has shares %v, want %v", op, a.Key, a.split.Shares, want.Shares)
				}
				for _, r := range d.regions {
					checkShortcuts(rt, &d.roster, a, r)
				}
			}
		}
	})
}

func checkShortcuts(t *rapid.T, ro *roster, a *Account, r *Region) {
	c := ro.current()
	if have, want := c.standingShare(&a.split.Limit, r.Name), a.Limit().StandingShare(r.Name, c.Shares); have != want {
		t.Fatalf("%s has a standing share of %v in %s, want %v", a.Key, have, r.Name, want)
	}
	if a.split.mayGrow(r, ro) {
		return
	}
	was := *r
	defer func() { *r = was }()
	_, before := a.split.counts.usable(r, a.Limit().Capacity, ro.limits, ro.version)
	r.offer(c.Version)
	if after := computedSplit(ro, a).share(r.Name); !before.Covers(after) {
		t.Fatalf("the share of %s in %s grows from %v to %v", a.Key, r.Name, before, after)
	}
}

// allocationsOf counts the allocations of one entry.
func (d *driver) allocationsOf(ops ...Op) uint64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	d.must(ops...)
	runtime.ReadMemStats(&after)
	return after.Mallocs - before.Mallocs
}

func TestARolloutDoesNotDivideUnchangedLimitsAgain(t *testing.T) {
	const regions, limits = 30, 200
	for name, started := range map[string]int{"all regions run": regions, "some have never started": 20} {
		var shares quota.Shares
		for i := range regions {
			shares = append(shares, quota.Share{Region: fmt.Sprint("r", i), Weight: 1})
		}
		d := &driver{TB: t, Ledger: New()}
		d.must(Found{Cluster: "c", Shares: shares, Version: quota.NewestVersion})
		d.Books().Assert(nil) // assertions allocate
		for _, s := range shares[:started] {
			d.must(OpenSession{Region: s.Region, Incarnation: "i"})
		}
		var allocations uint64
		for _, n := range []int{3000, 3001} {
			edited := fmt.Sprintf("{domain: web, descriptors: [{key: ip, rate_limit: {unit: second, requests_per_unit: %d}}]}", n)
			unchanged := manyRules(limits, "{key: user, value: %s, %s}", "u", 6000)
			d.must(SetRules{Sources: append(unchanged, quota.Source{Name: "web.yaml", Text: edited})})
			var offers, adoptions []Op
			for _, s := range shares[:started] {
				offers = append(offers, Offer{Region: s.Region, Version: d.Current().Version})
				adoptions = append(adoptions, Adopted{Region: s.Region, Version: d.Current().Version})
			}
			allocations = d.allocationsOf(offers...) + d.allocationsOf(adoptions...)
		}
		// To divide one limit takes more than one allocation for each region.
		if each := allocations / limits; each > regions {
			t.Errorf("%s: %d allocations for each unchanged limit, want at most %d", name, each, regions)
		}
	}
}
