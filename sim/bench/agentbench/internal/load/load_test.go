package load

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"
)

type asker func() (Answer, error)

func (a asker) Ask(context.Context, int, Request) (Answer, error) { return a() }
func (asker) Close() error                                        { return nil }

func nothing(*rand.Rand) Request { return Request{} }

// The server stalls for the whole run. A generator that waits for it would see one slow request.
func TestAStallCountsForEveryRequestThatWasDue(t *testing.T) {
	const stall = 40 * time.Millisecond
	var once sync.Once
	server := asker(func() (Answer, error) {
		once.Do(func() { <-time.After(stall) })
		return Admitted, nil
	})
	have, err := Run(t.Context(), server, Plan{Callers: 1, Rate: 1000, Time: stall, Draw: nothing})
	if err != nil {
		t.Fatal(err)
	}
	if have.Count[Admitted] != 40 || have.Took.At(0.5) < stall/2 {
		t.Errorf("want 40 requests with a median of at least %s, have %+v", stall/2, have)
	}
}

func TestAnOpenLoopSendsNothingEarly(t *testing.T) {
	began := time.Now()
	_, err := Run(t.Context(), asker(func() (Answer, error) { return Admitted, nil }), Plan{Callers: 4, Rate: 1000, Time: 20 * time.Millisecond, Draw: nothing})
	if took := time.Since(began); err != nil || took < 19*time.Millisecond {
		t.Errorf("20 requests, one each millisecond, took %s: %v", took, err)
	}
}

// tally counts the requests by their domain.
type tally struct {
	asker
	mu   sync.Mutex
	seen map[string]int
}

func (t *tally) Ask(_ context.Context, _ int, r Request) (Answer, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.seen[r.Domain]++
	return Admitted, nil
}

func TestARequestIsRepeatedAndCopied(t *testing.T) {
	server := &tally{seen: map[string]int{}}
	draw := func(r *rand.Rand) Request { return Request{Domain: fmt.Sprint(r.Uint64())} }
	plan := Plan{Callers: 1, Rate: 1000, Time: 12 * time.Millisecond, Draw: draw, Repeats: 3, Together: 2}
	have, err := Run(t.Context(), server, plan)
	if err != nil || have.Count[Admitted] != 24 || len(have.Took) != 24 {
		t.Fatalf("want 24 answers, have %+v, %v", have, err)
	}
	if counts := slices.Collect(maps.Values(server.seen)); !slices.Equal(counts, []int{6, 6, 6, 6}) {
		t.Errorf("want four requests, each six times, have %v", counts)
	}
}

func TestAnErrorEndsTheRun(t *testing.T) {
	broken := errors.New("broken")
	for _, rate := range []float64{0, 10} {
		_, err := Run(t.Context(), asker(func() (Answer, error) { return 0, broken }), Plan{Callers: 3, Rate: rate, Time: time.Hour, Draw: nothing})
		if !errors.Is(err, broken) {
			t.Errorf("rate %v: want %v, have %v", rate, broken, err)
		}
	}
}
