package world

import (
	"context"
	"errors"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/settle"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// settler drives settle.Settler from the event loop, as package once does from a goroutine.
type settler struct {
	*settle.Settler
	a *agent
	// retrying says that a Retry is scheduled or runs.
	retrying bool
	// closed is nil until the agent stops. It is called after the last Retry.
	closed func()
}

func (r *rounds) newSettler() *settler {
	a, w := r.a, r.a.region.w
	s := &settler{a: a}
	s.Settler = settle.New(settle.Config{
		Marks: linesPort{port{a}}, Apply: s.apply, Wall: a.wall, Rand: w.budgets.rand.Uint64,
		Now:      func() quota.Micros { return quota.MicrosOf(a.now()) },
		Count:    func(outcome string) { w.count("settlements " + outcome) },
		Wake:     s.retrySoon,
		Finished: r.clerk.Finished,
	})
	return s
}

// Mark implements settle.Marks.
func (p linesPort) Mark(ctx context.Context, name, value string) (string, error) {
	l := p.a.region.lines
	var first string
	_, err := p.call(ctx, patient, func() {
		if l.marks[name] == "" {
			l.marks[name] = value
		}
		first = l.marks[name]
	})
	return first, err
}

func (s *settler) apply(ctx context.Context, req enforce.Request) (enforce.Decision, error) {
	d, err := s.a.enforcer.Decide(ctx, s.a.now(), req)
	s.a.reportSoon()
	if err == nil {
		s.a.region.w.company.settled(s.a.region, req, d)
	}
	return d, err
}

// settle is a call of /v1/settle. done says whether the caller need not send it again.
func (s *settler) settle(id string, req enforce.Request, done func(accepted bool)) {
	a := s.a
	if a.stopping || a.enforcer.Validate(req) != nil {
		done(false)
		return
	}
	a.serving++
	var err error
	a.spawn(nil, func() { _, err = s.Settle(context.Background(), id, req) }, func(finished bool) {
		if finished {
			a.serving--
		}
		done(finished && (err == nil || errors.Is(err, settle.ErrRepeated) || errors.Is(err, settle.ErrDeferred)))
	})
}

func (s *settler) adopt(all []budget.Deferred) {
	s.a.region.w.count("settlements offered by the coordinators")
	if err := s.Adopt(all); err != nil {
		s.a.region.w.violate("Cost", "%s: %v", s.a.name, err)
	}
}

func (s *settler) retrySoon() {
	if !s.retrying && s.closed == nil {
		s.retrying = true
		s.a.after(settle.RetryEvery, s.retry)
	}
}

func (s *settler) retry() {
	work := func() {
		if dropped, _ := s.Retry(context.Background()); dropped > 0 {
			s.a.region.w.company.doubtCalls(s.a.region, tolerance.ExpiredSettlement)
		}
	}
	s.a.spawn(nil, work, func(finished bool) {
		s.retrying = false
		switch {
		case !finished:
		case s.closed != nil:
			s.closed()
		case s.Waiting() > 0:
			s.retrySoon()
		}
	})
}

// close ends the retries, gives what still waits to the clerk, and calls then.
func (s *settler) close(then func()) {
	s.closed = func() {
		left := s.Leave()
		switch rules := s.a.enforcer.InForce(); {
		case len(left) == 0:
		case rules == nil || rules.Cluster < quota.EnforcementVersion:
			s.a.region.w.company.doubtCalls(s.a.region, tolerance.OlderInvoice)
		default:
			s.a.region.w.count("agents that stop with deferred settlements")
			s.a.rounds.clerk.Defer(left)
		}
		then()
	}
	if !s.retrying {
		s.closed()
	}
}
