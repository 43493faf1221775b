package redisbucket

import (
	"reflect"
	"testing"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

func TestTicketsAreChunkedFromVersion11(t *testing.T) {
	t.Parallel()
	r := newLoggingRegion(t)
	var version quota.ClusterVersion
	clerk := budget.NewClerk(budget.ClerkConfig{
		Store: r.store.budgets, Rand: func() uint64 { return 42 }, Version: func() quota.ClusterVersion { return version },
	})
	var stored []uint64
	var series uint64
	for _, phase := range []struct {
		version quota.ClusterVersion
		layout  string
		isShort bool
	}{{quota.FleetVersion, "2", false}, {quota.NewestVersion, "3", true}} {
		version = phase.version
		for range 150 {
			reserve := budget.Ask{Key: "ann#day", Cost: 1, Most: 1000, Made: 1, Reserves: true}
			asks := []budget.Ask{reserve, reserve} // the second one leaves a gap, like a denied request
			clerk.Prepare(0, asks)
			mustTake(t, r.store.budgets, asks[0])
			series = asks[0].Ticket.Series
			stored = append(stored, asks[0].Ticket.Number)
		}
		r.do("DEL", r.annsLine().head+":view")
		r.charge("ann", 1) // building a view must not lower the layout
		if have := do(t, r.store, "HGET", r.store.names().state, "layout"); have != phase.layout {
			t.Errorf("version %d: have layout %v, want %s", version, have, phase.layout)
		}
		rewritten := do(t, r.store, "HGET", r.annsLine().head+":1", string(appendTicketsField(nil, series))).(string)
		if isShort := len(rewritten) < 300; isShort != phase.isShort {
			t.Errorf("version %d: each ticket rewrites %d bytes", version, len(rewritten))
		}
	}
	want := []budget.TicketSet{budget.NewTicketSet(series, stored...)}
	if b := r.sealAnnsLine(); !reflect.DeepEqual(b.Tickets, want) || b.Entries[0].Net != 300 {
		t.Errorf("have %+v, want 300 and the tickets %v", b, want)
	}
}
