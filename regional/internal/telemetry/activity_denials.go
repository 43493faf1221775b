package telemetry

import (
	"hash/maphash"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

const (
	// maxLatest bounds the descriptors whose denials wait for a message. One rule gets maxLatestOfRule of them, so that a
	// flood from many addresses leaves room for the customers of other rules.
	maxLatest, maxLatestOfRule = 256, 64
	// maxLatestBytes bounds the entries of one of them.
	maxLatestBytes = 2048
)

// latestDenials remembers who was denied and why, until the leader has heard of it. It is safe for concurrent use.
type latestDenials struct {
	// report asks for a sync: without demand for rates they are seconds apart.
	report func()
	// rules returns those in force, nil for none.
	rules func() *rules.Set
	seed  maphash.Seed

	mu     sync.Mutex
	denied map[uint64]*denied
	ofRule map[string]int
	asked  time.Time
}

// denied is the requests of one quota.Denial.
type denied struct {
	domain  string
	entries []rules.Entry
	quota.Denial
	last time.Time
	// sent is how many of them the last message had.
	sent int64
}

func newLatestDenials(askForSync func(), inForce func() *rules.Set) *latestDenials {
	return &latestDenials{
		report: askForSync, rules: inForce, seed: maphash.MakeSeed(),
		denied: map[uint64]*denied{}, ofRule: map[string]int{},
	}
}

// add notes that a descriptor has denied its request.
func (l *latestDenials) add(domain string, entries []rules.Entry, s *enforce.Status) {
	id := maphash.String(l.seed, s.Rule.ID) ^ maphash.String(l.seed, string(s.Reason))
	bytes := 0
	for _, e := range entries {
		id = id*31 + maphash.Comparable(l.seed, e)
		bytes += len(e.Key) + len(e.Value)
	}
	now := time.Now()
	l.mu.Lock()
	defer l.mu.Unlock()
	d := l.denied[id]
	if d == nil {
		if len(l.denied) >= maxLatest || l.ofRule[s.Rule.ID] >= maxLatestOfRule || bytes > maxLatestBytes {
			return
		}
		d = newDenied(domain, entries, s)
		l.denied[id] = d
		l.ofRule[d.Rule]++
	}
	if s.Limit != nil {
		d.Limit = s.Limit.Name
	}
	d.Count++
	d.last = now
	if now.Sub(l.asked) > activityEvery {
		l.asked = now
		l.report()
	}
}

// newDenied copies all texts, because a front end can use their memory again.
func newDenied(domain string, entries []rules.Entry, s *enforce.Status) *denied {
	d := &denied{domain: strings.Clone(domain), entries: slices.Clone(entries)}
	for i, e := range entries {
		d.entries[i] = rules.Entry{Key: strings.Clone(e.Key), Value: strings.Clone(e.Value)}
	}
	d.Rule = s.Rule.ID
	d.Reason = string(s.Reason)
	return d
}

// collect returns the denials that are not delivered yet.
func (l *latestDenials) collect(now time.Time) (all []quota.Denial) {
	var copies []denied
	l.mu.Lock()
	for _, d := range l.denied {
		d.sent = d.Count
		copies = append(copies, *d)
	}
	l.mu.Unlock()
	set := l.rules()
	keys := map[string]map[string]bool{} // by domain
	for i := 0; set != nil && i < len(copies); i++ {
		d := &copies[i]
		if keys[d.domain] == nil {
			keys[d.domain] = set.EntryKeys(d.domain)
		}
		d.Key = set.DescriptorKey(d.domain, d.entries, keys[d.domain])
		d.Age = max(0, now.Sub(d.last))
		all = append(all, d.Denial)
	}
	return all
}

// delivered forgets what collect has returned last.
func (l *latestDenials) delivered() {
	l.mu.Lock()
	defer l.mu.Unlock()
	clear(l.ofRule)
	for id, d := range l.denied {
		d.Count -= d.sent
		d.sent = 0
		if d.Count == 0 {
			delete(l.denied, id)
		} else {
			l.ofRule[d.Rule]++
		}
	}
}
