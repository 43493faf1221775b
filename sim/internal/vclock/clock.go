package vclock

import "github.com/quorate/quorate/coordinator/quota"

// Clock is the clock of one machine. It starts anywhere, has its own speed, and can be set or
// stopped. The zero Clock shows the true time.
type Clock struct {
	origin quota.Micros // what it shows at since
	since  quota.Micros // true time
	ppm    int64        // how much faster than true time
	frozen bool
}

// NewClock returns a clock that shows origin at the true time 0 and is ppm parts per million too
// fast.
func NewClock(origin quota.Micros, ppm int64) Clock { return Clock{origin: origin, ppm: ppm} }

// Read returns what the clock shows at the true time now.
func (c *Clock) Read(now quota.Micros) quota.Micros {
	if c.frozen {
		return c.origin
	}
	d := now - c.since
	// Split the product, so that it does not overflow in long runs.
	return c.origin + d + d/quota.PPM*quota.Micros(c.ppm) + d%quota.PPM*quota.Micros(c.ppm)/quota.PPM
}

// rebase sets since to now. The clock shows the same as before.
func (c *Clock) rebase(now quota.Micros) { c.origin, c.since = c.Read(now), now }

// Step sets the clock ahead by d, or back when d is negative.
func (c *Clock) Step(now, d quota.Micros) {
	c.rebase(now)
	c.origin += d
}

// Freeze stops the clock, like that of a paused machine, until Thaw.
func (c *Clock) Freeze(now quota.Micros) {
	c.rebase(now)
	c.frozen = true
}

// Thaw starts a frozen clock again, from where it stopped. Other clocks do not change.
func (c *Clock) Thaw(now quota.Micros) {
	if c.frozen {
		c.since, c.frozen = now, false
	}
}
