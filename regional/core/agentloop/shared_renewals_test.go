package agentloop

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// watchedLeases is a Local whose region's leases always have the same time left.
type watchedLeases struct {
	Local
	left quota.Micros
}

func (w watchedLeases) LastLeaseLeft() quota.Micros { return w.left }

func TestAnIdleAgentLeavesRenewalsToOthersWhileTheyAreFresh(t *testing.T) {
	usable := quota.MicrosOf(quota.DefaultTiming().Usable())
	for name, tc := range map[string]struct {
		agents     int
		left, want quota.Micros
	}{
		"a small region":                   {3, usable, 600 * ms},
		"six agents":                       {6, usable, 1800 * ms},
		"a hundred":                        {100, usable - 900*ms, 3000 * ms},
		"the last renewal is a second old": {100, usable - 1000*ms, 600 * ms},
		"the store cannot be read":         {100, 0, 600 * ms},
	} {
		m := newMachine()
		cfg := m.loop.cfg
		cfg.Keeper.Eager = true
		cfg.Local = watchedLeases{cfg.Local, tc.left}
		m.loop = New(cfg)
		began := m.now
		m.after(0)
		answer := renewal(1)
		answer.Agents = tc.agents
		m.arrive(answer)
		for wait := m.after(0); len(m.sent) == 1; {
			wait = m.after(wait)
		}
		if have := m.now - began; have != tc.want {
			t.Errorf("%s: have the next sync after %v, want %v", name, have.Duration(), tc.want.Duration())
		}
	}
}
