package decider

import (
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/regional/enforce"
)

const floodedRules = `
domain: api
descriptors:
  - key: once
    rate_limit: {unit: hour, requests_per_unit: 1, quota: {enforcement: local_first}}
  - key: large
    rate_limit: {unit: hour, requests_per_unit: 1000, quota: {enforcement: local_first}}
  - key: bucket
    rate_limit: {unit: hour, requests_per_unit: 10, quota: {enforcement: local_first}}
  - key: fixed
    rate_limit: {unit: hour, requests_per_unit: 10, quota: {enforcement: per_region, algorithm: fixed_window}}
  - key: sliding
    rate_limit: {unit: hour, requests_per_unit: 10, quota: {enforcement: per_region, algorithm: sliding_window_log}}
  - key: strict
    rate_limit: {unit: hour, requests_per_unit: 10, quota: {standing_share: 1}}
`

const floodedTable = 128

func newFloodedWorld(t *testing.T) *world {
	w := newWorld(t, floodedRules, func(c *Config) { c.MaxLocalKeys = floodedTable })
	w.fail = enforce.ErrStoreDown
	return w
}

// flood sends one request for each of n keys of a rule, from the number first on. All must pass.
func (w *world) flood(rule string, first, n int) {
	w.t.Helper()
	for i := range n {
		w.want("a new key", false, w.decide(1, d(fmt.Sprint(rule, "=flood", first+i))))
	}
}

func TestLimitsHoldInAFloodOfKeysWithoutTheStore(t *testing.T) {
	for _, flooded := range []string{"once", "large", "bucket", "fixed", "sliding"} {
		for _, rule := range []string{"bucket", "fixed", "sliding"} {
			t.Run(flooded+" floods "+rule, func(t *testing.T) {
				w := newFloodedWorld(t)
				const spent = 20
				for i := range spent {
					w.wantPassing("before the flood", 10, fmt.Sprint(rule, "=early", i))
				}
				w.flood(flooded, 0, 5*floodedTable)
				w.wantPassing("after the flood", 10, rule+"=late")
				for i := range spent {
					w.wantPassing("spent before the flood", 0, fmt.Sprint(rule, "=early", i))
				}
				if have, want := w.e.Evicted(), int64(spent+4*floodedTable+1); have != want {
					t.Errorf("%d buckets were evicted, want %d", have, want)
				}
				if have := w.e.Owing(); have != floodedTable {
					t.Errorf("%d keys have a debt, want %d", have, floodedTable)
				}
			})
		}
	}
}

// After one request, this client's bucket is fuller than all those of the flood.
func TestAFloodUnderASmallLimitDoesNotEvictASlowClientOfALargeOne(t *testing.T) {
	w := newFloodedWorld(t)
	w.flood("once", 0, floodedTable)
	admitted := 0
	for i := range 30 {
		admitted += w.passing(1, "bucket=slow")
		w.flood("once", (1+i)*floodedTable, floodedTable)
	}
	if admitted != 10 {
		t.Errorf("%d of 30 requests were admitted, want 10", admitted)
	}
}

func TestAFloodOfLocalFirstKeysLeavesRoomForStrictLimits(t *testing.T) {
	w := newFloodedWorld(t)
	w.wantPassing("before the flood", 10, "strict=early")
	w.flood("bucket", 0, 2*floodedTable)
	w.wantPassing("after the flood", 10, "strict=late")
	w.wantPassing("spent before the flood", 0, "strict=early")
}

func TestBucketsThatHaveRefilledMakeRoomWithoutAnEviction(t *testing.T) {
	w := newFloodedWorld(t)
	w.flood("bucket", 0, floodedTable)
	w.comeBack(1)
	w.now += 2 * time.Hour
	w.connect(1)
	w.fail = enforce.ErrStoreDown
	w.flood("bucket", floodedTable, floodedTable)
	if have := w.e.Evicted(); have != 0 {
		t.Errorf("%d buckets were evicted, want none", have)
	}
}

// The store denies nothing between the two outages, so only the agent's bucket knows that the burst is spent.
func TestABucketOutlastsItsOutageUntilItHasRefilled(t *testing.T) {
	w := newWorld(t, localFullRules)
	w.fail = enforce.ErrStoreDown
	w.wantPassing("the first outage", 10, "bucket=a")
	w.comeBack(1)
	w.now += 12 * time.Second
	w.seeAgents(1)
	w.fail = enforce.ErrStoreDown
	w.wantPassing("the second has the refill of 12 s", 2, "bucket=a")
}
