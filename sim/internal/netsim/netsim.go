// Package netsim is the network of a simulation. It delays, loses, repeats and reorders messages,
// and can be cut in each direction.
//
// A message is a function that is called when it arrives: once, twice or never. Every choice comes
// from the seed of the run.
package netsim

import (
	"math/rand/v2"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/vclock"
)

// Faults are the faults of a network.
type Faults struct {
	// Delay is the one-way delay of every message. A random time up to Jitter is added, so that
	// messages overtake each other.
	Delay, Jitter quota.Micros
	// Loss and Duplicate are the probabilities that a message is lost, or arrives twice.
	Loss, Duplicate float64
	// Late is the probability that a message takes up to 20 s more, because its connection was
	// blocked.
	Late float64
	// Held is the probability that a message that a cut has stopped arrives after the cut, because
	// its connection has survived.
	Held float64
}

// later is the largest additional delay of a late message.
const later = 20 * quota.Second

// Net is a network. It is not safe for concurrent use.
type Net struct {
	loop   *vclock.Loop
	rand   *rand.Rand
	faults Faults
	cut    map[link]int // how many cuts there are at the same time
	held   map[link][]func()
	// Sent, Lost, Repeated and Blocked count messages.
	Sent, Lost, Repeated, Blocked int
}

type link struct{ from, to string }

// New returns a network without cuts.
func New(loop *vclock.Loop, r *rand.Rand, f Faults) *Net {
	return &Net{loop: loop, rand: r, faults: f, cut: make(map[link]int), held: make(map[link][]func())}
}

// SetFaults changes the faults for new messages.
func (n *Net) SetFaults(f Faults) { n.faults = f }

// Cut stops messages in one direction, until Heal was called as often.
func (n *Net) Cut(from, to string) { n.cut[link{from, to}]++ }

// Heal ends one cut. If it was the last one, the messages that were held arrive.
func (n *Net) Heal(from, to string) {
	l := link{from, to}
	if n.cut[l] > 1 {
		n.cut[l]--
		return
	}
	held := n.held[l]
	delete(n.cut, l)
	delete(n.held, l)
	for _, arrive := range held {
		n.carry(from, to, arrive)
	}
}

// HealAll ends all cuts. The messages that they have held are lost.
func (n *Net) HealAll() {
	clear(n.cut)
	clear(n.held)
}

// block loses or holds a message that a cut has stopped.
func (n *Net) block(from, to string, arrive func()) {
	n.Blocked++
	if n.faults.Held > 0 && n.rand.Float64() < n.faults.Held {
		n.held[link{from, to}] = append(n.held[link{from, to}], arrive)
	}
}

// IsCut reports whether messages in this direction are cut off.
func (n *Net) IsCut(from, to string) bool { return n.cut[link{from, to}] > 0 }

// Send calls arrive when the message arrives. A cut also stops messages that are in flight when it
// begins.
func (n *Net) Send(from, to string, arrive func()) {
	n.Sent++
	copies := 1
	if n.faults.Duplicate > 0 && n.rand.Float64() < n.faults.Duplicate {
		copies = 2
		n.Repeated++
	}
	for range copies {
		if n.faults.Loss > 0 && n.rand.Float64() < n.faults.Loss {
			n.Lost++
			continue
		}
		if n.IsCut(from, to) {
			n.block(from, to, arrive)
			continue
		}
		n.carry(from, to, arrive)
	}
}

// carry delivers a message after the delay of the network.
func (n *Net) carry(from, to string, arrive func()) {
	d := n.faults.Delay
	if n.faults.Jitter > 0 {
		d += quota.Micros(n.rand.Int64N(int64(n.faults.Jitter) + 1))
	}
	if n.faults.Late > 0 && n.rand.Float64() < n.faults.Late {
		d += quota.Micros(n.rand.Int64N(int64(later) + 1))
	}
	n.loop.After(d, func() {
		if n.IsCut(from, to) {
			n.block(from, to, arrive)
			return
		}
		arrive()
	})
}
