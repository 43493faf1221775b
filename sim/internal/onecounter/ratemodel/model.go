// Package ratemodel says what the customers of rate limits may and must get in a healthy cluster, if each key has one
// counter.
//
// It is told what operators did and what callers were admitted. From that, bound.go computes the most that a key may
// get, and due.go the least. Each departure from a single counter is one that docs/reference/rule-keys.md or
// docs/guarantees.md states.
package ratemodel

import (
	"math"
	"slices"
	"time"
)

const (
	// Rollout is how long regions may enforce the old limit after an edit.
	Rollout = 10 * time.Second

	forever = time.Duration(math.MaxInt64 / 4)
)

// Model has the counters of all keys.
type Model struct {
	// now is the time since some full hour, so that fixed windows start at multiples of their unit.
	now     func() time.Duration
	regions int
	rules   Rules
	// temporary and custom are the limits of single keys.
	temporary, custom map[counterName]Rate
	counters          map[Key]*counter

	// rolloutEnd is when all regions have all edits so far.
	rolloutEnd time.Duration
	// joined is when the newest region had its first rules, with empty shares.
	joined time.Duration
	// reportedFrom is since when all reports of local-first usage have reached the present leader.
	reportedFrom time.Duration
	quorumLost   bool
}

// counterName is what a temporary or custom limit is attached to.
type counterName struct {
	key     Key
	network string
}

// New returns a model in which the keys have spent nothing. regions counts all that will ever serve requests.
func New(now func() time.Duration, regions int, rules Rules, keys []Key) *Model {
	m := &Model{
		now: now, regions: regions, rules: rules, joined: -forever,
		temporary: map[counterName]Rate{}, custom: map[counterName]Rate{}, counters: map[Key]*counter{},
	}
	for _, k := range keys {
		m.counters[k] = newCounter(m.Limit(k), m.nameOf(k).network)
	}
	return m
}

func (m *Model) nameOf(k Key) counterName { return counterName{k, m.rules.Match(k).network()} }

// Limit returns a key's limit, by "Precedence" in docs/reference/rule-keys.md.
func (m *Model) Limit(k Key) Limit {
	l := m.rules.Match(k).Limit
	name := m.nameOf(k)
	for _, rates := range []map[counterName]Rate{m.temporary, m.custom} {
		if own, ok := rates[name]; ok && own.Unit == l.Unit {
			return l.WithRequests(own.Requests)
		}
	}
	return l
}

// InEffect reports whether all regions have enforced the key's present limit since a time.
func (m *Model) InEffect(k Key, since time.Duration) bool { return m.counters[k].inEffect() <= since }

// RolloutEnd returns when all regions have all edits so far.
func (m *Model) RolloutEnd() time.Duration { return m.rolloutEnd }

// SetRules replaces the rules.
func (m *Model) SetRules(rules Rules) {
	m.rules = rules
	m.follow()
}

// SetTemporary sets a key's temporary limit. The zero Rate removes it.
func (m *Model) SetTemporary(k Key, r Rate) {
	m.temporary[m.nameOf(k)] = r
	m.follow()
}

// SetCustom sets the rate in a customer's record. The zero Rate removes it.
func (m *Model) SetCustom(k Key, r Rate) {
	m.custom[m.nameOf(k)] = r
	m.follow()
}

// follow gives each counter the limit that it has after an edit.
func (m *Model) follow() {
	r := m.beginRollout()
	for k, c := range m.counters {
		c.setLimit(m.Limit(k), m.nameOf(k).network, r)
	}
}

// ResetKey forgives what a key has spent.
func (m *Model) ResetKey(k Key) {
	r := m.beginRollout()
	c := m.counters[k]
	l := m.Limit(k)
	if l.Algorithm == FixedWindow && (r.begin < c.shortUntil || c.isRaised(r.begin)) {
		c.relapseFrom = r.begin.Truncate(l.Unit) + l.Unit
		c.relapseUntil = l.recoveredAt(r.end)
	}
	c.reset(l, r)
}

// ResetRule forgives what the keys of a rule have spent.
func (m *Model) ResetRule(selector Key) {
	r := m.beginRollout()
	for k, c := range m.counters {
		if m.rules.Match(k).Selector == selector {
			c.reset(m.Limit(k), r)
		}
	}
}

// Reweigh changes the standing shares of all keys.
func (m *Model) Reweigh() {
	r := m.beginRollout()
	for _, c := range m.counters {
		c.excuse(r)
	}
}

// Join adds a region.
func (m *Model) Join() {
	m.Reweigh()
	m.joined = m.rolloutEnd
}

// Elect changes the leader. That delays rollouts, and loses what a recent raise has added to the standing shares.
func (m *Model) Elect() {
	r := m.beginRollout()
	m.reportedFrom = r.begin + Rollout
	for _, c := range m.counters {
		if c.isRaised(r.begin) {
			c.excuse(r)
		}
	}
}

// LoseQuorum stops the coordinators for good, so a rollout that is under way never ends.
func (m *Model) LoseQuorum() {
	m.quorumLost = true
	m.reportedFrom = forever
	for _, c := range m.counters {
		c.prolong(rollout{begin: m.now(), end: forever})
	}
}

// rollout is the time in which an edit reaches the regions.
type rollout struct {
	begin, end time.Duration
	// overlaps is true if the previous rollout may not have ended, so that a region can skip a version.
	overlaps bool
}

func (m *Model) beginRollout() rollout {
	now := m.now()
	r := rollout{begin: now, end: now + Rollout, overlaps: now < m.rolloutEnd}
	if slices.ContainsFunc(m.rules, delaysRollouts) {
		r.end += time.Minute
	}
	r.end = max(r.end, m.rolloutEnd)
	m.rolloutEnd = r.end
	for _, c := range m.counters {
		c.prolong(r)
	}
	return r
}

// delaysRollouts reports whether a standing share may have to wait a minute for slots that are in use.
func delaysRollouts(r Rule) bool {
	return r.Limit.Algorithm == SlidingWindow && r.Limit.Enforcement == Strict && r.Limit.Unit == time.Minute
}
