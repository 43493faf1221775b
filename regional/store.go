package regional

import (
	"context"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/internal/contract"
	"github.com/quorate/quorate/regional/redisbucket"
	"github.com/quorate/quorate/regional/uplink"
)

// Store is a region's store as an agent uses it, safe for concurrent use. These methods are enough for rate limits
// at a single agent. The built-in stores have more, and New logs which of those a custom store lacks, with the effect.
// A wrapper keeps them all by embedding *memory.Store or *redisbucket.Store instead of this interface.
type Store interface {
	enforce.Store
	uplink.Store
	// Adopt stores a newer configuration and keeps the one before it.
	Adopt(ctx context.Context, incarnation string, version uint64, blob []byte) error
	// Config returns the adopted configuration and the previous one; Version is 0 if there is none.
	Config(ctx context.Context) (current, prev bucket.Adopted, err error)
	// Read returns the record of a key as it is stored.
	Read(ctx context.Context, key quota.Key) (bucket.Record, bool, error)
	// Close is called once, when the agent has stopped.
	Close() error
}

var (
	_ Store             = (*redisbucket.Store)(nil)
	_ uplink.OwnedStore = (*redisbucket.Store)(nil)
)

// adaptStore finds the store's capabilities, and warns of each one that a custom store lacks.
func (a *Agent) adaptStore() {
	a.capabilities = contract.Adapt(a.store)
	for _, gap := range a.capabilities.Missing {
		a.log.Warn("the custom store lacks optional methods", "methods", gap.Methods, "effect", gap.Effect)
	}
}

// chargesDropped counts entries of budgets that the store has dropped.
func (a *Agent) chargesDropped(entries int) {
	if a.clerk != nil {
		a.clerk.CountWaived(entries)
	}
}

// storeChanged gives every line a round. A line that is out of date drops all that it is charged before its next one.
func (a *Agent) storeChanged() {
	if a.clerk != nil {
		a.clerk.Nudge(budget.All)
	}
}

// whyNoStore says why the region's state has never been read.
func whyNoStore(store Store) string {
	if s, ok := store.(*redisbucket.Store); ok {
		if err := s.Problem(); err != nil {
			return "the region's Redis cannot be used: " + err.Error()
		}
	}
	return "the region's Redis has not answered yet"
}

// evictionOf returns the function that says by which policy a store may evict keys, nil if it has none.
func evictionOf(store Store) func() string {
	if s, ok := store.(*redisbucket.Store); ok {
		return s.Eviction
	}
	return nil
}

// syncedStore is the store that the sync loop uses. When a lease changes, decisions forget what they have
// cached of its bucket.
type syncedStore struct {
	Store
	forget  func(quota.Key)
	carrier *carrier
}

func (s *syncedStore) Apply(ctx context.Context, incarnation string, asks []bucket.ApplyAsk) ([]quota.Applied, error) {
	done, err := s.Store.Apply(ctx, incarnation, s.carrier.holdBack(asks))
	for i := range asks {
		s.forget(asks[i].Assignment.Key) // also after an error: it may have been applied
	}
	return done, err
}
