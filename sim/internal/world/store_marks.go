package world

import (
	"context"
	"maps"

	"github.com/quorate/quorate/sim/internal/draw"
)

// claimant tells the checkers which settlement a call of a settler works on. Its request has no id, but each attempt
// writes the mark of the id first, then any further marks, and is then applied.
type claimant struct{ settlement string }

type claimantKey struct{}

// claimContext returns the context for a call of a settler. id is empty for a retry, where the marks identify it.
func claimContext(id string) context.Context {
	return context.WithValue(context.Background(), claimantKey{}, &claimant{id})
}

func claimantOf(ctx context.Context) *claimant { return ctx.Value(claimantKey{}).(*claimant) }

// Mark implements settle.Marks.
func (p linesPort) Mark(ctx context.Context, name, value string) (string, error) {
	l := p.a.region.lines
	if l.marked[name] == "" {
		l.marked[name] = claimantOf(ctx).settlement
	}
	claimantOf(ctx).settlement = l.marked[name]
	var first string
	_, err := p.call(ctx, longStoreTimeout, func() {
		if l.marks[name] == "" {
			l.marks[name] = value
		}
		first = l.marks[name]
	})
	return first, err
}

// rollBackMarks replaces the marks with those of a replica.
func (l *lines) rollBackMarks(replica map[string]string) {
	if !l.r.w.has(draw.VolatileMarks) {
		return
	}
	forgotten := map[string]bool{}
	for name, value := range l.marks {
		if replica[name] != value {
			forgotten[l.marked[name]] = true
		}
	}
	for id := range forgotten {
		l.observer().MarkLost(id)
	}
	l.marks = maps.Clone(replica)
}
