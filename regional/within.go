package regional

import (
	"context"
	"errors"
	"time"

	"github.com/quorate/quorate/regional/enforce"
)

// decideWithin is decideFor, but holds the request until it is admitted and its turn has come, for at
// most the time most. If that is not long enough, it returns the denial as soon as this is known.
// Requests for the same descriptors wait in one queue. If too many wait, it decides at once, and a denial comes with waiting.ErrFull.
func (a *Agent) decideWithin(ctx context.Context, req enforce.Request, most time.Duration) (enforce.Decision, error) {
	within, cancel := context.WithTimeout(ctx, most)
	defer cancel()
	ask := func() (d enforce.Decision, err error) {
		req.MaxDelay = maxDelay(within)
		err = a.decideFor(ctx, req, &d)
		return d, err
	}
	var name []byte
	for i := range req.Descriptors {
		name = appendIdentity(name, req.Domain, req.Descriptors[i].Entries, req.Descriptors[i].Override)
	}
	leave, full := a.room.Enter(string(name))
	if full != nil {
		req.MaxDelay = time.Nanosecond // nobody would hold it back
		var d enforce.Decision
		if err := a.decideFor(ctx, req, &d); err != nil || !d.Over {
			return d, err
		}
		return d, full
	}
	defer leave()
	w := waiter{agent: a, name: string(name), cost: 1, ask: ask}
	if hits := req.Descriptors[0].Hits; hits != nil { // all have the same
		w.cost = *hits
	}
	d, err := w.admission(within)
	denied := new(DeniedError)
	switch {
	case errors.As(err, &denied):
		d = denied.Decision
	case err != nil && (ctx.Err() != nil || within.Err() == nil):
		return enforce.Decision{}, err
	}
	if len(d.Statuses) == 0 { // it was behind others and never asked
		return ask()
	}
	if hold(within, d.Delay) == nil {
		d.Delay = 0 // else the answer has the delay
	}
	return d, ctx.Err()
}
