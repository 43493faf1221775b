package regional

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/internal/contract"
	"github.com/quorate/quorate/regional/lease"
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

// A reservation gets a ticket only if the decision has avoided enforce/deprecated.go and enforce/frozen_v6.go, and the
// clerk has chosen tickets over budget/clerk_frozen_v9.go. The last case shows that the test can tell.
func TestBuiltInStoresSelectNoDeprecatedOrFrozenCode(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		redis      string
		store      Store
		isComplete bool
	}{
		"Redis":           {redis: redistest.Run(t).URL(), isComplete: true},
		"embedded Redis":  {redis: Embedded, isComplete: true},
		"memory":          {store: memory.New(), isComplete: true},
		"a partial store": {store: storeWithoutTickets{memory.New()}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := startLeader(t)
			a := l.agent(t, "eu", tc.redis, tc.store)
			if missing := a.capabilities.Missing; (len(missing) == 0) != tc.isComplete {
				t.Errorf("the store lacks %v", missing)
			}
			reservation := Request{
				Domain: "api", Reserves: true, Descriptors: []Descriptor{{Entries: []rules.Entry{{Key: "user", Value: "ann"}}}},
			}
			eventually(t, "a reservation is admitted", func() bool {
				d, err := a.Decide(t.Context(), reservation)
				return err == nil && !d.Over
			})
			eventually(t, "it is booked", func() bool { return l.used(t) == 1 })
			l.books(t, func(b *budget.Books) {
				hasSeen := func(r budget.RegionTickets) bool { return len(r.Seen) > 0 }
				if hasTicket := slices.ContainsFunc(b.Snapshot().Tickets, hasSeen); hasTicket != tc.isComplete {
					t.Errorf("the reservation had a ticket: %v", hasTicket)
				}
			})
		})
	}
}

type storeWithoutTickets struct{ *memory.Store }

func (s storeWithoutTickets) Budgets() budget.Store { return struct{ budget.Store }{s.Store.Budgets()} }

func TestACustomStoreWorksAndTheAgentLogsWhatItLacks(t *testing.T) {
	t.Parallel()
	a := startLeader(t).agent(t, "eu", "", struct{ Store }{memory.New()})
	spend(t, 1, a)
	for _, method := range []string{"Mark", "Claim", "ReadBlocks", "AddTally", "Roster", "Budgets"} {
		if !strings.Contains(strings.ReplaceAll(a.log.String(), `"`, ""), "lacks optional methods methods="+method) {
			t.Errorf("the log does not name %s", method)
		}
	}
}

// Adapt must probe for all of the contract, or a custom store could lack a method in silence.
func TestEveryMethodOfTheContractIsRequiredOrReported(t *testing.T) {
	store := memory.New()
	onlyCore := struct{ Store }{store}
	onlyBudgets := struct {
		Store
		budgetsPart
	}{store, storeWithoutTickets{store}}
	var reported []string
	for _, gap := range slices.Concat(contract.Adapt(onlyCore).Missing, contract.Adapt(onlyBudgets).Missing) {
		reported = append(reported, strings.Split(strings.ReplaceAll(gap.Methods, "Budgets().", ""), ", ")...)
	}
	for complete, required := range map[reflect.Type]reflect.Type{
		reflect.TypeFor[contract.Store]():       reflect.TypeFor[Store](),
		reflect.TypeFor[contract.BudgetStore](): reflect.TypeFor[budget.Store](),
	} {
		for i := range complete.NumMethod() {
			name := complete.Method(i).Name
			if _, isRequired := required.MethodByName(name); !isRequired && !slices.Contains(reported, name) {
				t.Errorf("a store can lack %s without a warning", name)
			}
		}
	}
}

// budgetsPart lets a struct embed the interface without hiding its method of the same name.
type budgetsPart = contract.Budgets

func TestMemoryCoordinatesAgentsAsRedisDoes(t *testing.T) {
	t.Parallel()
	redis, err := redisbucket.New(redisbucket.Config{
		URL: redistest.Run(t).URL(), Timeout: patience, DialTimeout: patience, Budget: patience,
	})
	if err != nil {
		t.Fatal(err)
	}
	defer redis.Close()
	play := func(s contract.Store) (results []string) {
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
