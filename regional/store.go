package regional

import (
	"context"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/internal/contract"
)

// Store is a region's store as an agent uses it, safe for concurrent use. The implementations are *memory.Store and
// *redisbucket.Store. Releases add methods, so a store of your own must embed one of them, or this interface, and
// override only what it changes.
type Store interface{ contract.Store }

// chargesDropped counts entries of budgets that the store has dropped.
func (a *Agent) chargesDropped(entries int) {
	if a.clerk != nil {
		a.clerk.CountWaived(entries)
	}
}

// storeChanged gives every line a round. A line that is out of date drops all that it is charged before its next one.
// The new server may also lack the marks of settlements.
func (a *Agent) storeChanged() {
	if a.settler != nil {
		a.settler.NoteNewServer()
	}
	if a.clerk != nil {
		a.clerk.Nudge(usage.All)
	}
}

// whyNoStore says why the region's state has never been read.
func whyNoStore(store Store) string {
	if err := store.Problem(); err != nil {
		return "the region's Redis cannot be used: " + err.Error()
	}
	return "the region's Redis has not answered yet"
}

// syncedStore is the store that the sync loop uses. When a lease changes, decisions forget what they have
// cached of its bucket.
type syncedStore struct {
	Store
	forget  func(quota.Key)
	carrier *carrier
}

func (s *syncedStore) State(ctx context.Context) (bucket.State, error) {
	state, err := s.Store.State(ctx)
	if err == nil {
		s.carrier.storeHasRules.Store(state.Config > 0)
	}
	return state, err
}

func (s *syncedStore) Apply(ctx context.Context, incarnation string, asks []bucket.ApplyAsk) ([]quota.Applied, error) {
	done, err := s.Store.Apply(ctx, incarnation, s.carrier.holdBack(asks))
	for i := range asks {
		s.forget(asks[i].Assignment.Key) // also after an error: it may have been applied
	}
	return done, err
}
