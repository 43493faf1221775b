package decider

import (
	"context"
	"math/rand/v2"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/enforce"
)

// faultyStore fails one call of a request, and all later ones.
type faultyStore struct {
	enforce.Store
	w     *budgetWorld
	fault storeFault
	calls int
}

type storeFault struct {
	// call counts from 1. With 0, no call fails.
	call int
	// isExecuted says that the store runs the call, and only its answer is lost.
	isExecuted bool
}

func (s *faultyStore) Take(ctx context.Context, t enforce.Take) (enforce.TakeResult, error) {
	s.calls++
	switch {
	case s.calls != s.fault.call:
	case s.fault.isExecuted:
		s.w.late = enforce.ErrStoreDown
		s.w.lost = enforce.ErrStoreDown
		defer s.goDown()
	default:
		s.goDown()
	}
	return s.Store.Take(ctx, t)
}

func (s *faultyStore) goDown() {
	s.w.late = nil
	s.w.lost = nil
	s.w.fail = enforce.ErrStoreDown
}

// generatedRequest is a request on accountRules, after an earlier one that has used a part of the same limits.
type generatedRequest struct {
	costs         string
	kinds         []string
	earlier, cost uint64
	mode          enforce.Mode
}

func generateRequest(r *rand.Rand) (g generatedRequest) {
	kinds := []string{"calls", "rate", "closed", "strict", "local", "sliding", "soft", "meter"}
	for _, i := range r.Perm(len(kinds))[:1+r.IntN(4)] {
		g.kinds = append(g.kinds, kinds[i])
	}
	g.costs = []string{"", "costs: before", "costs: after"}[r.IntN(3)]
	g.earlier = []uint64{1, 600, 1000}[r.IntN(3)]
	g.cost = []uint64{1, 2, 700, 700, 1500}[r.IntN(5)]
	g.mode = []enforce.Mode{0, 0, 0, 0, enforce.CheckOnly, enforce.ConsumeOnly}[r.IntN(6)]
	return g
}

// billed returns what the books have on the invoice of each kind that is a budget or a meter.
func (w *budgetWorld) billed(kinds []string) map[string]quota.Tokens {
	w.reporter.Nudge(usage.All)
	w.book()
	all := map[string]quota.Tokens{}
	for _, kind := range kinds {
		switch u := w.books.Usage(keyOfKind(kind)); kind {
		case "strict", "local", "soft", "meter":
			all[kind] = u.Period().Charged
		}
	}
	return all
}

// run decides the request with a fault, checks what it has billed, and returns the number of its store calls.
func (g generatedRequest) run(t *testing.T, fault storeFault) (calls int) {
	w := newAccountWorld(t, g.costs)
	req := enforce.Request{Domain: "api", Mode: g.mode}
	for _, kind := range g.kinds {
		w.decide(1, d(kind+"=a", g.earlier))
		if kind == "calls" {
			req.Descriptors = append(req.Descriptors, d("calls=a", 1))
		} else {
			req.Descriptors = append(req.Descriptors, d(kind+"=a", g.cost))
		}
	}
	before := w.billed(g.kinds)
	store := &faultyStore{Store: w.e.cfg.Store, w: w, fault: fault}
	w.e.cfg.Store = store
	dec, err := w.e.Decide(t.Context(), w.now, req)
	if err != nil {
		t.Fatal(err)
	}
	w.fail = nil
	after := w.billed(g.kinds)

	isDeclared := g.mode == enforce.ConsumeOnly || g.costs == "costs: after" && g.cost > 1
	var want quota.Tokens
	if g.mode != enforce.CheckOnly && (isDeclared || !dec.Over) {
		want = quota.Whole(g.cost)
	}
	for kind := range after {
		if have := after[kind] - before[kind]; have != want {
			t.Errorf("%+v with %+v: %s is billed %v, want %v", g, fault, kind, have, want)
		}
	}
	return store.calls
}

func TestADeniedCostReachesARateLimitAlthoughItsStoreCallFails(t *testing.T) {
	w := newWorld(t, dialectRules)
	w.fail = enforce.ErrStoreDown
	dec := w.want("more than the limit", true, w.decide(15_000, d("team=a")))
	if !dec.Degraded {
		t.Errorf("have %+v", dec)
	}
	w.fail = nil
	w.connect(1)
	if err := w.e.Settle(t.Context()); err != nil || w.tokens("team=a") >= 0 {
		t.Errorf("have %d tokens and the error %v, want a debt", w.tokens("team=a"), err)
	}
}

func TestACostIsBilledOnceWhicheverStoreCallFails(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 30 {
		g := generateRequest(r)
		for call := range g.run(t, storeFault{}) {
			g.run(t, storeFault{call: call + 1})
			g.run(t, storeFault{call: call + 1, isExecuted: true})
		}
	}
}
