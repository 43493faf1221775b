package world

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// New clients spend their whole burst in one of two close regions, each request as soon as the last one is answered.
// Their remote charges cross the leases that take over from them, and jitter lets these messages arrive in any order.
func TestANewClientGetsTheirWholeBurstInARow(t *testing.T) {
	const burst, clients = 15, 60
	for _, tt := range []struct{ delay, commit, pause quota.Micros }{
		{delay: 100, commit: 200, pause: 500},
		{delay: 500, commit: 1000, pause: 100},
		{delay: 500, commit: 4000, pause: 2000},
		{delay: 2000, commit: 200, pause: 500},
		{delay: 2000, commit: 200, pause: 2000},
	} {
		p := nearby(fmt.Sprint("unit: second, requests_per_unit: ", burst), 2, 1)
		p.Faults.Network.Delay = tt.delay
		p.Faults.Network.Jitter = 3 * tt.delay
		p.Faults.Log.Commit = tt.commit
		p.Faults.Log.CommitJitter = tt.commit
		p.Duration = 60 * quota.Second
		w := begun(t, p)
		for client := range clients {
			req := requestFor("shop", 1, rules.Entry{Key: "user", Value: fmt.Sprint(client)})
			for i := range burst {
				if d := w.region("eu").answer(req); d.Over {
					t.Errorf("%+v: request %d of client %d is denied: %s", tt, i+1, client, d.Statuses[0].Reason)
				}
				w.pass(w.between(tt.pause/2, tt.pause*3/2))
			}
			w.pass(50 * millisecond)
		}
		if broken(w) != "" {
			t.Errorf("%+v: %v", tt, w.audit.violations)
		}
	}
}

// answer lets time pass until the region's first agent has decided a request.
func (r *region) answer(req enforce.Request) (decision enforce.Decision) {
	isDecided := false
	r.agents[0].decide(req, func(d enforce.Decision, _ bool) {
		decision = d
		isDecided = true
	})
	for !isDecided {
		r.w.pass(millisecond / 20)
	}
	return decision
}
