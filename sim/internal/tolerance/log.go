package tolerance

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Log measures for how long tolerances apply in one run. Its unit is the key-second: a tolerance counts for a second
// of a key if it was applied to that key in that second, in any region. A key counts from its first use to the end of
// the run, whatever its limits and windows are. All methods of a nil Log do nothing.
type Log struct {
	// KeySeconds is the time of all keys, and Applied that of each tolerance, by name.
	KeySeconds int
	Applied    map[string]int

	keys map[string]bool
	now  map[use]bool
}

type use struct {
	tolerance *Tolerance
	key       string
}

// NewLog returns the log of a run that begins.
func NewLog() *Log {
	return &Log{Applied: map[string]int{}, keys: map[string]bool{}, now: map[use]bool{}}
}

// Use says that a key is audited.
func (l *Log) Use(k quota.Key) {
	if l != nil {
		l.keys[rules.EntriesOf(k)] = true
	}
}

// Apply says that a tolerance holds for a key now.
func (l *Log) Apply(t *Tolerance, k quota.Key) {
	if l != nil {
		l.Use(k)
		l.now[use{t, rules.EntriesOf(k)}] = true
	}
}

// Pass ends some seconds, for which all counts that was applied since the last call.
func (l *Log) Pass(seconds int) {
	if l == nil {
		return
	}
	l.KeySeconds += seconds * len(l.keys)
	for u := range l.now {
		l.Applied[u.tolerance.Name] += seconds
	}
	clear(l.now)
}
