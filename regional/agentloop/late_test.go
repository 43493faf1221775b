package agentloop

import (
	"context"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// configKeeper is a Local that keeps the configuration that it has adopted.
type configKeeper struct {
	local
	config quota.Config
}

func (k *configKeeper) Adopt(_ context.Context, _ string, c quota.Config) error {
	k.config = c
	return nil
}

func TestAFirstIncarnationThatTheLeaderHasForgottenAdoptsLate(t *testing.T) {
	for _, stillFirst := range []bool{true, false} {
		m := newMachine()
		kept := &configKeeper{}
		m.loop.cfg.Local = kept
		if err := m.store.MarkFirst("i1"); err != nil {
			t.Fatal(err)
		}
		m.after(0)
		answer := renewal(1)
		answer.First = stillFirst
		answer.Config = &quota.Config{Version: 5}
		m.arrive(answer)
		m.after(0)
		if kept.config.Version != 5 || kept.config.Late == stillFirst {
			t.Errorf("the answer says first = %v, and the region adopts %+v", stillFirst, kept.config)
		}
	}
}
