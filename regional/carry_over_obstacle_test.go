package regional

import (
	"context"
	"strings"
	"testing"

	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/agentloop"
	"github.com/quorate/quorate/regional/core/lease"
	"github.com/quorate/quorate/regional/memory"
)

// restrictedStore has rules if config is above 0, and a user who may not scan.
type restrictedStore struct {
	Store
	config uint64
}

func (s restrictedStore) State(context.Context) (bucket.State, error) {
	var state bucket.State
	state.Config = s.config
	return state, nil
}

func (restrictedStore) CarryOverLacks(context.Context) (string, error) { return "lacks +scan", nil }

func TestAnAgentHoldsEditsUntilItsUsageIsMoved(t *testing.T) {
	c := &carrier{store: memory.New(), adoption: func() *lease.Adoption { return &lease.Adoption{Budgets: true} }}
	before := c.Obstacle()
	if err := c.carry(t.Context(), c.adoption()); err != nil {
		t.Fatal(err)
	}
	if after := c.Obstacle(); before == "" || after != "" {
		t.Errorf("have the obstacle %q before, and %q after", before, after)
	}
}

func TestAnAgentHoldsTheMigrationUntilItHasCheckedAStoreWithRules(t *testing.T) {
	for config, holds := range map[uint64]bool{0: false, 7: true} {
		store := &fencedStore{Store: restrictedStore{config: config}, fence: new(agentloop.Fence)}
		c := &carrier{store: store, adoption: func() *lease.Adoption { return nil }}
		if _, err := (&syncedStore{Store: store, carrier: c}).State(t.Context()); err != nil {
			t.Fatal(err)
		}
		if have := c.Obstacle(); (have != "") != holds {
			t.Errorf("with configuration %d, the first sync has the obstacle %q", config, have)
		}
		c.checkRights(t.Context())
		if have := c.Obstacle(); strings.Contains(have, "lacks +scan") != holds {
			t.Errorf("with configuration %d, a later sync has the obstacle %q", config, have)
		}
	}
}
