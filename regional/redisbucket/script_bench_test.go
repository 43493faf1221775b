package redisbucket

import (
	"fmt"
	"slices"
	"strconv"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// BenchmarkScript is one call of take.lua for a batch of requests, each on one bucket. redis_us/request
// is the CPU time of the whole server, also for reading the call and writing the reply. Every key has a
// record before the measurement begins.
func BenchmarkScript(b *testing.B) {
	refills := full(per(1_000_000, quota.Second, 1_000_000)) // is full at each request
	drains := full(per(1000, 3600*quota.Second, 1_000_000))
	for _, load := range []scriptLoad{
		{name: "full", keys: 10_000, share: refills},
		{name: "draining", keys: 10_000, share: drains},
		{name: "leased", keys: 1000, share: drains, leased: true},
		{name: "hot", keys: 1, share: refills, leased: true},
		{name: "prefetching", keys: 1, share: refills, leased: true, prefetch: quota.Token},
		{name: "fixed", keys: 1000, share: bucket.Standing{Capacity: per(0, day, 1_000_000), Base: quota.Whole(1_000_000), Lasts: day}},
		{name: "sliding", keys: 1000, share: bucket.Standing{Capacity: per(0, day, 1_000_000), Base: quota.Whole(1_000_000), Sliding: true}},
	} {
		for _, batch := range []int{1, 10, 30} {
			b.Run(fmt.Sprintf("%s/%d", load.name, batch), func(b *testing.B) { load.run(b, batch) })
		}
	}
}

type scriptLoad struct {
	name     string
	keys     int
	share    bucket.Standing
	leased   bool
	prefetch quota.Tokens
}

func (load scriptLoad) run(b *testing.B, batch int) {
	s := openAt(b, shared.URL(), nil)
	st := connected(b, s)
	asks, leases := make([]bucket.Ask, load.keys), make([]bucket.ApplyAsk, load.keys)
	for i := range asks {
		asks[i] = ask(quota.Key(fmt.Sprintf("api|user=%d", i)), 1, load.share)
		asks[i].Prefetch = load.prefetch
		a := quota.Assignment{Key: asks[i].Key, Session: 5, Epoch: 1, Lease: load.share.Capacity, Credit: load.share.Burst}
		leases[i] = bucket.ApplyAsk{Assignment: a, Standing: load.share}
	}
	if load.leased {
		apply(b, s, st.Incarnation, leases...)
	}

	groups := make([]*group, min(batch, load.keys))
	for i := range groups {
		groups[i] = &group{destination: destination{incarnation: st.Incarnation, config: st.Config}, busy: load.prefetch > 0}
		for range batch / len(groups) {
			groups[i].waiters = append(groups[i].waiters, newWaiter().(*waiter))
		}
	}
	f, next := new(flusher), 0
	flush := func() {
		for _, g := range groups {
			g.asks, next = asks[next:next+1], (next+1)%len(asks)
			for _, w := range g.waiters {
				w.asks = g.asks
			}
		}
		f.flush(s, groups)
		for _, g := range groups {
			for _, w := range g.waiters {
				if <-w.done; w.err != nil {
					b.Fatal(w.err)
				}
			}
		}
	}
	// Each key begins at a level of its own.
	for part := range slices.Chunk(slices.Clone(asks), maxCallBuckets) {
		for i := range part {
			part[i].Cost += quota.Tokens(i)
		}
		take(b, s, of(st, part...))
	}
	b.ReportAllocs()
	before := redisCPU(b)
	for b.Loop() {
		flush()
	}
	b.ReportMetric((redisCPU(b)-before)*1e6/float64(b.N*batch), "redis_us/request")
}

// redisCPU returns the CPU seconds that the shared server has used.
func redisCPU(b *testing.B) (seconds float64) {
	b.Helper()
	info, err := shared.Do("INFO", "cpu")
	if err != nil {
		b.Fatal(err)
	}
	for _, field := range []string{"used_cpu_sys", "used_cpu_user"} {
		part, err := strconv.ParseFloat(parseInfo(info)[field], 64)
		if err != nil {
			b.Fatal(err)
		}
		seconds += part
	}
	return seconds
}
