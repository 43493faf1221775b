package telemetry

import (
	"fmt"
	"sync"
	"time"
)

// A mistaken source is in every request of its gateway, and some values that look like one are intended, like
// user=client%3A42. So each mistake is logged once an hour, and cannot keep another one out of the log meanwhile.
const (
	sourceLogEvery = time.Hour
	// maxSourceLines bounds the lines and the memory for that hour, because callers choose domains and keys.
	maxSourceLines = 32
)

// sourceMistake is one line of the log.
type sourceMistake struct{ domain, key string }

// sourceLog remembers the mistakes that were logged since a time.
type sourceLog struct {
	mu     sync.Mutex
	since  time.Time
	logged map[sourceMistake]bool
}

// isDue reports whether to log a mistake now.
func (l *sourceLog) isDue(now time.Time, m sourceMistake) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.logged == nil || now.Sub(l.since) >= sourceLogEvery {
		l.since = now
		l.logged = map[sourceMistake]bool{}
	}
	if l.logged[m] || len(l.logged) == maxSourceLines {
		return false
	}
	l.logged[m] = true
	return true
}

// EscapedSource logs that a query has a source as plain text, but not each time.
func (o *Observer) EscapedSource(domain, key string) {
	m := sourceMistake{domain: fmt.Sprintf("%.128s", domain), key: fmt.Sprintf("%.128s", key)}
	if o.sources.isDue(time.Now(), m) {
		o.log.Warn("a query has a value like header%3AX-User: the escaped colon makes it a literal, "+
			"so all such requests share one bucket; leave the colon unescaped, or POST the value itself as JSON",
			"domain", m.domain, "key", m.key)
	}
}
