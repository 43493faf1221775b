// Package wallclock hides short glitches of a machine's wall clock. What the leader does by the date, such as closing a
// billing period, cannot be undone, while waiting only delays it. So a jump that the monotonic clock did not make is
// followed only once it has lasted. The package also compares the clocks of all machines, to find the cluster's time.
package wallclock

import (
	"sync"

	"github.com/quorate/quorate/coordinator/quota"
)

const (
	// MaxStep is the largest step of the wall clock that is followed at once.
	MaxStep = 60 * quota.Second
	// Probation is how long a larger jump must last.
	Probation = 300 * quota.Second
)

// Clock is a wall clock without glitches. Read it at least every few seconds from the start of the process, because it
// learns how long a jump has lasted only from its readings. It is safe for concurrent use.
type Clock struct {
	read Source

	mu sync.Mutex
	// offset is the accepted wall time less the monotonic time.
	offset quota.Micros
	// jump is the offset that is on probation, or nil.
	jump *jump
}

// Source reads both clocks of the machine. wall is Unix time.
type Source func() (monotonic, wall quota.Micros)

type jump struct{ offset, since quota.Micros }

// New returns a Clock that accepts the present wall time.
func New(read Source) *Clock {
	monotonic, wall := read()
	return &Clock{read: read, offset: wall - monotonic}
}

// Now returns the Unix time. ignored is the jump of the wall clock that it leaves out, and usually 0.
func (c *Clock) Now() (unix, ignored quota.Micros) {
	c.mu.Lock()
	defer c.mu.Unlock()
	monotonic, wall := c.read()
	offset := wall - monotonic
	if isNear(offset, c.offset) || c.hasLasted(monotonic, offset) {
		c.offset = offset
		c.jump = nil
	}
	return monotonic + c.offset, offset - c.offset
}

// hasLasted puts an offset on probation if it is new, and reports whether its probation is over.
func (c *Clock) hasLasted(monotonic, offset quota.Micros) bool {
	if c.jump == nil || !isNear(offset, c.jump.offset) {
		c.jump = &jump{offset: offset, since: monotonic}
	}
	return monotonic-c.jump.since >= Probation
}

func isNear(x, y quota.Micros) bool { return max(x-y, y-x) <= MaxStep }
