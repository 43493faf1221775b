package world

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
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
func (p *Player) Finish() []Violation {
	for p.waiting > 0 {
		p.w.loop.Run(p.w.loop.Now() + quota.Second)
	}
	return p.w.audit.violations
}
