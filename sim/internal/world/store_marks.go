package world

import (
	"context"
	"maps"

	"github.com/quorate/quorate/sim/internal/draw"
)

// claimant tells the checkers which settlement a call of a settler works on. Its request has no id, but each attempt
// writes the mark of the id first, then any further marks, and is then applied.
type claimant struct{ settlement *settlement }

type claimantKey struct{}

// claimContext returns the context for a call of a settler. st is nil for a retry, where the marks identify it.
func claimContext(st *settlement) context.Context {
	return context.WithValue(context.Background(), claimantKey{}, &claimant{st})
}

func claimantOf(ctx context.Context) *claimant { return ctx.Value(claimantKey{}).(*claimant) }

// Mark implements settle.Marks.
func (p linesPort) Mark(ctx context.Context, name, value string) (string, error) {
	l := p.a.region.lines
	if l.marked[name] == nil {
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
	forgotten := map[*settlement]bool{}
	for name, value := range l.marks {
		if replica[name] != value {
			forgotten[l.marked[name]] = true
		}
	}
	for st := range forgotten {
		st.lostMarks++
	}
	l.marks = maps.Clone(replica)
}
