package redisbucket

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// roundTrips is a hook that keeps the pipelines of a client.
type roundTrips [][]redis.Cmder

func (*roundTrips) DialHook(next redis.DialHook) redis.DialHook          { return next }
func (*roundTrips) ProcessHook(next redis.ProcessHook) redis.ProcessHook { return next }

func (r *roundTrips) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return func(ctx context.Context, cmds []redis.Cmder) error {
		if cmds[0].Name() == "evalsha" {
			*r = append(*r, cmds)
		}
		return next(ctx, cmds)
	}
}

// wordsIn counts the strings and numbers of a reply.
func wordsIn(reply any) (n int) {
	list, ok := reply.([]any)
	if !ok {
		return 1
	}
	for _, item := range list {
		n += wordsIn(item)
	}
	return n
}

// chargeEach makes one request for each of so many customers.
func chargeEach(tb testing.TB, lines usage.Store, customers int) {
	tb.Helper()
	asks := make([]usage.Check, customers)
	for i := range asks {
		asks[i] = spend(quota.Key(fmt.Sprintf("api|user=%d#month", i)), 1)
	}
	for together := range slices.Chunk(asks, 50) {
		mustTake(tb, lines, together...)
	}
}

func TestASweepIsSealedAndListedInShortCalls(t *testing.T) {
	t.Parallel()
	const customers, maxKeys, maxWords = 3000, 1 + sealLines*keysPerLine, 2*pageEntries + 10*sealLines
	s := openAt(t, shared.URL(), nil)
	lines := s.Budgets()
	giveTables(t, lines, 10)
	chargeEach(t, lines, customers)

	var sent roundTrips
	s.client.Load().AddHook(&sent)
	listed := 0
	for _, batch := range sealAll(t, lines) {
		listed += len(batch.Entries)
	}
	if listed != customers || len(sent) == 0 {
		t.Fatalf("%d round trips have listed %d of %d keys", len(sent), listed, customers)
	}
	for _, cmd := range slices.Concat(sent...) {
		keys := cmd.Args()[2].(int)
		words := wordsIn(cmd.(values).Val())
		if keys > maxKeys || words > maxWords {
			t.Errorf("a call has %d keys and a reply of %d words, want at most %d and %d", keys, words, maxKeys, maxWords)
		}
	}
}

func TestCallsAreInterleavedUntilTheirTimeIsOver(t *testing.T) {
	t.Parallel()
	for left, want := range map[time.Duration]int{time.Hour: 3, -time.Hour: 1} {
		s := openAt(t, shared.URL(), nil)
		var sent roundTrips
		s.client.Load().AddHook(&sent)
		repeat(t, func() error {
			sent = nil
			var calls []lineCall
			for shard := range 3 {
				calls = append(calls, s.budgets.sealCall([]int{shard}, 0, 1))
			}
			return s.budgets.sendInterleaved(t.Context(), s.scripts.budgetSeal, brief, calls, time.Now().Add(left))
		})
		if len(sent) != want {
			t.Errorf("with %v left, three calls take %d round trips, want %d", left, len(sent), want)
		}
	}
}

// BenchmarkCallsOfASweep reports how long the scripts of a sweep hold the server.
// Each of so many customers has a charge to book, and gets a hint.
func BenchmarkCallsOfASweep(b *testing.B) {
	for _, customers := range []int{700, 7000, 70_000} {
		b.Run(strconv.Itoa(customers), func(b *testing.B) {
			server := redistest.Run(b, "--slowlog-log-slower-than", "30", "--slowlog-max-len", "10000")
			s := openAt(b, server.URL(), nil)
			lines := s.Budgets()
			giveTables(b, lines, quota.MaxTokens)
			var took []time.Duration
			for b.Loop() {
				chargeEach(b, lines, customers)
				drainSlowLog(b, s)
				if err := lines.Apply(b.Context(), answersWithHints(sealAll(b, lines))); err != nil {
					b.Fatal(err)
				}
				took = append(took, drainSlowLog(b, s)...)
			}
			slices.Sort(took)
			for _, percent := range []int{50, 90, 99} {
				b.ReportMetric(took[len(took)*percent/100].Seconds()*1e3, fmt.Sprintf("p%d-ms/call", percent))
			}
		})
	}
}

// drainSlowLog empties the server's slow log, and returns the times of its scripts.
func drainSlowLog(b *testing.B, s *Store) (took []time.Duration) {
	b.Helper()
	client := s.client.Load()
	entries, err := client.SlowLogGet(b.Context(), -1).Result()
	if err != nil {
		b.Fatal(err)
	}
	for _, e := range entries {
		if e.Args[0] == "evalsha" {
			took = append(took, e.Duration)
		}
	}
	if err := client.Do(b.Context(), "SLOWLOG", "RESET").Err(); err != nil {
		b.Fatal(err)
	}
	return took
}
