package regional

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/regional/core/waitqueue"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/headers"
)

// The reasons why a wait is denied; see DeniedError.
var (
	// ErrNever: the cost can never fit the limit, however long one waits.
	ErrNever = waitqueue.ErrNever
	// ErrDeadline: the tokens, or the turn in a shaped limit, come after the deadline of
	// the context.
	ErrDeadline = waitqueue.ErrDeadline
)

// DeniedError is a wait that ended with a denial. Nothing was taken.
type DeniedError struct {
	// Decision is the denial. It is empty if others wait for the same descriptor, and the limit cannot serve
	// them and this wait before the deadline.
	Decision Decision
	// Err is ErrNever or ErrDeadline.
	Err error
}

// Error names the rule and the reason, never a value of the descriptor.
func (e *DeniedError) Error() string {
	if s := headers.Binding(e.Decision); s != nil && s.Rule != nil {
		return fmt.Sprintf("rate limit %s: %s: %v", s.Rule.ID, s.Reason, e.Err)
	}
	return "rate limit: " + e.Err.Error()
}

// Unwrap returns Err.
func (e *DeniedError) Unwrap() error { return e.Err }

// shortestPause keeps a caller who is told when to retry from spinning.
const shortestPause = time.Millisecond

// wait waits until req is admitted, and then for as long as shaped limits hold it back.
func (a *asker) wait(ctx context.Context, name string, req Request, n int) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	req.Waits = true
	ask := func() (d Decision, err error) {
		req.MaxDelay = maxDelay(ctx)
		err = a.askToTheEnd(&lingering{caller: ctx}, req, &d)
		a.agent.waivers.note(&req, &d)
		return d, err
	}
	d, err := a.agent.newWait(ctx, name, []uint64{uint64(n)}, ask, a.agent.stopped).Run()
	switch {
	case isDenial(err):
		return &DeniedError{Decision: d, Err: err}
	case err != nil:
		return err
	}
	return hold(ctx, d.Delay)
}

func isDenial(err error) bool { return errors.Is(err, ErrNever) || errors.Is(err, ErrDeadline) }

// never reports whether d denies because its cost can never be admitted.
func never(d Decision) bool {
	return d.Over && slices.ContainsFunc(d.Statuses, func(s enforce.Status) bool { return s.Denies() && s.Never })
}

// appendIdentity appends a unique name of a descriptor.
func appendIdentity(dst []byte, domain string, entries []Entry, o Override) []byte {
	dst = append(append(dst, o.String()...), 0)
	add := func(s string) {
		dst = binary.AppendUvarint(dst, uint64(len(s)))
		dst = append(dst, s...)
	}
	add(domain)
	for _, e := range entries {
		add(e.Key)
		add(e.Value)
	}
	return dst
}
