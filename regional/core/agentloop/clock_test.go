package agentloop

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

const (
	epoch = 1_800_000_000 * quota.Second
	hour  = 3600 * quota.Second
)

// wrongMachine has a wall clock with an error.
type wrongMachine struct {
	*Clock
	monotonic, off quota.Micros
}

func newWrongMachine(off quota.Micros) *wrongMachine {
	m := &wrongMachine{off: off}
	m.Clock = NewClock(func() (monotonic, wall quota.Micros) { return m.monotonic, m.trueTime() + m.off })
	return m
}

func (m *wrongMachine) trueTime() quota.Micros { return epoch + m.monotonic }

// answer gives it a right answer that has taken so long to get to the leader, and back.
func (m *wrongMachine) answer(there, back quota.Micros) {
	m.follow(m.trueTime()-back, m.trueTime()+there)
}

func (m *wrongMachine) wantOff(t *testing.T, when string, want quota.Micros) {
	t.Helper()
	if have := m.Now() - m.trueTime(); have != want {
		t.Errorf("%s, the time is off by %v, want %v", when, have.Duration(), want.Duration())
	}
}

func TestARightClockIsNotMovedBySlowAnswers(t *testing.T) {
	m := newWrongMachine(0)
	m.answer(0, 5*quota.Second)
	m.wantOff(t, "after a slow answer", 0)
	m.answer(5*quota.Second, 0)
	m.wantOff(t, "after a slow request", 0)
}

func TestAWrongClockFollowsTheClusterThroughAPartition(t *testing.T) {
	for _, off := range []quota.Micros{-hour, -3 * quota.Second, 3 * quota.Second, 48 * hour} {
		m := newWrongMachine(off)
		m.wantOff(t, "before the first answer", off)
		m.answer(quota.Second/10, quota.Second/10)
		m.wantOff(t, "after it", 0)
		m.answer(0, 5*quota.Second)
		m.wantOff(t, "after a slow one", 0)
		m.monotonic += hour
		m.off = -off
		m.wantOff(t, "after a jump in a partition", 0)
		m.off = quota.Second / 2
		m.wantOff(t, "once its own clock is nearly right", m.off)
	}
}

func TestASyncReportsBothClocks(t *testing.T) {
	m := newWrongMachine(hour)
	var req quota.SyncRequest
	if m.report(&req); req.Wall != epoch+hour || req.Time != 0 {
		t.Errorf("the first sync has the clock %d and the time %d", req.Wall, req.Time)
	}
	m.answer(0, 0)
	if m.report(&req); req.Wall != epoch+hour || req.Time != epoch {
		t.Errorf("the second sync has the clock %d and the time %d", req.Wall, req.Time)
	}
}
