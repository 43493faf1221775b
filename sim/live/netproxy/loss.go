package netproxy

import (
	"math/rand/v2"
	"time"
)

// Loss describes lost chunks. TCP sends lost data again, so all except Break only cause delays. The
// zero Loss loses nothing.
type Loss struct {
	// Packets is the probability that a chunk is lost each time it is sent. It arrives a
	// retransmission timeout later. As in TCP, the timeout doubles with each loss.
	Packets float64
	// Late is the probability that a chunk, and all behind it, is delayed by up to 20 s.
	Late float64
	// Break is the probability that a chunk breaks its connection.
	Break float64
}

const (
	// retransmit is the first retransmission timeout. attempts is how often a chunk can be lost:
	// without a limit it might never arrive.
	retransmit = 200 * time.Millisecond
	attempts   = 6
	// latest is the largest delay of Late.
	latest = 20 * time.Second
)

// draw returns the delay that losses cause, and whether the connection breaks.
func (l Loss) draw(rnd *rand.Rand) (delay time.Duration, broken bool) {
	if l == (Loss{}) {
		return 0, false
	}
	// Always draw the same number of values, so that one loss does not change the next.
	packets, late, how, breaks := rnd.Float64(), rnd.Float64(), rnd.Float64(), rnd.Float64()
	timeout := retransmit
	for range attempts {
		if packets >= l.Packets {
			break
		}
		packets /= l.Packets // a value below l.Packets becomes uniform in [0, 1) again
		delay += timeout
		timeout *= 2
	}
	if late < l.Late {
		delay += time.Duration(how * float64(latest))
	}
	return delay, breaks < l.Break
}

// timetable computes when the chunks of one direction of a connection arrive.
type timetable struct {
	delays, losses *rand.Rand
	busy           time.Time // when a throttled link can send again
	last           time.Time // when the last chunk arrives
}

// next returns when a chunk of n bytes that is sent now arrives, or that it breaks the connection.
func (t *timetable) next(now time.Time, n int, delay Delay, loss Loss, pace int64) (due time.Time, broken bool) {
	lost, broken := loss.draw(t.losses)
	sent := now
	if pace > 0 {
		if t.busy.After(sent) {
			sent = t.busy
		}
		sent = sent.Add(time.Duration(float64(n) / float64(pace) * float64(time.Second)))
		t.busy = sent
	}
	due = sent.Add(delay.draw(t.delays) + lost)
	if due.Before(t.last) {
		due = t.last // chunks stay in order
	}
	t.last = due
	return due, broken
}
