package sim

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/demand"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/lease"
	"github.com/quorate/quorate/sim/vclock"
)

// agent is one agent process: its sync loop and its decisions. It stands for
// package uplink and for the wiring of package regional.
type agent struct {
	region *region
	number int
	lives  int
	name   string // unique for each process

	// mono, boot and real are the clocks of its machine.
	mono, boot, real vclock.Clock
	skew             quota.Micros // error of the wall clock, which selects fixed windows

	keeper     *lease.Keeper
	demand     *demand.Tracker
	enforcer   *enforce.Enforcer
	rounds     *rounds        // nil in a world without budgets
	known      bucket.State   // the store's state when the adoption was read
	record     bucket.Adopted // what the adoption was read from
	peers      int            // number of agents in the region, from the coordinator
	applied    map[quota.Key]quota.Applied
	confirm    bool // something was applied or adopted, and not reported yet
	urgent     bool
	polling    bool              // a turn of the loop for changed usage is scheduled
	open       quota.SyncRequest // the sync that waits for its answer, Seq 0 for none
	asked      *leader           // got the last sync
	early      []quota.Usage     // of early reports; the next answer confirms them
	fresh      bool              // something was applied since the last message
	died       string            // the incarnation that this agent saw die
	delayedFor string            // the incarnation whose first sync has waited for prefetched tokens
	wakes      int               // number of the last wake-up, which cancels the earlier ones
	waiters    []*waiter         // the oldest request first
	began      quota.Micros      // when the process has started

	refunded quota.Tokens               // tokens that buckets have gained from a refund
	owed     map[quota.Key]quota.Tokens // what was admitted without the store and is not charged yet
}

const (
	watchEvery = quota.Second              // as regional's
	watchSoon  = 200 * quota.Second / 1000 // as regional's
	poll       = 50 * quota.Second / 1000  // as uplink's
)

// start starts a new process of the agent after a delay.
func (a *agent) start(in quota.Micros) {
	w := a.region.w
	a.lives++
	a.wakes++
	a.name = fmt.Sprintf("%s-%d.%d", a.region.name, a.number, a.lives)
	c := w.newClock()
	a.mono, a.boot, a.real = c, c, c
	w.setWall(a)
	a.keeper = lease.New(lease.Config{Region: a.region.name, Agent: a.name, Timing: w.plan.Timing, Rand: w.rand.Float64})
	a.demand = demand.New(demand.Config{})
	a.rounds = a.newRounds()
	a.enforcer = enforce.New(enforce.Config{
		Budgets: a.rounds.budgets(),
		Store:   port{a}, Demand: a.demand, Refresh: a.refresh, WakeAfter: w.plan.Timing.WakeAfter, Wall: a.wall, Copies: w.plan.Prefetch,
		Wake: func() {
			a.urgent = true
			a.wake(0)
		},
	})
	a.known, a.record, a.peers, a.applied, a.owed = bucket.State{}, bucket.Adopted{}, 0, map[quota.Key]quota.Applied{}, map[quota.Key]quota.Tokens{}
	a.confirm, a.urgent, a.polling, a.fresh = false, false, false, false
	a.open, a.early = quota.SyncRequest{}, nil
	a.waiters = nil
	life := a.lives
	a.began = w.loop.Now() + in
	w.loop.After(in, func() {
		if a.lives == life {
			a.watch(life)
			a.step()
		}
	})
}

// kill ends the process without warning, and starts another one.
func (a *agent) kill() {
	w := a.region.w
	w.count("agents killed")
	a.giveBack() // nobody else may remember these rules
	w.note("agent %s is killed", a.name)
	if l := a.region.lines; l != nil {
		l.seen.Killed(a.name)
	}
	a.start(w.between(quota.Second/10, 3*quota.Second))
}

// watch reads the region's state periodically, and charges the store for what was admitted without
// it.
func (a *agent) watch(life int) {
	if a.lives != life {
		return
	}
	wait := watchEvery
	err := a.refresh(context.Background())
	if (port{a}).reach() != nil {
		a.enforcer.Lost(a.mono.Read(a.region.w.loop.Now()).Duration(), 0)
	}
	if err == nil {
		err = a.enforcer.Settle(context.Background())
	}
	if err != nil || a.enforcer.Adoption() == nil || a.enforcer.Owing() > 0 {
		wait = watchSoon
	}
	a.region.w.loop.After(wait, func() { a.watch(life) })
}

// decide makes one decision and passes it to done: at once, or when the request has waited for the
// first lease of its key. ok is false if there is no decision.
func (a *agent) decide(req enforce.Request, done func(d enforce.Decision, ok bool)) {
	if witness, tell := a.region.w.witness, done; witness != nil {
		done = func(d enforce.Decision, ok bool) {
			witness.decided(&d, ok)
			tell(d, ok)
		}
	}
	now := a.mono.Read(a.region.w.loop.Now()).Duration()
	d, wait, err := a.enforcer.Begin(context.Background(), now, req)
	a.reportSoon()
	if wait == nil {
		done(d, err == nil)
		return
	}
	a.await(wait, a.region.w.loop.Now(), done)
}

// reportSoon schedules a turn of the sync loop if there is usage to report. uplink looks for it again
// and again.
func (a *agent) reportSoon() {
	if a.polling || a.demand.Changed() == 0 {
		return
	}
	a.polling = true
	a.region.w.loop.After(a.region.w.between(0, poll), func() {
		if a.polling {
			a.step()
		}
	})
}

func (a *agent) reading() lease.Clock {
	now := a.region.w.loop.Now()
	return lease.Clock{Mono: a.mono.Read(now), Boot: a.boot.Read(now), Real: a.real.Read(now)}
}

// step is one turn of the sync loop.
func (a *agent) step() {
	w, r := a.region.w, a.region
	a.wakes++
	a.polling = false
	if a.rounds.prepares() {
		return
	}
	pending := lease.Pending{Usage: a.demand.Changed() > 0, Urgent: a.urgent, Applied: a.confirm}
	if wait := a.keeper.NextSync(a.reading(), pending); wait > 0 {
		a.wake(min(wait, a.report()))
		return
	}
	if (port{a}).reach() != nil {
		a.syncWithoutStore()
		return
	}
	state := r.store.State(r.time())
	if a.delayedFor != state.Incarnation && lease.Settles(state, a.died) > 0 {
		a.delayedFor = state.Incarnation
		a.wake(settled)
		return
	}
	report := lease.Report{Replaces: a.died, Config: a.config(), Usage: a.demand.Collect(a.mono.Read(w.loop.Now()))}
	report.Applied = a.unconfirmed()
	req := a.keeper.Request(a.reading(), state, report)
	if state.Config > a.config() {
		_ = a.refresh(context.Background())
	}
	a.open, a.confirm, a.urgent, a.fresh = req, false, false, false
	a.open.Usage = append(a.early, req.Usage...) // to be counted again if no answer comes
	a.early = nil
	life := a.lives
	if req.Drop {
		w.count("sessions dropped by their region")
		r.store.Drop(req.Session)
		w.loop.After(settled, func() {
			if a.lives == life && a.open.Seq == req.Seq {
				a.ask(req)
			}
		})
	} else {
		a.ask(req)
	}
	w.loop.After(quota.MicrosOf(w.plan.Timing.Answer), func() {
		if a.lives == life {
			a.unanswered(req.Seq)
		}
	})
}

// syncWithoutStore asks a leader for what an agent needs to serve without its store. It stands for
// uplink's away.
func (a *agent) syncWithoutStore() {
	w := a.region.w
	known, config, ok := a.enforcer.Away()
	if ok {
		a.open, ok = a.keeper.Away(a.reading(), known, config)
	}
	if !ok {
		a.open = quota.SyncRequest{}
		a.keeper.Failed(a.reading())
		a.wake(quota.Second / 10)
		return
	}
	req, life := a.open, a.lives
	a.ask(req)
	w.loop.After(quota.MicrosOf(w.plan.Timing.Answer), func() {
		if a.lives == life {
			a.unanswered(req.Seq)
		}
	})
}

// settled is how long an agent waits after a change in its store before it reports it: then all
// tokens that were prefetched before are used or void. It stands for uplink's.
const settled = bucket.PrefetchSpan + bucket.PrefetchSpan/10

func (a *agent) ask(req quota.SyncRequest) {
	l := a.region.w.anyLeader(a.region)
	a.asked = l
	a.region.w.send(a.region.name, nodeName, func() { l.receive(a, req) })
}

// report sends an early report while a sync waits for its answer, if it is time to. It returns when
// to look again. It stands for uplink's report.
func (a *agent) report() quota.Micros {
	w := a.region.w
	wait, ok := a.keeper.NextBeside(a.reading(), lease.Pending{Usage: a.demand.Changed() > 0, Urgent: a.urgent, Applied: a.fresh})
	switch {
	case !ok:
		return quota.MicrosOf(w.plan.Timing.Answer)
	case wait > 0:
		return wait
	}
	usage := a.demand.Collect(a.mono.Read(w.loop.Now()))
	req, ok := a.keeper.Beside(a.reading(), lease.Report{Usage: usage, Applied: a.unconfirmed()})
	if !ok {
		a.demand.Return(usage)
		return poll
	}
	a.early = append(a.early, usage...)
	a.urgent, a.fresh = false, false
	l := a.asked
	w.send(a.region.name, nodeName, func() { l.report(req) })
	return quota.MicrosOf(w.plan.Timing.Answer)
}

func (a *agent) unconfirmed() []quota.Applied {
	return slices.SortedFunc(maps.Values(a.applied), func(x, y quota.Applied) int {
		return strings.Compare(string(x.Key), string(y.Key))
	})
}

// unanswered ends a sync that will get no answer.
func (a *agent) unanswered(seq uint64) {
	if seq == 0 || a.open.Seq != seq {
		return
	}
	a.region.w.count("syncs without an answer")
	a.rounds.answered(nil, "")
	a.demand.Return(a.open.Usage)
	a.demand.Return(a.early)
	a.early = nil
	a.confirm = a.confirm || len(a.open.Applied) > 0
	a.open = quota.SyncRequest{}
	a.keeper.Failed(a.reading())
	a.step()
}

// wake schedules the next turn of the loop, and cancels the one that was scheduled.
func (a *agent) wake(in quota.Micros) {
	a.wakes++
	wake := a.wakes
	a.region.w.loop.After(in, func() {
		if a.wakes == wake {
			a.step()
		}
	})
}

// deliver passes an answer or a push to the agent, unless its process has ended since: the stream
// ended with it.
func (a *agent) deliver(name string, resp quota.SyncResponse) {
	if a.name == name {
		a.receive(resp)
	}
}

// receive handles an answer or a push.
func (a *agent) receive(resp quota.SyncResponse) {
	w := a.region.w
	var asked quota.SyncRequest
	if resp.Seq != 0 && resp.Seq == a.open.Seq {
		asked, a.open = a.open, quota.SyncRequest{}
		a.rounds.answered(a.asked, asked.Incarnation.ID)
	}
	effects, err := a.keeper.Response(a.reading(), resp)
	switch {
	case err == nil:
		for _, applied := range asked.Applied {
			if a.applied[applied.Key] == applied {
				delete(a.applied, applied.Key)
			}
		}
		a.applyEffects(effects)
	case resp.Refusal != nil:
		a.demand.Return(asked.Usage)
		a.demand.Return(a.early)
		a.early = nil
	case asked.Seq == 0:
		w.count("answers that were late, repeated or not asked for")
	}
	a.confirm = a.confirm || asked.Seq != 0 && len(a.applied) > 0
	a.step()
}

// applyEffects does what the keeper allows, in the order of lease.Effects.
func (a *agent) applyEffects(e lease.Effects) {
	r, w := a.region, a.region.w
	if e.Ahead != nil && a.enforcer.SetAhead(*e.Ahead) == nil {
		w.count("agents told of rules that their store lacks")
	}
	if e.Asleep != nil {
		w.count("agents told which shares sleep")
		a.enforcer.SetAsleep(*e.Asleep)
		return
	}
	if (port{a}).reach() != nil {
		a.confirm = true
		return
	}
	now, incarnation := r.time(), e.Incarnation
	if e.Agents > 0 {
		a.peers = e.Agents
	}
	if e.Renew != nil {
		if e.Renew.First {
			_ = r.store.MarkFirst(incarnation)
		}
		if err := r.store.Renew(now, incarnation, e.Renew.Session, e.Renew.Deadline, e.Renew.Trust); err != nil {
			if errors.Is(err, bucket.ErrLapsed) {
				w.count("sessions that lapsed")
			}
			w.count("renewals that the store refused")
			a.confirm = true
			return
		}
		a.died = ""
		a.keeper.Stored()
		for k, applied := range a.applied {
			if applied.Session < e.Renew.Session {
				delete(a.applied, k) // its session has ended: nobody needs the confirmation
			}
		}
		a.see(r.store.State(now))
	}
	if e.Adopt != nil {
		if e.Ahead, e.Renew = nil, nil; a.rounds.prepare(e.Adopt, func() { a.applyEffects(e) }) {
			return
		}
		_ = a.refresh(context.Background()) // Encode needs the latest adoption
		if blob, err := lease.Encode(*e.Adopt, r.name, a.enforcer.Adoption()); err == nil {
			if r.store.Adopt(now, incarnation, e.Adopt.Version, blob) == nil {
				w.count("configurations adopted")
			}
		}
		_ = a.refresh(context.Background())
	}
	a.enforcer.SetElsewhere(a.reading().Mono.Duration(), e.Elsewhere)
	for _, assignment := range e.Apply {
		before, _ := r.store.Read(assignment.Key)
		applied, err := r.store.Apply(now, incarnation, bucket.ApplyAsk{
			Assignment: assignment, Standing: a.standing(incarnation, assignment.Key, now),
		})
		a.enforcer.Forget(assignment.Key)
		switch {
		case errors.Is(err, bucket.ErrSettling):
			w.count("assignments that waited for prefetched tokens")
			a.confirmLater(settled)
			continue
		case err != nil:
			w.count("assignments that the store refused")
			continue
		}
		if before.Session != assignment.Session || before.Epoch < assignment.Epoch {
			w.checkApplied(r, assignment)
		}
		had := a.applied[assignment.Key]
		w.assigned(r.name, assignment, applied, had.Session == applied.Session && had.Epoch == applied.Epoch)
		a.notify(assignment.Key)
		a.applied[assignment.Key] = applied
		a.confirm, a.fresh = true, true
	}
}

// confirmLater syncs again after a delay, when prefetched tokens no longer matter. It stands for
// uplink's settle.
func (a *agent) confirmLater(in quota.Micros) {
	life := a.lives
	a.region.w.loop.After(in, func() {
		if a.lives == life {
			a.confirm = true
			a.step()
		}
	})
}
