package live

import (
	"sync"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional"
)

// ClockStep says by how much the clocks of an agent's machine change, in microseconds. If only Real
// changes, somebody has set the wall clock. If Boot and Real change, the machine was suspended, and
// Mono stood still.
type ClockStep struct{ Mono, Boot, Real quota.Micros }

// clocks are the clocks of an agent's machine: this machine's clocks plus a drift and steps. The
// agent reads no others.
type clocks struct {
	mu     sync.Mutex
	offset ClockStep
	ppm    int64
	origin quota.Micros // the monotonic time when the drift began
}

// drift makes all clocks fast by ppm from now on.
func (c *clocks) drift(ppm int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ppm = ppm
	c.origin, _, _ = regional.ReadClocks()
}

func (c *clocks) step(s ClockStep) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.offset.Mono += s.Mono
	c.offset.Boot += s.Boot
	c.offset.Real += s.Real
}

// read implements regional.Config.Clocks.
func (c *clocks) read() (mono, boot, realtime quota.Micros) {
	mono, boot, realtime = regional.ReadClocks()
	c.mu.Lock()
	defer c.mu.Unlock()
	drifted := (mono - c.origin) * quota.Micros(c.ppm) / quota.PPM
	return mono + drifted + c.offset.Mono, boot + drifted + c.offset.Boot, realtime + drifted + c.offset.Real
}
