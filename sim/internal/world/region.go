package world

import (
	"fmt"
	"maps"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/sim/check/findings"
	"github.com/quorate/quorate/sim/internal/tolerance"
	"github.com/quorate/quorate/sim/internal/vclock"
)

// region is a regional store with its clock, and the agents that share it.
type region struct {
	w      *World
	name   string
	number int // its place in the plan
	clock  vclock.Clock
	store  *bucket.Store
	backup *bucket.Store // an older state, for a fail-over that rolls back
	lines  *lines        // nil in a world without budgets
	agents []*agent
	roster []string // of the store
	lives  int
	down   bool // the store does not answer
	// downSince is when the present or the last outage began, and longestOutage the longest that has ended.
	downSince, longestOutage quota.Micros
	// steadyUntil is when the last time ended in which the store was up for two seconds.
	steadyUntil quota.Micros
	// failedAt is when the store has last failed a call or failed over, or when the region has got a session after that.
	failedAt     quota.Micros
	unreplicated unreplicated
	// wokenSession is the last session whose sleeping shares had woken before a failover.
	wokenSession quota.SessionID
	// keepsCountersSince is since when a failover may keep the store's counters, or 0.
	keepsCountersSince quota.Micros
	// hasDegraded says that a caller has got an answer from the in-memory fallback.
	hasDegraded bool
	// hasApproved says that its tally has approved a request, in any region.
	hasApproved  bool
	outageReport outageReport
	// knownDownAt is when the leader has first heard of the present or the last outage.
	knownDownAt quota.Micros
	// pausedUntil is the earliest time at which the store executes a call of a process.
	pausedUntil quota.Micros
	loyal       *leader         // a deposed leader that the region still asks, nil for none
	cells       []findings.Cell // one for each second
	// applied is the last assignment of each key that an agent has applied, to tell repeats.
	applied map[quota.Key]quota.Applied
	// written is for the promise Kept.
	written map[quota.Key]lastWrite
	excuses excuses
}

func (w *World) newRegion(p Region) *region {
	r := &region{
		w: w, name: p.Name, number: len(w.regions), clock: w.newClock(), store: w.newStore(),
		applied: map[quota.Key]quota.Applied{}, written: map[quota.Key]lastWrite{},
		excuses: excuses{leases: map[quota.Key]quota.Assignment{}, lostLoans: map[quota.Key]quota.Micros{}},
	}
	r.lines = newLines(r)
	r.incarnate()
	for i := range p.Agents {
		a := &agent{region: r, number: i + 1}
		r.agents = append(r.agents, a)
		a.start(w.between(0, quota.Second))
	}
	w.every(7*quota.Second, func() bool { return !w.healed }, func() {
		if w.plan.Faults.Resets > 0 { // only resets and lagging failovers use it
			r.replicate()
		}
	})
	return r
}

func (w *World) newStore() *bucket.Store {
	return bucket.NewStore(quota.MicrosOf(w.plan.Timing.WakeAfter))
}

// time is the store's clock, as Redis TIME.
func (r *region) time() quota.Micros { return r.clock.Read(r.w.loop.Now()) }

// incarnate begins a new incarnation of the store, as production does on connecting.
func (r *region) incarnate() {
	r.lives++
	r.roster = nil
	r.store.Incarnate(r.time(), fmt.Sprintf("%s/%d", r.name, r.lives))
}

// reset restarts the store, empty or with an older state. That begins a new incarnation. Some
// agents notice that the old one has died.
func (r *region) reset(empty bool) {
	r.w.count("store resets")
	r.w.tolerances.Happen(tolerance.StoreLoss)
	r.w.forgive(r)
	r.w.hasLostWrites = true
	r.trouble(0)
	died := r.store.State(r.time()).Incarnation
	for _, a := range r.agents {
		a.died = ""
		if r.w.rand.IntN(3) > 0 {
			a.died = died
		}
	}
	if !empty && r.backup != nil && r.remembersRules() {
		r.w.count("stores rolled back")
		r.store = r.backup.Clone()
		r.lines.lose(false)
	} else {
		r.store = r.w.newStore()
		r.keepsCountersSince = 0
		r.lines.lose(true)
	}
	r.lines.restart()
	r.incarnate()
	r.w.note("store of %s is incarnation %d", r.name, r.lives)
}

// outage makes the store unreachable for d.
func (r *region) outage(d quota.Micros, frozen bool) {
	if r.down {
		return
	}
	r.w.count("store outages")
	r.w.tolerances.Happen(tolerance.StoreOutage)
	r.w.note("store of %s does not answer%s", r.name, only(frozen, ", and its clock stands"))
	r.fail()
	if frozen {
		r.w.count("store clocks frozen")
		r.w.tolerances.Happen(tolerance.ClockFreeze)
		r.freeze()
	}
	r.w.loop.After(d, r.back)
}

// fail makes the store unreachable until back.
func (r *region) fail() {
	if r.down {
		return
	}
	r.down = true
	r.downSince = r.w.loop.Now()
	r.trouble(0)
	if r.downSince-r.excuses.recoveredAt >= 2*quota.Second {
		r.steadyUntil = r.downSince
	}
	if len(r.agents) > 1 {
		for _, a := range r.agents {
			a.owedAtFailure = maps.Clone(a.owed)
		}
	}
}

func (r *region) back() {
	if r.down {
		r.longestOutage = max(r.longestOutage, r.w.loop.Now()-r.downSince)
		r.w.note("store of %s answers", r.name)
		r.excuses.recoveredAt = r.w.loop.Now()
		r.trouble(0)
	}
	r.down = false
	r.thaw()
}
