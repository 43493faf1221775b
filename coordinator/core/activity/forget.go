package activity

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// erasuresFor is how long heavy hitters from before an erasure can still arrive. Agents send none older than 10 s.
const erasuresFor = 30 * quota.Second

// erasure is a recent call of Forget.
type erasure struct {
	includes func(quota.Key) bool
	// by is the time of the first Tick after it, 0 until then.
	by quota.Micros
}

// Forget drops all that the Log has of some keys. It goes on calling erased for reports that are under way.
func (l *Log) Forget(erased func(quota.Key) bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	maps.DeleteFunc(l.keys, func(k quota.Key, _ *entry) bool { return erased(k) })
	l.forgetDenials(erased)
	if l.busiest != nil && erased(l.busiest.key) {
		l.busiest = nil
	}
	l.erasures = append(l.erasures, erasure{includes: erased})
}

// isErasedSince reports whether a key may have been erased after some time. Times of reports are late by their way to
// the leader.
func (l *Log) isErasedSince(t quota.Micros, k quota.Key) bool {
	for _, e := range slices.Backward(l.erasures) {
		if e.by != 0 && e.by+settled < t {
			break
		}
		if e.includes(k) {
			return true
		}
	}
	return false
}

// ageErasures dates new erasures, and drops old ones.
func (l *Log) ageErasures(now quota.Micros) {
	for i := range l.erasures {
		if e := &l.erasures[i]; e.by == 0 {
			e.by = now
		}
	}
	l.erasures = slices.DeleteFunc(l.erasures, func(e erasure) bool { return now-e.by > erasuresFor })
}
