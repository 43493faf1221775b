package world

import (
	"context"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// marks holds the idempotency marks of a region's settlements, and what the checkers know of them.
type marks struct {
	stored map[markKey]string
	// settlements maps the name of each mark to the id of its settlement.
	settlements map[string]string
	// applied has the last take that has written each mark.
	applied map[markKey]*application
	// incarnatedAt is the true time at which the store's last incarnation began.
	incarnatedAt quota.Micros
}

type markKey struct {
	name      string
	partition int
}

func keyOfMark(m enforce.Mark) markKey { return markKey{m.Name, m.Partition} }

// application is a take that has charged a settlement.
type application struct {
	take *take
	// lostAt is the true time at which the store has last lost its mark, or 0.
	lostAt quota.Micros
}

func newMarks() marks {
	return marks{stored: map[markKey]string{}, settlements: map[string]string{}, applied: map[markKey]*application{}}
}

// Partitions implements enforce.Marks.
func (p linesPort) Partitions() int {
	if p.a.region.w.has(draw.PartitionedMarks) {
		return usage.Shards
	}
	return 1
}

// Mark implements enforce.Marks.
func (p linesPort) Mark(ctx context.Context, all []enforce.Mark) ([]string, error) {
	l := p.a.region.lines
	p.a.mayDieInSettlement()
	first := make([]string, len(all))
	_, err := p.call(ctx, longStoreTimeout, func() {
		for i, m := range all {
			key := keyOfMark(m)
			if l.marks.stored[key] == "" {
				l.marks.stored[key] = m.Value
			}
			first[i] = l.marks.stored[key]
		}
	})
	return first, err
}

// executeMarked runs a take of a settlement in the store.
func (t *take) executeMarked(now quota.Micros) {
	r := t.agent.region
	l := r.lines
	key := keyOfMark(t.Mark)
	t.result, t.err = t.InUnlessMarked(l.marks.stored[key], r.store, l.store, now, l.time())
	if !t.result.Admitted {
		return
	}
	id := l.marks.settlements[key.name]
	if id == "" {
		r.w.violate("Once", "%s applies a settlement under a mark that no client has sent", t.agent.name)
		return
	}
	l.marks.stored[key] = t.Mark.Value
	if earlier := l.marks.applied[key]; earlier != nil {
		t.checkRepeat(id, earlier)
	}
	l.marks.applied[key] = &application{take: t}
	r.w.observer.Settling(id, t.rules.Set)

	isLeftToAgent := func(v usage.Verdict) bool { return v.Uncharged != 0 }
	if slices.ContainsFunc(t.result.Budgets, isLeftToAgent) {
		r.w.observer.OnlyInMemory(id)
		if t.rounds.hasExited() {
			r.w.observer.MayLoseCalls(tolerance.LostCall, r.name)
		}
	}
}

// isMarkStored reports whether the take has written a mark, which the store has never lost.
func (t *take) isMarkStored() bool {
	written := t.agent.region.lines.marks.applied[keyOfMark(t.Mark)]
	return written != nil && written.take == t && written.lostAt == 0
}

func (r *rounds) hasExited() bool { return r.life != r.a.lives }

// checkRepeat judges a take that charges a settlement for a second time.
func (t *take) checkRepeat(id string, earlier *application) {
	r := t.agent.region
	first := earlier.take
	switch {
	case earlier.lostAt == 0:
		r.w.violate("Once", "%s applies %s again, although the store has not lost its mark", t.agent.name, id)
	case earlier.lostAt > r.lines.marks.incarnatedAt: // as under redis_durable
		r.w.observer.Repeated(id)
	case first.rounds.hasExited(), first.rounds.settler.closed != nil:
		r.w.observer.Repeated(id)
	case t.rounds != first.rounds && (t.rounds.settler.sawStoreAt >= earlier.lostAt || r.failedAt > earlier.lostAt):
		r.w.observer.Repeated(id) // this agent has not waited for the other, or not for long enough
	case first.abandoned: // its agent must have the books reverse it, or the invoice is too high
		for _, a := range first.Budgets {
			r.w.observer.MayReverse(a.Key)
		}
	default:
		r.w.violate("Once", "%s applies %s again, although %s has kept its mark", t.agent.name, id, first.agent.name)
	}
}

// rollBackMarks replaces the marks with those of a replica.
func (l *lines) rollBackMarks(replica map[markKey]string) {
	w := l.r.w
	if !w.has(draw.VolatileMarks) {
		return
	}
	forgotten := map[string]bool{}
	for key, written := range l.marks.applied {
		if replica[key] == "" && l.marks.stored[key] != "" {
			written.lostAt = w.loop.Now()
			forgotten[l.marks.settlements[key.name]] = true
		}
	}
	for _, id := range slices.Sorted(maps.Keys(forgotten)) {
		w.observer.MarkLost(id)
	}
	l.marks.stored = maps.Clone(replica)
}

var _ = activity(draw.KillsAmidSettlements, func(w *World) {
	w.often(8*quota.Second, func() { w.anyRegion().lines.isKillDue = true })
})

// mayDieInSettlement is called before each store call of a settler. If a kill is due, the store runs one of the next
// calls, and its agent never hears the reply.
func (a *agent) mayDieInSettlement() {
	w := a.region.w
	l := a.region.lines
	if !l.isKillDue || w.healed || w.rand.IntN(2) == 0 {
		return
	}
	l.isKillDue = false
	w.count("agents killed amid a settlement")
	a.after(0, a.kill)
}
