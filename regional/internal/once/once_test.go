package once

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/settle"
	"github.com/quorate/quorate/regional/enforce"
)

// region is a store whose calls and answers can get lost, and counts what its agents settle.
type region struct {
	lose    atomic.Pointer[func() (call, answer bool)]
	mu      sync.Mutex
	marks   Table
	settled map[string]int // by the value of the first entry
}

func newRegion(lose func() (call, answer bool)) *region {
	r := &region{settled: map[string]int{}}
	r.lose.Store(&lose)
	return r
}

func away() (call, answer bool) { return true, true }

func (r *region) comeBack() {
	never := func() (call, answer bool) { return false, false }
	r.lose.Store(&never)
}

func (*region) Partitions() int { return 1 }

func (*region) Mark(context.Context, []enforce.Mark) ([]string, error) {
	return nil, errors.New("each settlement of these tests has a key")
}

// plan is that of a settlement with rate limits only.
type plan struct {
	*region
	job string
}

func (plan) Incarnation() string                    { return "first" }
func (plan) Partitions() usage.Set                  { return usage.Only(0) }
func (plan) End(context.Context, *enforce.Decision) {}

func (p plan) Take(_ context.Context, _ int, m enforce.Mark) (enforce.TakeResult, error) {
	call, answer := (*p.lose.Load())()
	if call {
		return enforce.TakeResult{}, enforce.ErrStoreDown
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	found := p.marks.Find(time.Now(), m.Name)
	if found == "" {
		p.marks.Mark(time.Now(), m.Name, m.Value)
		p.settled[p.job]++
	}
	if answer {
		return enforce.TakeResult{}, enforce.ErrStoreDown
	}
	return enforce.TakeResult{Admitted: found == "", Marked: found}, nil
}

func (r *region) count(job string) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.settled[job]
}

// agent runs a settler until stop, or the end of the test.
func (r *region) agent(t *testing.T) (s *Settler, stop func()) {
	s = New(Config{
		Wall:   func() quota.Micros { return quota.Micros(time.Now().UnixMicro()) },
		Logger: slog.New(slog.DiscardHandler), Registerer: prometheus.NewRegistry(),
		Wiring: settle.Config{
			Marks: r, Incarnation: plan{}.Incarnation, StoreIsDown: func() bool { return false },
			Agents: func() int { return 1 },
			Plan: func(req enforce.Request, _ int) (settle.Plan, error) {
				return plan{r, req.Descriptors[0].Entries[0].Value}, nil
			},
		},
	})
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { s.Run(ctx) })
	t.Cleanup(running.Wait)
	return s, func() { cancel(); running.Wait() }
}

func charge(job string, hits uint64) enforce.Request {
	return enforce.Request{Domain: "d", Settle: true, Descriptors: []enforce.Descriptor{{Entries: []rules.Entry{{Key: "job", Value: job}}, Hits: &hits}}}
}

func TestEachSettlementCountsOnceWhateverGetsLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var mu sync.Mutex
		random := rand.New(rand.NewPCG(4, 4))
		r := newRegion(func() (call, answer bool) {
			mu.Lock()
			defer mu.Unlock()
			return random.IntN(3) == 0, random.IntN(3) == 0
		})
		var all sync.WaitGroup
		for range 3 {
			s, _ := r.agent(t)
			for i := range 400 {
				all.Go(func() {
					job := strconv.Itoa(i % 200)
					if _, err := s.Settle(t.Context(), job, charge(job, 5)); err != nil && !errors.Is(err, ErrRepeated) && !errors.Is(err, ErrDeferred) {
						t.Error(err)
					}
				})
			}
		}
		all.Wait()
		time.Sleep(time.Minute)
		for i := range 200 {
			if n := r.count(strconv.Itoa(i)); n != 1 {
				t.Errorf("job %d was settled %d times", i, n)
			}
		}
	})
}

func TestAnIDIsForOneSettlement(t *testing.T) {
	r := newRegion(away)
	r.comeBack()
	s, _ := r.agent(t)
	refund := charge("a", 5)
	refund.Descriptors[0].Refund = true
	for i, c := range []struct {
		req  enforce.Request
		want error
	}{{charge("a", 5), nil}, {charge("a", 6), ErrDifferent}, {charge("b", 5), ErrDifferent}, {refund, ErrDifferent}, {charge("a", 5), ErrRepeated}} {
		if _, err := s.Settle(t.Context(), "id", c.req); !errors.Is(err, c.want) {
			t.Errorf("%d: want %v, have %v", i, c.want, err)
		}
	}
}

func TestWhatIsDeferredIsBoundedInSize(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRegion(away)
		s, stop := r.agent(t)
		settle := func(id, job string) error {
			_, err := s.Settle(t.Context(), id, charge(job, 1))
			return err
		}
		large, n := strings.Repeat("x", 1<<20), 0
		for ; n < 100 && errors.Is(settle(strconv.Itoa(n), large), ErrDeferred); n++ {
		}
		if err := settle("one more", large); n == 0 || n > 32 || !errors.Is(err, ErrFull) {
			t.Errorf("after %d of 1 MiB: have %v", n, err)
		}
		time.Sleep(10*time.Minute + time.Second)
		r.comeBack()
		stop()
		if r.count(large) != n {
			t.Errorf("at the agent's end %d of %d are settled", r.count(large), n)
		}
	})
}

func TestATableKeepsTheLatestMarksForTheirLife(t *testing.T) {
	var table Table
	now, name := time.Unix(1_800_000_000, 0), func(i int) string {
		sum := sha256.Sum256([]byte(strconv.Itoa(i)))
		return base64.RawURLEncoding.EncodeToString(sum[:12])
	}
	if have := ShardOf("q6ZD7uN5c8r683IN"); have != 376 { // agents of different releases must find each other's marks
		t.Errorf("a name has the shard %d", have)
	}
	var mine []string // of one shard
	perShard := make([]int, Shards)
	for i := 0; i < 300_000 || len(mine) < PerShard+2; i++ {
		n := name(i)
		if i < 300_000 {
			if perShard[ShardOf(n)]++; perShard[ShardOf(n)] > PerShard {
				t.Fatalf("a shard is full after %d settlements", i)
			}
		}
		if ShardOf(n) == 7 {
			mine = append(mine, n)
		}
	}
	for _, n := range mine {
		table.Mark(now, n, "first")
	}
	oldest := mine[len(mine)-1-PerShard]
	have := fmt.Sprint(len(table.shards[7]), table.Mark(now.Add(Life), oldest, "second"), table.Mark(now.Add(Life+time.Second), oldest, "third"), len(table.shards[7]))
	if want := fmt.Sprint(PerShard+1, "first", "third", 1); have != want {
		t.Errorf("have %s, want %s", have, want)
	}
}
