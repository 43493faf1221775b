package budget

import "github.com/quorate/quorate/coordinator/quota"

// leaderTime follows the clock of the books, so that an agent can date its copies even if its own wall clock is behind.
// The books ignore copies from before a restore, and a refund that is dated too early would be lost with them.
type leaderTime struct {
	// heard is the last Response.Now, and heardAt the clerk's time when it arrived.
	heard, heardAt quota.Micros
	// earlier is what heard was at the clerk's time earlierAt, just before a response.
	earlier, earlierAt quota.Micros
}

// catchUpTime is how long a region may need to book its backlog, once the leader answers.
const catchUpTime = 2 * quota.Second

func (t *leaderTime) observe(now quota.Micros, resp *Response) {
	if resp.Now <= 0 {
		return
	}
	if now-t.earlierAt >= catchUpTime {
		t.earlier = t.heard
		t.earlierAt = now
	}
	t.heard = resp.Now
	t.heardAt = now
}

// caughtUpTo returns Outcome.CaughtUpTo.
func (t *leaderTime) caughtUpTo(now quota.Micros) quota.Micros {
	if now-t.earlierAt < catchUpTime {
		return t.earlier
	}
	return t.heard
}

// atLeast returns a lower bound of the books' time, or 0 if no leader has told it.
func (t *leaderTime) atLeast(now quota.Micros) quota.Micros {
	if t.heard == 0 {
		return 0
	}
	elapsed := max(0, now-t.heardAt)
	return t.heard + elapsed - elapsed/driftDivisor
}
