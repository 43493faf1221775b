package world

import (
	"errors"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/check/findings"
)

// Player is a World that gets its requests from outside, for example from an access log. Its memory
// grows with the keys that the limits have to remember, and not with the time or the requests.
type Player struct {
	w       *World
	waiting int   // requests without a decision
	swept   []int // per region, the records left after the last sweep
}

// warmUp is the time before the first request, in which the regions get their rules.
const warmUp = 10 * quota.Second

// NewPlayer returns a cluster that is ready for requests from a Unix time on. It uses the regions,
// rules, faults and timing of the plan, and needs no keys and no load. The times of events count from then.
func NewPlayer(p Plan, from quota.Micros) (*Player, error) {
	w, err := assemble(p, 1)
	if err != nil {
		return nil, err
	}
	w.unixZero = from - warmUp
	w.sweepAt = bucket.Forever // sweep does it
	for _, e := range p.Events {
		w.loop.At(warmUp+e.At, func() { w.happen(e) })
	}
	w.loop.Run(warmUp)
	return &Player{w: w, swept: make([]int, len(w.regions))}, nil
}

// Request sends a request to a region, by its number in the plan, at a Unix time. Times must not
// decrease. decided is called now or during a later call. It is not called for a request without a
// decision. The player keeps req until then.
func (p *Player) Request(at quota.Micros, region int, req enforce.Request, decided func(enforce.Decision)) {
	w := p.w
	r := p.w.regions[region]
	w.loop.Run(at - w.unixZero)
	p.sweep(region)
	if l := w.leaders[len(w.leaders)-1]; l.ledger != nil {
		w.log.Forget(l.ledger.Index())
	}
	p.waiting++
	r.anyAgent(w.rand).decide(req, func(d enforce.Decision, ok bool) {
		p.waiting--
		if ok {
			decided(d)
		}
	})
}

// OnOffence registers f for each denial that counts towards a ban. at is a Unix time. The player enforces no bans.
func (p *Player) OnOffence(f func(at quota.Micros, o quota.Offender)) {
	for _, r := range p.w.regions {
		for _, a := range r.agents {
			a.offended = func(o quota.Offender) { f(p.w.unixZero+p.w.loop.Now(), o) }
		}
	}
}

// sweep drops the expired records of a region when their number has doubled. If this was done
// periodically, a quiet week with many keys would take hours.
func (p *Player) sweep(region int) {
	const few = 1000
	r := p.w.regions[region]
	if r.store.Len() > max(few, 2*p.swept[region]) {
		r.store.Sweep(r.time())
		p.swept[region] = r.store.Len()
	}
}

// Finish waits for the pending decisions, and returns the violations.
func (p *Player) Finish() []findings.Violation {
	for p.waiting > 0 {
		p.w.loop.Run(p.w.loop.Now() + quota.Second)
	}
	return p.w.audit.violations
}

// These methods let a script act as the operator and the callers of a Player. Times count from the end of the warm-up.

// Now returns the time.
func (p *Player) Now() quota.Micros { return p.w.loop.Now() - warmUp }

// After calls f when some time has passed.
func (p *Player) After(d quota.Micros, f func()) { p.w.loop.After(d, f) }

// Sleep lets time pass. Records expire meanwhile, as they do in Redis.
func (p *Player) Sleep(d quota.Micros) {
	const sweepEvery = 5 * quota.Second
	loop := &p.w.loop
	for end := loop.Now() + d; loop.Now() < end; {
		loop.Run(min(end, loop.Now()+sweepEvery))
		for _, r := range p.w.regions {
			r.store.Sweep(r.time())
		}
	}
}

// Decide sends a request to any agent of a region. ok is false if there is no decision.
func (p *Player) Decide(region string, req enforce.Request, done func(d enforce.Decision, ok bool)) {
	p.w.region(region).anyAgent(p.w.rand).decide(req, done)
}

// Config returns the newest configuration, from which an operation takes the stored names of keys.
func (p *Player) Config() *ledger.Config { return p.w.truth.Current() }

// Commit proposes an operation, and lets time pass until it is applied or refused.
func (p *Player) Commit(op ledger.Op) error {
	l := p.w.leaders[len(p.w.leaders)-1]
	if l.memory == nil {
		return errors.New("there is no leader")
	}
	var outcome []error
	answered := false
	l.propose([]ledger.Op{op}, func(errs []error) {
		l.soon()
		outcome = errs
		answered = true
	})
	for !answered {
		p.Sleep(gather)
	}
	if outcome == nil {
		return errors.New("the operation was not committed")
	}
	return outcome[0]
}

// Elect replaces the leader, and lets time pass until the new one has begun.
func (p *Player) Elect() {
	p.w.elect()
	p.Sleep(votes)
}

// Inject makes an event happen now.
func (p *Player) Inject(e Event) { p.w.happen(e) }

// PaidCharges returns how many requests a remote charge has admitted.
func (p *Player) PaidCharges() int { return p.w.counts["remote charges: paid"] }

// SeveralCharges returns how many requests have made more than one remote charge.
func (p *Player) SeveralCharges() int { return p.w.counts["requests with several remote charges"] }

// Trace passes each event to f.
func (p *Player) Trace(f func(line string)) {
	p.w.trace = func(_ quota.Micros, line string) { f(line) }
}
