package sim

import (
	"context"
	"slices"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

// rounds carries the rounds of one agent process to the leader, and asks it which lines are due. It stands for uplink's rounds. The
// methods that agent calls do nothing for nil.
type rounds struct {
	a     *agent
	life  int
	clerk *budget.Clerk
	// leader has answered the last sync, nil if none has. incarnation is the store that the syncs speak for.
	leader      *leader
	incarnation string

	open        *budget.Round
	wakes       int          // number of the last wake-up, which cancels the earlier ones
	cutOffUntil quota.Micros // no round begins before it without a leader
	polls       int          // number of the question that is open
	prepared    uint64       // the newest configuration that has had its preparation
	preparing   *preparation
}

// preparation is an adoption that waits for the tables of all lines.
type preparation struct{ pending budget.Set }

const (
	rest          = 100 * quota.Second / 1000 // as uplink's
	cutOffPause   = 500 * quota.Second / 1000 // as uplink's
	prepareWithin = 600 * quota.Second / 1000 // as uplink's
)

// newRounds returns the rounds of a process that starts, nil in a world without budgets.
func (a *agent) newRounds() *rounds {
	b := a.region.w.budgets
	if b == nil {
		return nil
	}
	r := &rounds{a: a, life: a.lives}
	r.clerk = budget.NewClerk(budget.ClerkConfig{
		Store: linesPort{port{a}}, Rand: b.rand.Uint64, Failed: func(error) {},
		Agents: func() int { return a.local.Agents() },
		Wake:   func() { r.wake(0) },
	})
	r.poll()
	return r
}

// budgets returns the clerk as the enforcer needs it.
func (r *rounds) budgets() enforce.Budgets {
	if r == nil {
		return nil
	}
	return r
}

// Take implements enforce.Budgets.
func (r *rounds) Take(ctx context.Context, _ quota.Micros, asks []budget.Ask) ([]budget.Outcome, bool) {
	return r.clerk.Take(ctx, r.now(), asks)
}

// Alone implements enforce.Budgets.
func (r *rounds) Alone(_ quota.Micros, asks []budget.Ask, charge bool) []budget.Outcome {
	all := r.clerk.Alone(r.now(), asks, charge)
	if charge && !slices.ContainsFunc(all, func(o budget.Outcome) bool { return !o.Fits }) {
		r.a.region.lines.seen.TookAlone(r.a.name, asks, all)
		r.a.charged(asks)
	}
	return all
}

// now is the agent's monotonic clock, with the time that was skipped.
func (r *rounds) now() quota.Micros {
	w := r.a.region.w
	return r.a.mono.Read(w.loop.Now()) + w.budgets.skipped
}

// after calls do after a time, unless the process has ended.
func (r *rounds) after(d quota.Micros, do func()) {
	r.a.region.w.loop.After(d, func() {
		if r.a.lives == r.life {
			do()
		}
	})
}

// wake schedules the next turn, and cancels the one that was scheduled.
func (r *rounds) wake(in quota.Micros) {
	r.wakes++
	wake := r.wakes
	r.after(in, func() {
		if r.wakes == wake {
			r.step()
		}
	})
}

// answered says that a leader has answered a sync, or with nil that none has.
func (r *rounds) answered(l *leader, incarnation string) {
	if r == nil {
		return
	}
	if incarnation != "" && incarnation != r.incarnation { // the store may have lost its tables
		r.incarnation = incarnation
		r.clerk.Nudge(budget.All)
	}
	if r.leader != l {
		r.leader = l
		r.wake(0)
	}
}

func (r *rounds) inForce() bool {
	rules := r.a.enforcer.InForce()
	return rules != nil && rules.Budgets
}

// step begins a round if one is due.
func (r *rounds) step() {
	w := r.a.region.w
	wait := r.clerk.Next(r.now())
	if r.leader == nil {
		wait = max(wait, r.cutOffUntil-w.loop.Now())
	}
	switch {
	case r.open != nil:
		return
	case r.preparing == nil && !r.inForce():
		r.wake(rest)
		return
	case wait > 0:
		r.wake(wait)
		return
	}
	round, _ := r.clerk.Begin(context.Background(), r.now()) // the port counts what fails
	r.open = &round
	switch {
	case round.Empty():
		r.end(&round, nil)
	case r.leader == nil:
		r.cutOffUntil = w.loop.Now() + cutOffPause
		r.end(&round, nil)
	default:
		r.send(&round)
	}
}

// send sends a round to the leader. A message that the network loses stands for a connection that breaks, so the round ends as soon as a
// sync would.
func (r *rounds) send(round *budget.Round) {
	w, region, l, incarnation := r.a.region.w, r.a.region.name, r.leader, r.incarnation
	wall := r.a.wall() - w.budgets.skipped
	w.send(region, nodeName, func() {
		req := round.Request
		req.Wall = wall + w.budgets.skipped // no message is on its way for that long
		l.book(region, incarnation, &req, func(resp *budget.Response) {
			w.send(nodeName, region, func() { r.end(round, resp) })
		})
	})
	r.after(quota.MicrosOf(w.plan.Timing.Answer), func() { r.end(round, nil) })
}

// end ends a round. An answer that comes after that stands for an agent that was paused before its call of the store.
func (r *rounds) end(round *budget.Round, resp *budget.Response) {
	w := r.a.region.w
	if r.open != round || r.a.lives != r.life {
		if resp != nil {
			w.count("answers to rounds that were late or repeated")
			_ = linesPort{port{r.a}}.Apply(context.Background(), resp.Answers)
		}
		return
	}
	r.open = nil
	err := r.clerk.End(context.Background(), r.now(), round, resp)
	for _, k := range round.Keys {
		r.a.notify(k)
	}
	if resp != nil {
		r.note(resp)
	}
	if p := r.preparing; p != nil && (p.pending == 0 || err != nil || resp == nil && !round.Empty()) {
		r.endPreparation(p)
	}
	r.step()
}

// note takes the lines that have their tables from the preparation, and counts what a response has.
func (r *rounds) note(resp *budget.Response) {
	w, settled := r.a.region.w, budget.Set(0)
	for i := range resp.Answers {
		if a := &resp.Answers[i]; a.Last == a.To {
			settled |= budget.Only(a.Shard)
		}
	}
	if p := r.preparing; p != nil {
		p.pending = p.pending&^settled | resp.Again
	}
	if len(resp.Tables) > 0 {
		w.count("tables read without the store")
	}
	if len(resp.Refused) > 0 {
		w.count("wants refused")
	}
}

// prepare gets the tables of a configuration before it is adopted. It is the sync loop's Prepare.
func (r *rounds) prepare(_ context.Context, c *quota.Config) (wait quota.Micros) {
	if r == nil {
		return 0
	}
	if c.Budgets && c.Version > max(r.prepared, r.a.config()) {
		p := &preparation{pending: budget.All}
		r.prepared, r.preparing = c.Version, p
		r.clerk.Nudge(budget.All)
		r.wake(0)
		r.after(prepareWithin, func() { r.endPreparation(p) })
	}
	if r.preparing == nil {
		return 0
	}
	return prepareWithin
}

// endPreparation lets the sync loop go on, unless the preparation is over.
func (r *rounds) endPreparation(p *preparation) {
	if p == r.preparing {
		r.preparing = nil
		r.a.stepping.in(0)
	}
}

// poll asks the leader which lines it waits for, again and again.
func (r *rounds) poll() {
	w, region, l, incarnation := r.a.region.w, r.a.region.name, r.leader, r.incarnation
	r.polls++
	if l == nil || !r.inForce() || r.away() {
		r.after(rest, r.poll)
		return
	}
	poll := r.polls
	done := func(due budget.Set, pause quota.Micros) {
		if r.polls == poll && r.a.lives == r.life {
			r.polls++
			r.clerk.Nudge(due)
			r.after(pause, r.poll)
		}
	}
	w.send(region, nodeName, func() {
		l.hold(region, incarnation, func(due budget.Set, pause quota.Micros) {
			w.send(nodeName, region, func() { done(due, pause) })
		})
	})
	r.after(budget.PollFor+quota.MicrosOf(w.plan.Timing.Answer), func() { done(0, 0) })
}

func (r *rounds) away() bool {
	_, _, away := r.a.enforcer.Away()
	return away
}
