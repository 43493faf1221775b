package allowance

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// SweepLog lets one agent at a time make a region's sweep, the periodic round that reports all lines, so that the
// leader's work does not grow with the number of agents. It is the in-memory reference for Redis. A store may lose it
// at any time, which costs one extra sweep.
type SweepLog struct {
	begun, finished uint64
	beganAt         quota.Micros
	booked          usage.Set
}

// Claim grants the next sweep, unless the last one began less than every ago.
func (l *SweepLog) Claim(now, every quota.Micros) usage.SweepClaim {
	granted := l.begun == 0 || now < l.beganAt || now-l.beganAt >= every
	if granted {
		l.begun++
		l.beganAt = now
	}
	return usage.SweepClaim{Granted: granted, Begun: l.begun, Age: now - l.beganAt, Finished: l.finished, Booked: l.booked}
}

// Finish records which lines a sweep has booked. It ignores a sweep that a later one has overtaken, or that it has not
// granted.
func (l *SweepLog) Finish(number uint64, booked usage.Set) {
	if l.finished < number && number <= l.begun {
		l.finished = number
		l.booked = booked
	}
}
