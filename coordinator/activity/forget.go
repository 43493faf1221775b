package activity

import (
	"maps"

	"github.com/quorate/quorate/coordinator/quota"
)

// Forget drops all that the Log has of some keys.
func (l *Log) Forget(erased func(quota.Key) bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	maps.DeleteFunc(l.keys, func(k quota.Key, _ *entry) bool { return erased(k) })
	l.forgetDenials(erased)
	if l.busiest != nil && erased(l.busiest.key) {
		l.busiest = nil
	}
}
