package memory

import (
	"context"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/internal/shed"
)

// A store in memory has no server that could be overloaded, misconfigured or claimed by another cluster. These methods
// are for quorate's own use.

// Probe is State.
func (s *Store) Probe(ctx context.Context) (bucket.State, error) { return s.State(ctx) }

// Room has headroom for any batch.
func (*Store) Room(batch int) (takes int, stalled time.Duration) { return batch, 0 }

// Shards returns nil.
func (*Store) Shards() shed.Shards { return nil }

// Problem returns nil.
func (*Store) Problem() error { return nil }

// Eviction returns "", because no key is evicted.
func (*Store) Eviction() string { return "" }

// Heard does nothing.
func (*Store) Heard(context.Context, *quota.SyncResponse) {}

// Report returns an empty report.
func (*Store) Report() quota.StoreReport { return quota.StoreReport{} }

// DeleteLeftovers does nothing, because a resync leaves none.
func (*Store) DeleteLeftovers(context.Context) error { return nil }
