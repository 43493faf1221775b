package uplink

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Budgets is what the loop needs to have an agent's budgets booked. All fields are required.
type Budgets struct {
	Clerk *budget.Clerk
	// Wake holds a token when the clerk has called its Wake. It has room for one.
	Wake chan struct{}
	// Now reads the clock whose times the clerk gets from decisions.
	Now func() quota.Micros
	// InForce reports whether the configuration that decisions use has budgets.
	InForce func() bool
}

const (
	// rest is how often a goroutine without work looks whether it has some.
	rest = 100 * time.Millisecond
	// bookTimeout bounds one call. It is long, because a batch can have megabytes; the sync loop ends a dead link sooner.
	bookTimeout = 10 * time.Second
	// cutOffPause is the time between two rounds without a leader. They still end an outage of the store.
	cutOffPause = 500 * time.Millisecond
)

var errNoLeader = errors.New("there is no connection to the leader")

// rounds carries the clerk's rounds to the leader, over the connection of the sync loop.
type rounds struct {
	Budgets
	u       *Uplink
	metrics roundMetrics
	route   atomic.Pointer[route] // nil without a link that the leader has answered on
	asks    chan *preparation

	// Only the goroutine of the sync loop uses these fields.
	last     route  // the newest one
	prepared uint64 // the newest configuration that has had its preparation

	// Only the goroutine that runs rounds uses this field.
	trouble trouble
}

// route is the way to the leader.
type route struct {
	link                 *link
	cluster, incarnation string
}

func newRounds(u *Uplink) *rounds {
	if u.cfg.Budgets == nil {
		return nil
	}
	return &rounds{Budgets: *u.cfg.Budgets, u: u, metrics: newRoundMetrics(u.cfg.Registerer), asks: make(chan *preparation)}
}

// answered says that the leader has answered on a link. The agent belongs to the first cluster that does not refuse it.
func (r *rounds) answered(l *link, resp *quota.SyncResponse, incarnation string) {
	if r == nil || l == nil {
		return
	}
	now := route{l, r.last.cluster, incarnation}
	if now.cluster == "" && resp.Refusal == nil {
		now.cluster = resp.Cluster
	}
	if now == r.last {
		return
	}
	r.route.Store(&now)
	if r.last.incarnation != incarnation { // the store may have lost its tables
		r.Clerk.Nudge(budget.All)
	}
	r.last = now
	select {
	case r.Wake <- struct{}{}:
	default:
	}
}

// disconnected says that the link is closed.
func (r *rounds) disconnected() {
	if r != nil {
		r.route.Store(nil)
	}
}

func (r *rounds) sender(to *route) *quoratev1.Sender {
	return &quoratev1.Sender{Cluster: to.cluster, Region: r.u.cfg.Region, Agent: r.u.cfg.Agent, Incarnation: to.incarnation}
}

// run runs the rounds that are due until ctx ends.
func (r *rounds) run(ctx context.Context) {
	var preparing *preparation
	var cutOffUntil time.Time
	for ctx.Err() == nil {
		wait := rest
		if preparing != nil || r.InForce() {
			wait = r.Clerk.Next(r.Now()).Duration()
		}
		if r.route.Load() == nil {
			wait = max(wait, time.Until(cutOffUntil))
		}
		select {
		case <-ctx.Done():
		case <-r.Wake:
		case preparing = <-r.asks:
			r.Clerk.Nudge(budget.All)
		case <-time.After(wait):
		}
		if ctx.Err() != nil || !r.ready(preparing != nil, cutOffUntil) {
			continue
		}
		resp, err := r.round(ctx, false)
		if errors.Is(err, errNoLeader) {
			cutOffUntil = time.Now().Add(cutOffPause)
		}
		preparing = preparing.after(resp, err)
	}
}

// ready reports whether a round is to begin now.
func (r *rounds) ready(preparing bool, cutOffUntil time.Time) bool {
	return (preparing || r.InForce()) && r.Clerk.Next(r.Now()) == 0 && (r.route.Load() != nil || time.Until(cutOffUntil) <= 0)
}

// round runs one round, and wakes the requests that wait for it. The response is nil if the leader was not asked, or has not
// answered. Calls of the store outlive ctx, so that a shutdown leaves none with an unknown outcome.
func (r *rounds) round(ctx context.Context, leaving bool) (resp *budget.Response, err error) {
	began, store := time.Now(), context.WithoutCancel(ctx)
	var round budget.Round
	sealed := r.u.timed(store, "seal what was spent", func(ctx context.Context) (err error) {
		round, err = r.Clerk.Begin(ctx, r.Now())
		return err
	})
	if !round.Empty() {
		round.Wall, round.Leaving = quota.Micros(time.Now().UnixMicro()), leaving
		resp, err = r.book(ctx, &round.Request)
	}
	err = errors.Join(err, sealed, r.u.timed(store, "store allowances", func(ctx context.Context) error {
		return r.Clerk.End(ctx, r.Now(), &round, resp)
	}))
	for _, k := range round.Keys {
		r.u.Notify(k)
	}
	if (err != nil || resp != nil) && ctx.Err() == nil {
		r.observe(time.Since(began), err)
	}
	return resp, err
}

func (r *rounds) book(ctx context.Context, req *budget.Request) (*budget.Response, error) {
	to := r.route.Load()
	if to == nil {
		return nil, errNoLeader
	}
	ctx, cancel := context.WithTimeout(ctx, bookTimeout)
	defer cancel()
	m, err := quoratev1.NewBudgetClient(to.link.conn).Book(ctx, fromRound(r.sender(to), req))
	if err != nil {
		return nil, fmt.Errorf("book at %s: %w", to.link.endpoint, err)
	}
	return toRound(m)
}

// poll asks the leader which lines it waits for, until ctx ends. The question also says that the region reaches its store, so an agent
// that does not must not ask.
func (r *rounds) poll(ctx context.Context) {
	for ctx.Err() == nil {
		_, _, away := r.u.cfg.Local.Away()
		to := r.route.Load()
		if away || to == nil || !r.InForce() || r.due(ctx, to) != nil { // rounds meet the same errors, and log them
			_ = pause(ctx, quota.MicrosOf(rest))
		}
	}
}

func (r *rounds) due(ctx context.Context, to *route) error {
	ctx, cancel := context.WithTimeout(ctx, bookTimeout)
	defer cancel()
	m, err := quoratev1.NewBudgetClient(to.link.conn).Due(ctx, &quoratev1.DueRequest{Sender: r.sender(to)})
	r.Clerk.Nudge(budget.Set(m.GetLines()))
	return err
}
