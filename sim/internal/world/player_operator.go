package world

import (
	"errors"

	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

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
