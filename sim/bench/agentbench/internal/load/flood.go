package load

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"
)

// Flood is load beyond a server's capacity, as Envoy would send it: a check is reset at its timeout, and if all
// connections are full, another one is opened.
type Flood struct {
	Addr string
	// Rate is the checks a second of an open loop. With 0, InFlight checks make a closed loop.
	Rate     float64
	InFlight int
	Time     time.Duration
	Timeout  time.Duration
	Draw     func(*rand.Rand) Request
	Seed     uint64
	// Traced gives each check a new trace id.
	Traced bool
}

// Fates counts what has become of the checks of a flood.
type Fates struct {
	Admitted, Denied int
	Refused          int // by an error
	TimedOut         int
}

// Decided returns how many checks had a decision in time.
func (f Fates) Decided() int { return f.Admitted + f.Denied }

// Sent returns the number of all checks.
func (f Fates) Sent() int { return f.Decided() + f.Refused + f.TimedOut }

// Run sends the flood, and returns when each check has its fate.
func (f Flood) Run(ctx context.Context) (Fates, error) {
	p := &floodPool{Flood: f, random: rand.New(rand.NewPCG(f.Seed, 0)), began: time.Now()}
	defer p.close()
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for {
		if done, err := p.step(time.Now()); done || err != nil {
			return p.fates, err
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return p.fates, context.Cause(ctx)
		}
	}
}

// floodPool is a flood under way.
type floodPool struct {
	Flood
	random *rand.Rand
	began  time.Time
	conns  []*floodConn
	sent   int
	fates  Fates
}

// step takes the answers that have come, and sends the checks that are due.
func (p *floodPool) step(now time.Time) (done bool, err error) {
	for _, c := range p.conns {
		c.collect(now, &p.fates)
	}
	elapsed := now.Sub(p.began)
	for due := p.due(elapsed); p.sent < due; p.sent++ {
		c, err := p.freeConn()
		if err != nil {
			return false, err
		}
		if err := c.send(now, p.Draw(p.random), p.traceParent()); err != nil {
			return false, err
		}
	}
	for _, c := range p.conns {
		c.flush()
	}
	return elapsed >= p.Time && p.fates.Sent() == p.sent, nil
}

// traceParent returns the W3C trace context of the next check, "" for none.
func (p *floodPool) traceParent() string {
	if !p.Traced {
		return ""
	}
	return fmt.Sprintf("00-%016x%016x-%016x-00", p.random.Uint64(), p.random.Uint64(), p.random.Uint64())
}

// due returns how many checks should have been sent so far.
func (p *floodPool) due(elapsed time.Duration) int {
	switch {
	case p.Rate > 0:
		return int(p.Rate * min(elapsed, p.Time).Seconds())
	case elapsed < p.Time:
		return p.fates.Sent() + p.InFlight
	default:
		return p.InFlight
	}
}

func (p *floodPool) freeConn() (*floodConn, error) {
	for _, c := range p.conns {
		if len(c.open) < maxStreams {
			return c, nil
		}
	}
	c, err := dialFlood(p.Addr, p.Timeout)
	if err == nil {
		p.conns = append(p.conns, c)
	}
	return c, err
}

func (p *floodPool) close() {
	for _, c := range p.conns {
		c.close()
	}
}
