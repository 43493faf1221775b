package agentloop

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
)

// RoundsConfig sets up Rounds. All fields are required.
type RoundsConfig struct {
	Reporter *allowance.Reporter
	Local    Local
	// InForce reports whether the configuration that decisions use has budgets.
	InForce func() bool

	// Now reads the clock whose times the reporter gets from decisions, Mono the clock of pauses, and Wall the Unix time.
	Now, Mono, Wall func() quota.Micros
	// WithTimeout is context.WithTimeout on the clock of pauses, and StoreTimeout bounds one call of the store.
	WithTimeout  func(context.Context, time.Duration) (context.Context, context.CancelFunc)
	StoreTimeout time.Duration

	// Wake signals the driver that a round is due earlier than Next last said. It must not block.
	Wake func()
	// Prepared says that Prepare no longer waits. It must not block.
	Prepared func()
	// Answered is called for each key of a finished round or inquiry, so that requests that wait for it try again.
	Answered func(quota.Key)
}

// Rounds reports an agent's usage of budgets to the leader, and so renews its allowances. allowance.Reporter decides
// what to report; Rounds adds timeouts, the state of the connection, and the shutdown. Its driver, a goroutine or the
// simulator, repeats these steps, one round at a time:
//
//	wait for Next ──► Begin ──► send the round's Request to the leader, if it has one ──► End
//
// While MayPoll holds, the driver also asks the leader which lines should report, and passes them to Reporter.Nudge. It
// sends the reporter's inquiries too, one at a time. The other methods are for the sync loop. Rounds is safe for
// concurrent use.
type Rounds struct {
	cfg RoundsConfig

	mu sync.Mutex
	// connected says that the leader has answered the last sync. incarnation is the store that the syncs speak for.
	connected   bool
	incarnation string
	// nudgedFor is the last incarnation for which all lines were made due before a sync spoke for it.
	nudgedFor string
	// disconnectedUntil is the earliest time of the next round, as long as the agent is not connected.
	disconnectedUntil quota.Micros
	// prepared is the newest configuration that has had its preparation.
	prepared uint64
	// preparing is nil unless an adoption waits for its tables.
	preparing *preparation
	// departure is nil until the agent stops.
	departure *departure
}

const (
	// Rest is the polling interval of an idle driver.
	Rest = 100 * quota.Second / 1000
	// InquiryPause is the time between two inquiries, in which the lookups of many requests accumulate.
	InquiryPause = 10 * quota.Second / 1000
	// disconnectedPause is the time between two rounds without a leader. Those are still needed, to flush in-memory usage
	// when the store recovers.
	disconnectedPause = 500 * quota.Second / 1000
)

// errNoLeader fails a round that has a request to send while the agent is disconnected.
var errNoLeader = errors.New("there is no connection to the leader")

// NewRounds returns the rounds of an agent that is not connected yet.
func NewRounds(cfg RoundsConfig) *Rounds { return &Rounds{cfg: cfg} }

// Connected says that the leader has answered a sync that spoke for an incarnation of the store.
func (r *Rounds) Connected(incarnation string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.connected = true
	if incarnation != r.incarnation {
		r.incarnation = incarnation
		r.cfg.Reporter.Nudge(usage.All) // the store may have lost its tables
	}
}

// nextIncarnation returns the store's incarnation if the answered syncs spoke for an earlier one, and otherwise "". The
// caller holds the lock.
func (r *Rounds) nextIncarnation() string {
	if r.incarnation == "" {
		return ""
	}
	if id := r.cfg.Local.LastIncarnation(); id != r.incarnation {
		return id
	}
	return ""
}

// nudgeAfterLoss makes all lines due if the store has a new incarnation. None of them has allowances then, and one that
// is left out of this round would have to wait for it, and then for its own.
func (r *Rounds) nudgeAfterLoss() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if id := r.nextIncarnation(); id != "" && id != r.nudgedFor {
		r.nudgedFor = id
		r.cfg.Reporter.Nudge(usage.All)
	}
}

// Disconnected says that the link to the leader is closed.
func (r *Rounds) Disconnected() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.connected = false
}

// MayPoll reports whether to ask the leader which lines are due. The leader takes a poll as proof that the region
// reaches its store, so an agent whose store is unavailable must not poll.
func (r *Rounds) MayPoll() bool {
	_, _, down := r.cfg.Local.StoreUnavailable()
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.connected && !down && r.cfg.InForce()
}

// Next returns how long until the next round is due, 0 if it is due now.
func (r *Rounds) Next() quota.Micros {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.preparation() == nil && !r.cfg.InForce() {
		return Rest
	}
	wait := r.cfg.Reporter.Next(r.cfg.Now())
	if !r.connected {
		wait = max(wait, r.disconnectedUntil-r.cfg.Mono())
	}
	return wait
}

// Round is a round that has begun.
type Round struct {
	// Request is for the leader. It is nil if there is nothing to send, or no connection.
	Request *usage.Request
	// NextIncarnation goes with Request. It is the store's incarnation, unless that is the one passed to Connected.
	NextIncarnation string

	sealed allowance.Round
	// err says what has failed before the request was sent.
	err error
}

// Begin seals the lines that are due. Its calls of the store outlive ctx, so that a shutdown leaves none with an
// unknown outcome.
func (r *Rounds) Begin(ctx context.Context) *Round {
	round := new(Round)
	r.nudgeAfterLoss()
	wall := r.cfg.Wall() // before the store call, because the ages of copies are measured from here
	round.err = r.timed(ctx, "seal what was spent", func(ctx context.Context) (err error) {
		round.sealed, err = r.cfg.Reporter.Begin(ctx, r.cfg.Now())
		return err
	})
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.departure != nil && r.connected {
		wall = r.cfg.Wall()
		r.cfg.Reporter.HandOver(r.cfg.Now(), &round.sealed)
	}
	switch {
	case round.sealed.Empty():
	case !r.connected:
		r.disconnectedUntil = r.cfg.Mono() + disconnectedPause
		round.err = errors.Join(errNoLeader, round.err)
	default:
		round.sealed.Wall = wall
		round.sealed.Leaving = r.departure != nil
		round.Request = r.departure.trim(&round.sealed.Request)
		round.NextIncarnation = r.nextIncarnation()
	}
	return round
}

// End ends a round with the leader's response, or with the reason why there is none. Both are nil for a round without
// a Request. It wakes the requests that wait for the round, and returns all that has failed in it.
func (r *Rounds) End(ctx context.Context, round *Round, resp *usage.Response, unanswered error) error {
	stored := r.timed(ctx, "store allowances", func(ctx context.Context) error {
		return r.cfg.Reporter.End(ctx, r.cfg.Now(), &round.sealed, resp)
	})
	for _, k := range round.sealed.Keys {
		r.cfg.Answered(k)
	}
	err := errors.Join(unanswered, round.err, stored)

	r.mu.Lock()
	defer r.mu.Unlock()
	if p := r.preparation(); p != nil && p.endsWith(resp, err) {
		r.preparing = nil
		r.cfg.Prepared()
	}
	if r.departure != nil {
		r.departure.count(round.Request, resp, err)
	}
	return err
}

// EndInquiry gives the reporter the response to an inquiry, and wakes the requests that wait for it.
func (r *Rounds) EndInquiry(in *allowance.Inquiry, resp *usage.Response) {
	r.cfg.Reporter.EndInquiry(r.cfg.Now(), in, resp)
	for _, k := range in.Keys {
		r.cfg.Answered(k)
	}
}

// timed runs f with the store's timeout, also if ctx has ended.
func (r *Rounds) timed(ctx context.Context, verb string, f func(context.Context) error) error {
	ctx, cancel := r.cfg.WithTimeout(context.WithoutCancel(ctx), r.cfg.StoreTimeout)
	defer cancel()
	if err := f(ctx); err != nil {
		return fmt.Errorf("%s: %w", verb, err)
	}
	return nil
}
