package agentloop

import (
	"sync/atomic"

	"github.com/quorate/quorate/coordinator/quota"
)

// clockTolerance is how far the agent's time may be from the cluster's. It is more than a reading is late when it
// reaches the leader, so a machine whose clock is right never follows another.
const clockTolerance = quota.Second

// Clock is the agent's time of day. It selects fixed windows, and dates requests, reservations and rounds. Agents that
// disagreed about it would count one client in several windows. So each follows the time that the leader last sent, and
// carries it on its monotonic clock through a partition. It is safe for concurrent use.
type Clock struct {
	read func() (monotonic, wall quota.Micros)
	// offset is the cluster's time less the monotonic time. It is 0 until the leader has answered.
	offset atomic.Int64
}

// NewClock returns a Clock on the two clocks of a machine. wall is Unix time.
func NewClock(read func() (monotonic, wall quota.Micros)) *Clock { return &Clock{read: read} }

// Now returns the Unix time. That is the machine's own, unless it differs from the cluster's.
func (c *Clock) Now() quota.Micros { return c.timeAt(c.read()) }

func (c *Clock) timeAt(monotonic, wall quota.Micros) quota.Micros {
	offset := quota.Micros(c.offset.Load())
	if carried := monotonic + offset; offset != 0 && !isAbout(wall, carried, carried) {
		return carried
	}
	return wall
}

// report puts the machine's clock and the followed time into a sync.
func (c *Clock) report(req *quota.SyncRequest) {
	monotonic, wall := c.read()
	req.Wall = wall
	if c.offset.Load() != 0 {
		req.Time = c.timeAt(monotonic, wall)
	}
}

// follow takes the leader's word that the cluster's time is now between earliest and latest. The clock steps only if
// it is outside of these, so a slow answer does not move it.
func (c *Clock) follow(earliest, latest quota.Micros) {
	monotonic, wall := c.read()
	now := c.timeAt(monotonic, wall)
	switch {
	case isAbout(now, earliest, latest):
	case isAbout(wall, earliest, latest):
		now = wall
	default:
		now = earliest + (latest-earliest)/2
	}
	c.offset.Store(int64(now - monotonic))
}

func isAbout(t, earliest, latest quota.Micros) bool {
	return earliest-clockTolerance <= t && t <= latest+clockTolerance
}

// followTime passes the time in the answer to an open sync to the agent's clock.
func (l *Loop) followTime(x *exchange, answer *Message) {
	if x == nil || answer.Seq != x.req.Seq || answer.Time == 0 {
		return
	}
	now := l.now()
	l.cfg.Time.follow(answer.Time+now-answer.At.Mono, answer.Time+now-x.sent-quota.MicrosOf(answer.Held))
}
