package decider

import (
	"context"
	"slices"
	"time"
)

// If a check with a short deadline runs out of time at a healthy store, the cause is a backlog or a brief pause, and
// neither its client nor an outage. The fallback would deny a client who is below their limit, or admit them with a
// debt, whose charging adds to the backlog. So such a check is shed after all: it gets an error, is charged nothing,
// and starts no outage.

type sendByKey struct{}

// WithSendBy marks a check that may be shed, and gives it an enforce.Take.SendBy. If its first store call runs out of
// time, Decide returns enforce.ErrOutOfTime, or the error of the context.
func WithSendBy(ctx context.Context, at time.Time) context.Context {
	return context.WithValue(ctx, sendByKey{}, at)
}

// sendBy returns Take.SendBy for the next call of a group. It is zero if the request must get a decision: a cost must
// be billed whatever happens, or a limit has denied the request before, which would otherwise pass a gateway that fails
// open.
func (t *task) sendBy(ctx context.Context, g *group) time.Time {
	at, ok := ctx.Value(sendByKey{}).(time.Time)
	switch {
	case !ok, g.shadow:
		return time.Time{}
	case t.plan.hasLateCost(), slices.ContainsFunc(g.items, (*item).outlivesCaller):
		return time.Time{}
	case g.again, t.waited > 0, slices.ContainsFunc(g.items, (*item).over):
		return time.Time{}
	}
	return at
}

// isShed reports whether the store error that diagnose has classified ends the request. During an outage the
// fallback decides it.
func (t *task) isShed() bool {
	return t.timeout == deadlineTooShort && !t.last.sendBy.IsZero() && !t.over()
}
