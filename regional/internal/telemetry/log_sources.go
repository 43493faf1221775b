package telemetry

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/quorate/quorate/regional/enforce"
)

// A mistaken source is in every request of its gateway, and some values that look like one are intended, like
// user=client%3A42. So each mistake is logged once an hour, and cannot keep another one out of the log meanwhile.
const (
	sourceLogEvery = time.Hour
	// maxSourceLines bounds the lines and the memory for that hour, because callers choose domains and keys.
	maxSourceLines = 32
)

// sourceMistake is one line of the log.
type sourceMistake struct{ message, domain, key string }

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
	o.warnOfSource("a query has a value like header%3AX-User: the escaped colon makes it a literal, "+
		"so all such requests share one bucket; leave the colon unescaped, or POST the value itself as JSON", domain, key)
}

func (o *Observer) warnOfSource(message, domain, key string) {
	m := sourceMistake{message: message, domain: fmt.Sprintf("%.128s", domain), key: fmt.Sprintf("%.128s", key)}
	if o.sources.isDue(time.Now(), m) {
		o.log.Warn(message, "domain", m.domain, "key", m.key)
	}
}

const hashAdvice = "would store a credential in plain text; " +
	"give its key `hash_value: true`, or `hash_value: false` if it is no secret"

// guardSecrets logs the descriptors that were refused or skipped for their secrets. It returns the request as reports
// may see it: a denial is reported with its values, even if a block has denied it and no rule has hashed them.
func (o *Observer) guardSecrets(req *enforce.Request, d *enforce.Decision, err error) *enforce.Request {
	if errors.Is(err, enforce.ErrClearCredential) {
		var keys []string
		for i := range req.Descriptors {
			keys = append(keys, req.Descriptors[i].Secrets...)
		}
		o.warnOfSource("checks are refused, because a rule "+hashAdvice, req.Domain, strings.Join(keys, ", "))
	}
	if d.Over || d.Shadowed {
		return o.masked(req)
	}
	for i := range d.Statuses {
		if s := &d.Statuses[i]; s.Rule == nil && s.Reason == enforce.NotAsked {
			keys := strings.Join(req.Descriptors[i].Secrets, ", ")
			o.warnOfSource("a descriptor in shadow mode is skipped, because its rule "+hashAdvice, req.Domain, keys)
		}
	}
	return req
}

// masked returns a copy of a request without the secrets that the rules have overlooked.
func (o *Observer) masked(req *enforce.Request) *enforce.Request {
	set := o.rulesInForce()
	masked := *req
	masked.Descriptors = slices.Clone(req.Descriptors)
	for i := range masked.Descriptors {
		d := &masked.Descriptors[i]
		d.Entries = set.MaskSecrets(req.Domain, d.Entries, d.Secrets)
	}
	return &masked
}
