package telemetry

import (
	"hash/maphash"
	"maps"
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
	denied map[denialID]*denied
	ofRule map[string]int
	// unlisted counts the denials for which there was no room, by rule. The rule "" stands for any.
	unlisted map[string]*denied
	asked    time.Time
}

// denialID identifies a burst of denials. A descriptor has several only if the leader is out of reach for minutes.
type denialID struct {
	hash  uint64    // of rule, reason and entries
	ended time.Time // zero for the latest burst
}

// denied is the requests of one quota.Denial.
type denied struct {
	domain  string
	entries []rules.Entry
	quota.Denial
	first, last time.Time
	// sent is how many of them the last message had, and firstUnsent is the time of the next one.
	sent        int64
	firstUnsent time.Time
}

func (d *denied) add(now time.Time) {
	if d.Count == 0 {
		d.first = now
	}
	if d.Count == d.sent {
		d.firstUnsent = now
	}
	d.Count++
	d.last = now
}

// at returns the denials as a message has them that is sent now.
func (d *denied) at(now time.Time) quota.Denial {
	out := d.Denial
	out.Age = max(0, now.Sub(d.last))
	out.Span = d.last.Sub(d.first)
	return out
}

// forgetSent keeps only the denials that the last message did not have, and reports whether there are any.
func (d *denied) forgetSent() (remains bool) {
	d.Count -= d.sent
	d.sent = 0
	d.first = d.firstUnsent
	return d.Count > 0
}

func newLatestDenials(askForSync func(), inForce func() *rules.Set) *latestDenials {
	return &latestDenials{
		report: askForSync, rules: inForce, seed: maphash.MakeSeed(),
		denied: map[denialID]*denied{}, ofRule: map[string]int{}, unlisted: map[string]*denied{},
	}
}

// add notes that a descriptor has denied its request.
func (l *latestDenials) add(domain string, entries []rules.Entry, s *enforce.Status) {
	hash := maphash.String(l.seed, s.Rule.ID) ^ maphash.String(l.seed, string(s.Reason))
	bytes := 0
	for _, e := range entries {
		hash = hash*31 + maphash.Comparable(l.seed, e)
		bytes += len(e.Key) + len(e.Value)
	}
	id := denialID{hash: hash}
	now := time.Now()
	l.mu.Lock()
	defer l.mu.Unlock()
	d := l.denied[id]
	if d != nil && now.Sub(d.last) >= quota.DenialPause {
		l.denied[denialID{hash, d.last}] = d
		delete(l.denied, id)
		d = nil
	}
	if d == nil {
		if len(l.denied) >= maxLatest || l.ofRule[s.Rule.ID] >= maxLatestOfRule || bytes > maxLatestBytes {
			l.unlistedOf(s.Rule.ID).add(now)
			return
		}
		d = newDenied(domain, entries, s)
		l.denied[id] = d
		l.ofRule[d.Rule]++
	}
	if s.Limit != nil {
		d.Limit = s.Limit.Name
	}
	d.add(now)
	if now.Sub(l.asked) > activityEvery {
		l.asked = now
		l.report()
	}
}

// unlistedOf returns the count of a rule's denials for which there was no room. The caller holds the lock.
func (l *latestDenials) unlistedOf(rule string) *denied {
	if l.unlisted[rule] == nil && len(l.unlisted) >= maxLatest {
		rule = ""
	}
	if l.unlisted[rule] == nil {
		l.unlisted[rule] = &denied{Denial: quota.Denial{Rule: rule}}
	}
	return l.unlisted[rule]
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
	for _, d := range l.unlisted {
		d.sent = d.Count
		all = append(all, d.at(now))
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
		all = append(all, d.at(now))
	}
	return all
}

// delivered forgets what collect has returned last.
func (l *latestDenials) delivered() {
	l.mu.Lock()
	defer l.mu.Unlock()
	clear(l.ofRule)
	for id, d := range l.denied {
		if d.forgetSent() {
			l.ofRule[d.Rule]++
		} else {
			delete(l.denied, id)
		}
	}
	maps.DeleteFunc(l.unlisted, func(_ string, d *denied) bool { return !d.forgetSent() })
}
