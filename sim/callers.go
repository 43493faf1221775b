package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/workload"
)

// A caller who waits for each answer is silent while a request waits for a lease. So no later request makes up for a report
// that is late or misread, as it does in a stream of independent requests.

// call sends the requests that one caller has left, and at least one.
func (w *World) call(l *Load, k int, hits uint32, left int, goOn func() bool) {
	w.requestAnd(w.region(l.Region), k, hits, l.Afterwards, func() {
		if left <= 1 {
			return
		}
		w.loop.After(l.Pause, func() {
			if goOn() {
				w.call(l, k, hits, left-1, goOn)
			}
		})
	})
}

// demand returns the tokens a second that a load asks for at a time, on average.
func (l *Load) demand(at time.Duration) float64 {
	return l.Curve.At(at) * float64(max(l.InARow, 1)) * float64(max(l.Cost, 1)+max(l.MostCost, l.Cost, 1)) / 2
}

// drawPause draws the pause of a caller: from far below to a little above the time between two urgent reports.
func drawPause(r *rand.Rand) quota.Micros { return 50 << r.IntN(8) }

// newUsers draws a world without faults, in which each user comes once and spends a small limit in a row, or most of it. The
// coordinator is near, so none may be denied.
func newUsers(seed uint64) Plan {
	const users, apart = 20, 2 * time.Second
	r := rand.New(rand.NewPCG(seed, 0xca11))
	limit, agents := 2+r.IntN(19), 1+r.IntN(2)
	p := Plan{
		Name: "new users", Prefetch: true, WrongDenials: new(quota.Tokens),
		Start: 10 * quota.Second, Duration: 60 * quota.Second,
		Rules: []quota.Source{{Name: "api.yaml", Text: fmt.Sprintf(`domain: api
descriptors:
  - key: user
    rate_limit: {unit: %s, requests_per_unit: %d}
`, []string{"second", "second", "minute"}[r.IntN(3)], limit)}},
	}
	p.Faults.Network.Delay, p.Faults.Log.Commit = 20<<r.IntN(9), 20<<r.IntN(9)
	for _, name := range []string{"ap", "eu", "us"}[:2+r.IntN(2)] {
		p.Regions = append(p.Regions, Region{Name: name, Weight: 1, Agents: agents})
	}
	for k := range users {
		p.Keys = append(p.Keys, Key{Domain: "api", Entries: []rules.Entry{{Key: "user", Value: fmt.Sprint("u", k)}}})
		p.Load = append(p.Load, Load{
			Region: p.Regions[r.IntN(len(p.Regions))].Name, Key: k, Cost: 1,
			Curve:  workload.Burst(1, time.Duration(k)*apart, apart),
			InARow: max(2, limit-r.IntN(3)), Pause: drawPause(r),
		})
	}
	return p
}

// withCallers lets the requests before the healing come in rows. There are as many as without.
func withCallers(p Plan, seed uint64) Plan {
	r := rand.New(rand.NewPCG(seed, 0xca12))
	for i := range p.Load {
		l := &p.Load[i]
		l.InARow, l.Pause, l.Curve.Points = 2+r.IntN(19), drawPause(r), slices.Clone(l.Curve.Points)
		for j := range l.Curve.Points {
			l.Curve.Points[j].PerSecond /= float64(l.InARow)
		}
	}
	return p
}
