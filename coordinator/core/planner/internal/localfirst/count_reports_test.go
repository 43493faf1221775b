package localfirst

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"unsafe"

	"github.com/quorate/quorate/coordinator/quota"
)

const second = quota.Second

// reportKey reports the usage of one key, and returns the refill time in the response, or 0 if there is none.
func reportKey(c *Buckets, now quota.Micros, region string, use quota.KeyUse) quota.Micros {
	report := &quota.UseReport{Since: now - second, Keys: []quota.KeyUse{use}}
	for _, b := range c.Count(now, region, StoreCurrent, report).Behind {
		return b.Full
	}
	return 0
}

func TestWhatARegionHears(t *testing.T) {
	type report struct {
		at         quota.Micros
		region     string
		used, full quota.Micros
	}
	for reason, c := range map[string]struct {
		reports []report // in seconds
		want    quota.Micros
	}{
		"one region hears nothing":          {[]report{{1, "us", 60, 60}, {2, "us", 60, 119}}, 0},
		"three bursts, less the lateness":   {[]report{{1, "us", 60, 59}, {3, "eu", 60, 59}, {5, "ap", 60, 59}}, 174},
		"a region that knows it all":        {[]report{{1, "us", 1, 1}, {1, "eu", 60, 60}}, 0},
		"a full bucket forgets its regions": {[]report{{1, "us", 6, 6}, {1, "eu", 6, 6}, {20, "eu", 60, 30}}, 0},
		"a refund":                          {[]report{{1, "us", 60, 60}, {1, "us", -50, 10}, {1, "eu", 6, 6}}, 14},
		"a refund of nothing":               {[]report{{1, "us", -50, 0}, {1, "us", 30, 30}, {1, "eu", 6, 6}}, 34},
		"lost data piles up no debt": {
			[]report{{1, "us", 60, 60}, {2, "us", 60, 60}, {3, "us", 60, 60}, {3, "eu", 6, 6}}, 66,
		},
		"an agent that saw the bucket before another one used it": {
			[]report{{1, "us", 30, 60}, {1, "us", 30, 30}, {1, "eu", 6, 6}}, 64,
		},
	} {
		buckets := New(1000)
		var have quota.Micros
		for _, r := range c.reports {
			have = reportKey(buckets, r.at*second, r.region, quota.KeyUse{Used: r.used * second, Full: r.full * second})
		}
		if have != c.want*second {
			t.Errorf("%s: have %v, want %d s", reason, have.Duration(), c.want)
		}
	}
}

func TestOnlyARefundAnswersAWatch(t *testing.T) {
	for reason, tc := range map[string]struct {
		used quota.Micros
		want []quota.KeyRefund
	}{
		"more usage":    {10 * second, nil},
		"a tiny refund": {-second, nil},
		"a refund":      {-40 * second, []quota.KeyRefund{{FullAt: 27 * second}}},
		"all of it":     {-66 * second, []quota.KeyRefund{{FullAt: 3 * second}}},
	} {
		c := New(1000)
		reportKey(c, second, "us", quota.KeyUse{Used: 60 * second, Full: 60 * second})
		reportKey(c, second, "eu", quota.KeyUse{Used: 6 * second, Full: 6 * second})
		reportKey(c, 2*second, "us", quota.KeyUse{Used: tc.used})
		report := &quota.UseReport{Since: 3 * second, Watched: []quota.KeyWatch{{FullAt: 67 * second}}}
		if have := c.Count(3*second, "eu", StoreCurrent, report).Refunded; !slices.Equal(have, tc.want) {
			t.Errorf("%s: have %v, want %v", reason, have, tc.want)
		}
	}
}

func TestOldUseIsNotCounted(t *testing.T) {
	c := New(1000)
	old := &quota.UseReport{Since: second, Keys: []quota.KeyUse{{Used: 60 * second, Full: 60 * second}}}
	if a := c.Count(second+quota.MaxUseAge+1, "us", StoreCurrent, old); a.Counted || c.Len() > 0 {
		t.Errorf("have %+v and %d buckets", a, c.Len())
	}
}

// The table is checked against a plain map that never evicts.
func TestTheTableIsAMap(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	fingerprints := make([]uint64, 5000)
	for i := range fingerprints[1:] { // leave one at 0, which is also valid
		fingerprints[i] = random.Uint64()
	}
	c := New(1_000_000)
	model := map[uint64]*bucket{}
	for now := second; now < 300*second; now += 1500 {
		use := quota.KeyUse{Fingerprint: fingerprints[random.IntN(len(fingerprints))]}
		use.Used = 1 + quota.Micros(random.Int64N(10e6))
		use.Full = use.Used
		name := []string{"us", "eu"}[random.IntN(2)]
		reportKey(c, now, name, use)
		c.Tidy(now)
		if model[use.Fingerprint] == nil {
			model[use.Fingerprint] = &bucket{fingerprint: use.Fingerprint}
		}
		want := model[use.Fingerprint]
		want.add(now, c.regionID(name), use)
		if have := c.table.find(now, use.Fingerprint); have == nil || *have != *want {
			t.Fatalf("at %v: have %+v, want %+v", now, have, want)
		}
	}
	c.Tidy(3600 * second)
	if c.Len() != 0 {
		t.Errorf("an hour later there are %d buckets", c.Len())
	}
}

// floodReports returns reports for the given number of new keys, each with three requests at a limit of 10 per hour.
func floodReports(keys int) (reports []*quota.UseReport) {
	random := rand.New(rand.NewPCG(3, 4))
	for range keys / 10_000 {
		r := &quota.UseReport{Since: second}
		for range 10_000 {
			used := 1080*second + quota.Micros(random.Int64N(1e6))
			r.Keys = append(r.Keys, quota.KeyUse{Fingerprint: random.Uint64(), Used: used, Full: used})
		}
		reports = append(reports, r)
	}
	return reports
}

func TestAFullTableForgetsTheBucketsThatAreNearlyFull(t *testing.T) {
	const maxKeys = 20_000
	c := New(maxKeys)
	greedy := quota.KeyUse{Fingerprint: 7, Used: 3600 * second, Full: 3600 * second}
	reportKey(c, second, "us", greedy)
	evicted := 0
	for _, r := range floodReports(200_000) {
		evicted += c.Count(second, "us", StoreCurrent, r).Forgotten
		if c.Len() > maxKeys {
			t.Fatalf("have %d buckets, want at most %d", c.Len(), maxKeys)
		}
	}
	if evicted+c.Len() != 200_001 {
		t.Errorf("%d are forgotten, and %d kept", evicted, c.Len())
	}
	if have := reportKey(c, second, "eu", greedy); have != 7198*second {
		t.Errorf("the greedy client needs %v, want two hours", have.Duration())
	}
}

// BenchmarkCount measures throughput and memory per key.
func BenchmarkCount(b *testing.B) {
	for _, keys := range []int{100_000, 1_000_000, 10_000_000} {
		reports := floodReports(keys)
		b.Run(fmt.Sprint(keys), func(b *testing.B) {
			var c *Buckets
			for b.Loop() {
				c = New(2 * keys)
				for _, r := range reports {
					c.Count(second, "us", StoreCurrent, r)
				}
			}
			slots := 0
			for i := range c.table.shards {
				slots += cap(c.table.shards[i].slots)
			}
			b.ReportMetric(float64(keys*b.N)/b.Elapsed().Seconds(), "keys/s")
			b.ReportMetric(float64(slots)*float64(unsafe.Sizeof(bucket{}))/float64(keys), "bytes/key")
		})
	}
}
