package lease

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

const censusMinute = 60 * quota.Second

// hourlyConfig has so many requests an hour, of which each of two equal regions has 30 %.
func hourlyConfig(version uint64, requests int, weights ...int64) quota.Config {
	const text = "{domain: api, descriptors: [{key: user, rate_limit: " +
		"{unit: hour, requests_per_unit: %d, quota: {standing_share: 0.6}}}]}"
	return config(version, fmt.Sprintf(text, requests), weights...)
}

// adoptSoon adopts each configuration a second after the one before it.
func (r *region) adoptSoon(all ...quota.Config) {
	r.t.Helper()
	for _, c := range all {
		r.now += quota.Second
		r.adopt(c, r.cur)
	}
}

// censusNow returns a census of the present adoption.
func (r *region) censusNow(used ...quota.Fingerprint) quota.Census {
	return quota.Census{Used: quota.NewKeyFilter(used), Incarnation: r.cur.Incarnation, Since: r.cur.SharesSince()}
}

func TestACensusVoidsOnlyTheGrowthBeforeIt(t *testing.T) {
	r := newRegion(t, true)
	r.adoptSoon(hourlyConfig(1, 1000), hourlyConfig(2, 10), hourlyConfig(3, 1000))
	unused := r.censusNow()
	used := r.censusNow(quota.FingerprintOf(key))
	foreign := unused
	foreign.Incarnation = "i0"
	want := func(when string, tokens int64, censuses ...quota.Census) {
		t.Helper()
		r.cur = r.cur.With(censuses)
		if have := r.level(0).Floor(); have != tokens {
			t.Errorf("%s: the bucket has %d tokens, want %d", when, have, tokens)
		}
	}
	want("without a census", 3)
	want("if the key is used", 3, used)
	want("in another incarnation", 3, foreign)
	want("if the key is unused", 300, unused)
	want("if it is used later", 300, unused, used)
	r.adoptSoon(hourlyConfig(4, 1000))
	want("after an unrelated edit", 300, unused)
	r.adoptSoon(hourlyConfig(5, 2000), hourlyConfig(6, 2000))
	if r.cur = r.cur.With([]quota.Census{unused}); r.level(0).Floor() > 300 {
		t.Errorf("after a later raise, the bucket has %v tokens", r.level(0))
	}
}

func TestWhichKeysAScanMustName(t *testing.T) {
	for name, c := range map[string]struct {
		edits []quota.Config
		after quota.Micros
		want  bool
	}{
		"the limit is unchanged":    {[]quota.Config{hourlyConfig(2, 1000)}, 0, false},
		"another region is drained": {[]quota.Config{hourlyConfig(2, 1000, 1, 0)}, 0, false},
		"this region is drained":    {[]quota.Config{hourlyConfig(2, 1000, 0, 1)}, 0, true},
		"the limit is raised":       {[]quota.Config{hourlyConfig(2, 2000)}, 0, true},
		"it was drained before": {
			[]quota.Config{hourlyConfig(2, 1000, 0, 1), hourlyConfig(3, 1000), hourlyConfig(4, 1000)}, 59 * censusMinute, true,
		},
		"its old share has refilled": {[]quota.Config{hourlyConfig(2, 10)}, 61 * censusMinute, false},
	} {
		r := newRegion(t, true)
		r.adoptSoon(hourlyConfig(1, 1000))
		r.adoptSoon(c.edits...)
		if have := r.cur.MustName(key, r.now+c.after); have != c.want {
			t.Errorf("%s: have %t", name, have)
		}
	}
}

func TestARecordOutlivesTheRefillOfALargerShare(t *testing.T) {
	r := newRegion(t, true)
	spend := func(tokens uint64) {
		ask := bucket.Ask{Key: key, Cost: quota.Whole(tokens), Standing: r.cur.StandingOf(key, r.now)}
		if admitted, _ := r.store.Take(r.now, []bucket.Ask{ask}); !admitted {
			t.Fatalf("%d tokens are denied", tokens)
		}
	}
	r.adoptSoon(hourlyConfig(1, 1000))
	spend(270)
	r.adoptSoon(hourlyConfig(2, 100), hourlyConfig(3, 100))
	spend(1)
	if life := r.store.Life(key); life < 54*censusMinute {
		t.Errorf("the record lives for %v, although 270 tokens take 54 minutes", life.Duration())
	}
	if st := r.cur.With([]quota.Census{r.censusNow()}).StandingOf(key, r.now); st.Linger != 0 {
		t.Errorf("the record of an unused key lingers for %v", st.Linger.Duration())
	}
}

func TestOlderClustersStoreNoDisruptions(t *testing.T) {
	r := newRegion(t, true)
	for i, requests := range []int{1000, 10, 10} {
		c := hourlyConfig(uint64(i+1), requests)
		c.Cluster = quota.SettlementVersion
		r.adoptSoon(c)
	}
	if current, _ := r.store.Config(); bytes.Contains(current.Blob, []byte("disrupted")) {
		t.Errorf("the store has %s", current.Blob)
	}
}
