// Package memory is a region's store inside the process, without a Redis: the
// reference arithmetic of package bucket behind a mutex.
//
// Use it for a region that is one process, as regional.Config.Store, and in tests of applications.
// Its buckets end with the process, so each start is a new incarnation of the region. No second
// process can share it: the coordinator refuses one with the same region name.
//
// Its clock is the wall clock, as in Redis. After a suspension the leases have expired. A step
// forward refills a bucket at most once. A step back by more than bucket.MaxBehind begins a new
// incarnation. In virtual time (testing/synctest) it is virtual, too.
package memory

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/allowance"
	"github.com/quorate/quorate/regional/core/lease"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/internal/contract"
	"github.com/quorate/quorate/regional/internal/once"
)

// Store is a region's store. It is safe for concurrent use.
type Store struct {
	*server
	stopped atomic.Bool
}

var _ contract.Store = (*Store)(nil)

// server is the state that all connections to a store share.
type server struct {
	clock func() quota.Micros

	mu       sync.Mutex
	bucket   *bucket.Store
	swept    quota.Micros
	replaced string // the incarnation that ended because the clock went back
	counts
}

// counts is what a store has besides its buckets.
type counts struct {
	lines   allowance.Lines
	marks   once.Table
	toCarry bool // records hold usage of budgets: see CarryOver
	sweeps  allowance.SweepLog
	roster  map[string]bool
	claims  map[string]claim
	denied  map[string]deniedCost
	blocks  map[string]string
}

func clock() quota.Micros { return quota.Micros(time.Now().UnixMicro()) }

// sweepEvery is how often records of full buckets are dropped, by the next call of any kind.
const sweepEvery = 10 * quota.Second

// New returns an empty store. The coordinator says whether it is the region's first. If the region
// had another one before, buckets start empty.
func New() *Store { return NewWithClock(clock) }

// NewWithClock is New with another source of Unix time. It is for tests.
func NewWithClock(now func() quota.Micros) *Store {
	s := &Store{server: &server{clock: now}}
	s.reset()
	return s
}

// Connect returns another connection to the same data, on which Stop acts separately. It is for tests.
func (s *Store) Connect() *Store { return &Store{server: s.server} }

// reset begins a new incarnation without any data.
func (s *server) reset() {
	s.swept = s.clock()
	s.bucket = bucket.NewStore(quota.MicrosOf(quota.DefaultTiming().WakeAfter))
	s.bucket.Incarnate(s.swept, newIncarnation())
	s.counts = counts{
		roster: map[string]bool{}, claims: map[string]claim{}, blocks: map[string]string{},
		denied: map[string]deniedCost{},
	}
}

func newIncarnation() string { return "memory-" + rand.Text() }

// WithRules returns a store whose region has already adopted a rule document and owns all standing
// shares, for an agent that is Alone. Buckets are full. Write `quota: {standing_share: 1}` to serve
// the whole limit. The error names every mistake in the document.
func WithRules(region, document string) (*Store, error) {
	blob, err := lease.Encode(quota.Config{
		Version: 1, Sources: []quota.Source{{Name: "rules", Text: document}},
		Shares: quota.Shares{{Region: region, Weight: 1}},
	}, region, nil)
	if err != nil {
		return nil, err
	}
	s := New()
	id := s.bucket.State(s.swept).Incarnation
	if err := errors.Join(s.bucket.MarkFirst(id), s.bucket.Adopt(s.swept, id, 1, blob)); err != nil {
		return nil, fmt.Errorf("adopt rules: %w", err)
	}
	return s, nil
}

// Stop lets the store answer nothing, like a Redis that is down, or answer again. It is for tests.
func (s *Store) Stop(stopped bool) { s.stopped.Store(stopped) }

// Empty lets the store lose all data, like a Redis that restarts without them. It is for tests.
func (s *Store) Empty() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.replaced = s.bucket.State(s.swept).Incarnation
	s.reset()
}

// answers returns an error if the store does not answer.
func (s *Store) answers(ctx context.Context) error {
	err := ctx.Err()
	if s.stopped.Load() {
		err = errors.New("it was stopped")
	}
	if err != nil {
		return fmt.Errorf("store in memory: %w: %w", enforce.ErrStoreDown, err)
	}
	return nil
}

// do runs one atomic step of the store, as Redis runs a script.
func (s *Store) do(ctx context.Context, step func(b *bucket.Store, now quota.Micros) error) error {
	if err := s.answers(ctx); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	err := step(s.bucket, s.now())
	if errors.Is(err, bucket.ErrIncarnation) {
		err = fmt.Errorf("%w: %w", enforce.ErrStale, err)
	}
	return err
}

// now reads the clock, and begins a new incarnation or drops records if that is due. The caller holds
// the mutex.
func (s *Store) now() quota.Micros {
	now := s.clock()
	if s.bucket.Behind(now) {
		s.replaced, s.swept = s.bucket.State(now).Incarnation, now
		s.bucket.Incarnate(now, newIncarnation())
	}
	if now-s.swept >= sweepEvery {
		s.swept = now
		s.bucket.Sweep(now)
		s.sweepClaims(now)
		s.sweepDeniedCosts(now)
	}
	return now
}

// Take implements enforce.Store.
func (s *Store) Take(ctx context.Context, t enforce.Take) (enforce.TakeResult, error) {
	for i := range t.Asks {
		if err := t.Asks[i].Valid(); err != nil {
			return enforce.TakeResult{}, fmt.Errorf("take from %q: %w", t.Asks[i].Key, err)
		}
	}
	if err := s.answers(ctx); err != nil {
		return enforce.TakeResult{}, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.now() // it may begin another incarnation
	if !t.Mark.IsZero() {
		return s.takeMarked(now, &t)
	}
	return t.In(s.bucket, &s.lines, now, now)
}

// Charge implements enforce.Store.
func (s *Store) Charge(ctx context.Context, incarnation string, charges []bucket.Charge) error {
	return s.do(ctx, func(b *bucket.Store, now quota.Micros) error { return b.Charge(now, incarnation, charges) })
}

// State implements uplink.Store.
func (s *Store) State(ctx context.Context) (st bucket.State, err error) {
	err = s.do(ctx, func(b *bucket.Store, now quota.Micros) error { st = b.State(now); return nil })
	return st, err
}

// Replaced implements uplink.Store.
func (s *Store) Replaced() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.replaced
}

// ScanRecords implements uplink.Store. The scan has one page.
func (s *Store) ScanRecords() bucket.RecordScan {
	return func(ctx context.Context) (keys []quota.Key, isDone bool, err error) {
		err = s.do(ctx, func(b *bucket.Store, _ quota.Micros) error {
			keys = b.Keys()
			return nil
		})
		return keys, true, err
	}
}

// Renew implements uplink.Store.
func (s *Store) Renew(ctx context.Context, incarnation string, session quota.SessionID, deadline, trust quota.Micros) error {
	return s.do(ctx, func(b *bucket.Store, now quota.Micros) error {
		return b.Renew(now, incarnation, session, deadline, trust)
	})
}

// MarkFirst implements uplink.Store.
func (s *Store) MarkFirst(ctx context.Context, incarnation string) error {
	return s.do(ctx, func(b *bucket.Store, _ quota.Micros) error { return b.MarkFirst(incarnation) })
}

// Drop implements uplink.Store.
func (s *Store) Drop(ctx context.Context, session quota.SessionID) error {
	return s.do(ctx, func(b *bucket.Store, _ quota.Micros) error { b.Drop(session); return nil })
}

// Apply implements uplink.Store.
func (s *Store) Apply(ctx context.Context, incarnation string, asks []bucket.ApplyAsk) (done []quota.Applied, err error) {
	err = s.do(ctx, func(b *bucket.Store, now quota.Micros) error {
		var refused error
		for _, a := range asks {
			applied, err := b.Apply(now, incarnation, a)
			if err != nil {
				refused = errors.Join(refused, err)
				continue
			}
			done = append(done, applied)
		}
		return refused
	})
	return done, err
}

// Adopt implements regional.Store.
func (s *Store) Adopt(ctx context.Context, incarnation string, version uint64, blob []byte) error {
	return s.do(ctx, func(b *bucket.Store, now quota.Micros) error { return b.Adopt(now, incarnation, version, blob) })
}

// Rewrite implements regional.Store.
func (s *Store) Rewrite(ctx context.Context, incarnation string, current, prev bucket.Adopted) error {
	return s.do(ctx, func(b *bucket.Store, _ quota.Micros) error {
		b.Rewrite(incarnation, current, prev)
		return nil
	})
}

// Config implements regional.Store.
func (s *Store) Config(ctx context.Context) (current, prev bucket.Adopted, err error) {
	err = s.do(ctx, func(b *bucket.Store, _ quota.Micros) error { current, prev = b.Config(); return nil })
	return current, prev, err
}

// Read implements regional.Store.
func (s *Store) Read(ctx context.Context, key quota.Key) (rec bucket.Record, ok bool, err error) {
	err = s.do(ctx, func(b *bucket.Store, _ quota.Micros) error { rec, ok = b.Read(key); return nil })
	return rec, ok, err
}

// Close implements regional.Store. There is nothing to release.
func (s *Store) Close() error { return nil }
