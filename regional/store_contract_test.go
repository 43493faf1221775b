package regional

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/lease"
	"github.com/quorate/quorate/regional/memory"
	"github.com/quorate/quorate/regional/redisbucket"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// storeWithRules is storeWithRules at the newest cluster version.
func storeWithRules(region, doc string) (*memory.Store, error) {
	cfg := config(1, doc)
	cfg.Shares = quota.Shares{{Region: region, Weight: 1}}
	blob, err := lease.Encode(cfg, region, nil)
	if err != nil {
		return nil, err
	}
	ctx := context.Background()
	store := memory.New()
	state, err := store.State(ctx)
	return store, errors.Join(err, store.MarkFirst(ctx, state.Incarnation), store.Adopt(ctx, state.Incarnation, 1, blob))
}

// wrappedStore wraps a store as Go programs usually wrap an interface.
type wrappedStore struct{ Store }

// A reservation has a write ID only if the store has charged it in one call with the reporter.
func TestEveryStoreBillsWhatItAdmits(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		redis string
		store Store
	}{
		"Redis":          {redis: redistest.Run(t).URL()},
		"embedded Redis": {redis: Embedded},
		"memory":         {store: memory.New()},
		"wrapped memory": {store: wrappedStore{memory.New()}},
		"wrapped Redis":  {store: wrappedStore{openPatientRedis(t)}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := startLeader(t)
			a := l.agent(t, "eu", tc.redis, tc.store)
			reservation := Request{
				Domain: "api", Reserves: true, Descriptors: []Descriptor{{Entries: []rules.Entry{{Key: "user", Value: "ann"}}}},
			}
			eventually(t, "a reservation is admitted", func() bool {
				d, err := a.Decide(t.Context(), reservation)
				return err == nil && !d.Over
			})
			eventually(t, "it is booked", func() bool { return l.held(t) == 1 })
			l.books(t, func(b *budget.Books) {
				hasSeen := func(r budget.RegionWriteIDs) bool { return len(r.Seen) > 0 }
				if !slices.ContainsFunc(b.Snapshot().WriteIDs, hasSeen) {
					t.Error("the reservation had no ticket")
				}
			})
		})
	}
}

// openPatientRedis starts a Redis, and returns a store that the caller must close.
func openPatientRedis(t *testing.T) *redisbucket.Store {
	t.Helper()
	store, err := redisbucket.New(redisbucket.Config{
		URL: redistest.Run(t).URL(), Timeout: patience, DialTimeout: patience, Budget: patience,
	})
	if err != nil {
		t.Fatal(err)
	}
	return store
}

func TestMemoryCoordinatesAgentsAsRedisDoes(t *testing.T) {
	t.Parallel()
	redis := openPatientRedis(t)
	defer redis.Close()
	play := func(s Store) (results []string) {
		ctx := t.Context()
		random := rand.New(rand.NewPCG(1, 2))
		pick := func() string { return []string{"ann", "bob", "eve"}[random.IntN(3)] }
		for _, age := range random.Perm(100) {
			life := time.Duration(random.IntN(2)) * time.Hour
			left, claimErr := s.Claim(ctx, pick(), pick(), time.Duration(age)*time.Hour, life)
			swapErr := s.SwapBlocks(ctx, pick(), []string{"", "ann"}[age%2], map[string]string{pick(): pick()})
			blocks, readErr := s.ReadBlocks(ctx, "ann", "bob", "eve")
			roster, rosterErr := s.Roster(ctx, []string{pick(), pick()}, pick())
			if err := errors.Join(claimErr, swapErr, readErr, rosterErr); err != nil {
				t.Fatal(err)
			}
			results = append(results, fmt.Sprint(left > 0, blocks, roster))
		}
		return results
	}
	if have, want := play(memory.New()), play(redis); !slices.Equal(have, want) {
		t.Errorf("memory: %q\nRedis:  %q", have, want)
	}
}
