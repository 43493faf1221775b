package uplink

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/regional/core/agentloop"
	"github.com/quorate/quorate/regional/core/allowance"
)

// Budgets is what the loop needs to have an agent's budgets booked. All fields but Inquire are required.
type Budgets struct {
	Reporter *allowance.Reporter
	// Wake holds a token when the reporter has called its Wake. It has room for one.
	Wake chan struct{}
	// Inquire is the same for its Inquire.
	Inquire chan struct{}
	// Now reads the clock whose times the reporter gets from decisions.
	Now func() quota.Micros
	// InForce reports whether the configuration that decisions use has budgets.
	InForce func() bool
}

// bookTimeout bounds one call. It is long, because a batch can have megabytes; the sync loop ends a dead link sooner.
const bookTimeout = 10 * time.Second

var errLinkClosed = errors.New("the connection to the leader has just ended")

// rounds drives agentloop.Rounds in real time, over the connection of the sync loop.
type rounds struct {
	*agentloop.Rounds
	budgets Budgets
	u       *Uplink
	metrics roundMetrics
	route   atomic.Pointer[route] // nil without a link that the leader has answered on

	// last is the newest route. Only the goroutine of the sync loop uses it.
	last route
	// Only the goroutine that runs rounds uses trouble.
	trouble trouble
}

// route is the way to the leader.
type route struct {
	link                 *link
	cluster, incarnation string
}

func newRounds(u *Uplink) *rounds {
	b := u.cfg.Budgets
	if b == nil {
		return nil
	}
	loop := agentloop.NewRounds(agentloop.RoundsConfig{
		Reporter:     b.Reporter,
		Local:        u.cfg.Local,
		InForce:      b.InForce,
		Now:          b.Now,
		Mono:         b.Now,
		Wall:         u.cfg.Time.Now,
		WithTimeout:  context.WithTimeout,
		StoreTimeout: u.cfg.StoreTimeout,
		Wake:         func() { signal(b.Wake) },
		Prepared:     func() { signal(u.prepared) },
		Answered:     u.Notify,
	})
	return &rounds{Rounds: loop, budgets: *b, u: u, metrics: newRoundMetrics(u.cfg.Registerer)}
}

// signal puts a token into a channel, unless it has one.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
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
	r.last = now
	r.route.Store(&now)
	r.Connected(incarnation)
	signal(r.budgets.Wake)
}

// disconnected says that the link is closed.
func (r *rounds) disconnected() {
	if r != nil {
		r.Disconnected()
		r.route.Store(nil)
	}
}

// prepare is the sync loop's Prepare.
func (r *rounds) prepare(ctx context.Context, c *quota.Config) (wait quota.Micros) {
	if r == nil {
		return 0
	}
	return r.Prepare(ctx, c)
}

func (r *rounds) sender(to *route) *quoratev1.Sender {
	return &quoratev1.Sender{Cluster: to.cluster, Region: r.u.cfg.Region, Agent: r.u.cfg.Agent, Incarnation: to.incarnation}
}

// run runs the rounds that are due until ctx ends.
func (r *rounds) run(ctx context.Context) {
	for ctx.Err() == nil {
		r.step(ctx)
	}
}

// leave has booked what a stopping agent knows of, and reports whether that is done. run must have ended.
func (r *rounds) leave(ctx context.Context) bool {
	if r == nil {
		return true
	}
	r.Leave()
	for {
		over, booked := r.Left()
		if over || ctx.Err() != nil {
			return booked
		}
		r.step(ctx)
	}
}

// step runs a round if one is due, and otherwise waits until one may be.
func (r *rounds) step(ctx context.Context) {
	wait := r.Next()
	if wait == 0 {
		r.round(ctx)
		return
	}
	select {
	case <-ctx.Done():
	case <-r.budgets.Wake:
	case <-time.After(wait.Duration()):
	}
}

func (r *rounds) round(ctx context.Context) {
	began := time.Now()
	round := r.Begin(ctx)
	var resp *usage.Response
	var err error
	if round.Request != nil {
		resp, err = r.book(ctx, round.Request, round.NextIncarnation)
	}
	err = r.End(ctx, round, resp, err)
	if (err != nil || resp != nil) && ctx.Err() == nil {
		r.observe(time.Since(began), err)
	}
}

func (r *rounds) book(ctx context.Context, req *usage.Request, nextIncarnation string) (*usage.Response, error) {
	to := r.route.Load()
	if to == nil {
		return nil, errLinkClosed
	}
	ctx, cancel := context.WithTimeout(ctx, bookTimeout)
	defer cancel()
	from := r.sender(to)
	from.NextIncarnation = nextIncarnation
	m, err := to.link.classLists.book(ctx, quoratev1.NewBudgetClient(to.link.conn), from, req)
	if err != nil {
		return nil, fmt.Errorf("book at %s: %w", to.link.endpoint, err)
	}
	return toRound(m)
}

// poll asks the leader which lines it waits for, until ctx ends.
func (r *rounds) poll(ctx context.Context) {
	for ctx.Err() == nil {
		to := r.route.Load()
		if to == nil || !r.MayPoll() || r.due(ctx, to) != nil { // rounds meet the same errors, and log them
			_ = pause(ctx, agentloop.Rest)
		}
	}
}

func (r *rounds) due(ctx context.Context, to *route) error {
	ctx, cancel := context.WithTimeout(ctx, bookTimeout)
	defer cancel()
	m, err := quoratev1.NewBudgetClient(to.link.conn).Due(ctx, &quoratev1.DueRequest{Sender: r.sender(to)})
	r.budgets.Reporter.Nudge(usage.Set(m.GetLines()))
	return err
}
