package redisbucket

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// BenchmarkBudgetBesideRate is a decision on a budget, on a rate without prefetching, and on both. Compare the
// processor time of the agent and of the server: the time on the wall is mostly the round trip. Each budget has a hint.
func BenchmarkBudgetBesideRate(b *testing.B) {
	for _, load := range []struct {
		name          string
		keys, callers int
	}{{"one caller", 1000, 0}, {"busy key", 1, 32}, {"many keys", 10_000, 32}} {
		keys := make([]quota.Key, load.keys)
		for i := range keys {
			keys[i] = quota.Key(fmt.Sprintf("api|user=%d#month", i))
		}
		b.Run(load.name+"/rate", func(b *testing.B) {
			s := openAt(b, shared.URL(), nil)
			st, share := state(b, s), full(per(1000, hour, 1_000_000_000))
			measureCPU(b, load.callers, func(i int) bool { return take(b, s, of(st, ask(keys[i%len(keys)], 1, share))).Admitted })
		})
		b.Run(load.name+"/budget", func(b *testing.B) {
			lines := openAt(b, shared.URL(), nil).Budgets()
			giveTables(b, lines, quota.MaxTokens, keys...)
			measureCPU(b, load.callers, func(i int) bool {
				v, err := lines.Take(context.Background(), []usage.Check{spend(keys[i%len(keys)], 1)})
				return err == nil && v[0].Fits
			})
		})
		b.Run(load.name+"/both", func(b *testing.B) {
			s := openAt(b, shared.URL(), nil)
			st, share := state(b, s), full(per(1000, hour, 1_000_000_000))
			giveTables(b, s.Budgets(), quota.MaxTokens, keys...)
			measureCPU(b, load.callers, func(i int) bool {
				k := keys[i%len(keys)]
				return take(b, s, both(st, ask(k, 1, share), spend(k, 1))).Admitted
			})
		})
	}
}

// BenchmarkSweep is a second of a region with so many customers: a request of each, and the round that books them.
func BenchmarkSweep(b *testing.B) {
	for _, customers := range []int{50, 4000} {
		b.Run(strconv.Itoa(customers), func(b *testing.B) {
			lines := openAt(b, shared.URL(), nil).Budgets()
			giveTables(b, lines, quota.MaxTokens)
			asks := make([]usage.Check, customers)
			for i := range asks {
				asks[i] = spend(quota.Key(fmt.Sprintf("api|user=%d#month", i)), 1)
			}
			measureCPU(b, 0, func(int) bool {
				for together := range slices.Chunk(asks, 12) {
					mustTake(b, lines, together...)
				}
				return lines.Apply(context.Background(), answersWithHints(sealAll(b, lines))) == nil
			})
		})
	}
}

// answersWithHints books batches, and gives each of their keys a hint.
func answersWithHints(batches []usage.Batch) (answers []usage.Answer) {
	for _, b := range batches {
		a := usage.Answer{Shard: b.Shard, To: b.ID, Last: b.ID}
		for _, e := range b.Entries {
			a.Hints = append(a.Hints, usage.Hint{Key: e.Key, Used: 5000, Lasts: day, Next: day})
		}
		answers = append(answers, a)
	}
	return answers
}

// BenchmarkIdleSeal is what each agent does every two seconds.
func BenchmarkIdleSeal(b *testing.B) {
	lines := openAt(b, shared.URL(), nil).Budgets()
	giveTables(b, lines, 1)
	measureCPU(b, 0, func(int) bool {
		batches, _, err := lines.Seal(context.Background(), usage.All, 0, 1)
		return err == nil && len(batches) == 0
	})
}

// measureCPU runs op in so many goroutines for each processor, or with 0 in just one, and reports processor times.
func measureCPU(b *testing.B, callers int, op func(i int) (ok bool)) {
	b.Helper()
	var next atomic.Int64
	one := func() {
		if !op(int(next.Add(1))) {
			b.Error("denied or failed")
		}
	}
	b.ReportAllocs()
	agent, server := cpuTimes(b)
	b.ResetTimer()
	if callers == 0 {
		for range b.N {
			one()
		}
	} else {
		b.SetParallelism(callers)
		b.RunParallel(func(pb *testing.PB) {
			for pb.Next() {
				one()
			}
		})
	}
	b.StopTimer()
	agentNow, serverNow := cpuTimes(b)
	b.ReportMetric((agentNow-agent)*1e6/float64(b.N), "agent_cpu_us/op")
	b.ReportMetric((serverNow-server)*1e6/float64(b.N), "redis_cpu_us/op")
}

// cpuTimes returns the seconds that this process and the shared server have computed.
func cpuTimes(b *testing.B) (agent, server float64) {
	b.Helper()
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	info, err := shared.Do("INFO", "cpu")
	if err != nil {
		b.Fatal(err)
	}
	for _, name := range []string{"used_cpu_sys", "used_cpu_user"} {
		seconds, _ := strconv.ParseFloat(parseInfo(info)[name], 64)
		server += seconds
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano()).Seconds(), server
}
