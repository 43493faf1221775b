package enforce

import (
	"context"
	"fmt"
	"slices"

	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce/internal/cache"
)

// step is some asks that are all charged, or none.
type step struct {
	asks    []bucket.Ask
	items   []*item        // for each ask
	copies  []cache.Copies // for each ask, or empty if only the store may answer
	patient bool           // Take.Patient
}

func (s *step) add(it *item, a *bucket.Ask) {
	s.items, s.asks = append(s.items, it), append(s.asks, *a)
}

// addLook adds the ask of an item at a cost of 0.
func (s *step) addLook(it *item) {
	s.add(it, &it.ask)
	s.asks[len(s.asks)-1].Cost = 0
}

// emptied returns an empty step with the memory of s.
func (s *step) emptied() step {
	return step{asks: s.asks[:0], items: s.items[:0], copies: s.copies[:0]}
}

// send has a step answered. Without an error, there is a verdict for each ask.
func send(ctx context.Context, t *task, s *step) (TakeResult, error) {
	if slices.ContainsFunc(s.items, func(it *item) bool { return it.budget }) {
		return sendWithBudgets(ctx, t, s)
	}
	return sendRates(ctx, t, s)
}

// sendRates is send for buckets. The cache answers if it can, and otherwise the store. No other function calls Store.Take.
func sendRates(ctx context.Context, t *task, s *step) (TakeResult, error) {
	q := cache.Query{At: t.now, Asks: s.asks, Copies: s.copies}
	t.verdicts = slices.Grow(t.verdicts[:0], len(s.copies))[:len(s.copies)]
	if a := t.e.cache.Answer(&q, t.verdicts); a != cache.Miss {
		return TakeResult{Admitted: a == cache.Paid, Verdicts: t.verdicts, Copied: true}, nil
	}
	res, err := t.e.cfg.Store.Take(ctx, Take{Incarnation: t.snap.Incarnation, Config: t.snap.Version, Asks: s.asks, Patient: s.patient})
	if err == nil && len(res.Verdicts) != len(s.asks) {
		err = fmt.Errorf("%w: %d verdicts on %d asks", ErrStoreDown, len(res.Verdicts), len(s.asks))
	}
	t.e.cache.Learn(&q, res.Verdicts, err == nil)
	return res, err
}
