package ledger

import (
	"cmp"
	"slices"
	"sync"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// replayed is the value of Account.unseen that marks the result of a replay.
const replayed = "replayed"

// replayResult is the state that a key without leases has after the steps of its timeline.
type replayResult struct {
	// account is nil if no step concerns the key, so that its pool is full.
	account *Account
	// maxOverflow bounds the overflow of this replay and of later ones. Those can have more than account, because they
	// lack the older steps that have expired by then.
	maxOverflow Overflow
}

// replay computes the account that a key would have if it had had one all along. It starts with a full pool before the
// timeline's first step, and applies each step as resplit does to a real account. It starts over with a full pool
// wherever all earlier tokens had time to refill.
func (j *journal) replay(t *timeline) replayResult {
	var u *Account
	var maxOverflow Overflow
	var refilledAt quota.Micros
	window := rules.WindowOf(t.key).Start
	for _, s := range t.steps() {
		previous := j.before(s)
		if previous.version < rules.ResetOf(t.key) { // a reset forgives what regions may have spent
			continue
		}
		clock := s.now.clock
		if u == nil {
			u = newAccount(t.key, t.splitAfter(previous), replayed, clock)
		}
		next := t.splitAfter(s)
		if u.Orphaned() {
			u = newAccount(t.key, next, replayed, clock)
		}
		if next.value == u.split.value {
			continue
		}
		if clock > refilledAt {
			u = newAccount(t.key, u.split, replayed, clock)
		}
		refilledAt = max(refilledAt, clock+inUseFor(&u.split.Limit), clock+inUseFor(&next.Limit))
		if u.Window != window && s.windows[next.Limit.Rate.Per] == window {
			u.Window = window
			u.Least = u.split.Sum.Burst
		}
		change := splitChange{u.split, next, s.now, s.used, quota.StrictVersion}
		maxOverflow = maxOverflow.withGrowth(change)
		u.pool().adopt(u, change)
	}
	return replayResult{u, maxOverflow}
}

// leftAt returns what remains of an overflow at now, if the regions have refilled only their standing shares of s.
func (o Overflow) leftAt(s *split, now moment) quota.Tokens {
	return bucketPool{}.overflow(&Account{split: s, aftermath: aftermath{overflow: o}}, now)
}

// withGrowth returns an upper bound of the overflow after a step: what is left of o, plus the growth of the standing
// shares that regions adopt. Shares that grow from 90 to 180 add 90.
func (o Overflow) withGrowth(e splitChange) Overflow {
	tokens := o.leftAt(e.was, e.now)
	if e.used {
		tokens += max(0, e.next.Sum.Burst-e.was.Sum.Burst)
	}
	return Overflow{min(tokens, e.next.Limit.Burst), e.now.elapsed, e.now.term}
}

// splitAfter returns the split that the key had after a step, without the names of its rule.
func (t *timeline) splitAfter(s *step) *split {
	ro := s.decodeRoster()
	all := make(counts, len(ro.configs))
	for i, c := range ro.configs {
		c.indexWeights()
		all[i].config = c
		if l := t.limitIn(c.Version); l != nil {
			all[i].rule = &rules.Rule{}
			all[i].limit = &rules.Limit{Limit: *l}
		}
	}
	return newSplits(ro).in(&branch{}, t.key, all)
}

// maxCachedBytes bounds the memory of a replayCache, in which an account takes about cachedAccountBytes.
const (
	maxCachedBytes     = 8 << 20
	cachedAccountBytes = 4 << 10
)

// replayCache has the results of replays since the last step, because most keys of a limit have the same timeline. It
// saves time only. It has a lock, since several goroutines may read a ledger.
type replayCache struct {
	mu          sync.Mutex
	bySignature map[string]replayResult
	bytes       int
}

func (c *replayCache) clear() {
	c.bySignature = nil
	c.bytes = 0
}

// cachedReplay is replay. The result is read only.
func (j *journal) cachedReplay(t *timeline) replayResult {
	if len(t.edits) == 0 && len(t.general) == 0 {
		return replayResult{}
	}
	signature := t.appendSignature(make([]byte, 0, 256))
	c := &j.replays
	c.mu.Lock()
	defer c.mu.Unlock()
	if u, ok := c.bySignature[string(signature)]; ok {
		return u
	}
	if c.bySignature == nil || c.bytes > maxCachedBytes {
		c.bySignature = map[string]replayResult{}
		c.bytes = 0
	}
	u := j.replay(t)
	c.bySignature[string(signature)] = u
	c.bytes += len(signature) + cachedAccountBytes
	return u
}

// maxKeyEdits bounds the edits that are replayed for one key. With more that still matter, its pool starts empty.
const maxKeyEdits = 512

// timeline is the part of the journal that concerns one key: the limits that it has had, and the steps to replay.
type timeline struct {
	key   quota.Key
	limit *quota.Limit // in the newest configuration
	// edits are those that have changed the key's limit, newest first.
	edits []keyEdit
	// older has the key's rule and limit in the configurations that are older than the journal, but that some region may
	// still be using.
	older counts
	// general are the steps that concern all keys and still matter to this one.
	general []*step
	lasts   quota.Micros // the longest time for which any of this matters
	past    knowledge
	// unusedAt is the number of a step after which all the key's buckets were full, or 0: see census.
	unusedAt uint64
}

type keyEdit struct {
	edit *step
	was  *quota.Limit // nil if no rule counted the key
}

// timelineOf returns the timeline of a key whose split is s. A rule must count the key.
func (j *journal) timelineOf(k quota.Key, s *split, clock quota.Micros) timeline {
	newest := s.counts[len(s.counts)-1]
	t := timeline{key: k, limit: &newest.limit.Limit}
	t.lasts = inUseFor(t.limit)
	t.past = j.traceBack(&t, newest, clock)
	if g, ok := j.gaps[everyLimit]; ok && clock < g.at+t.lasts {
		t.past = unknown
	}
	for i, e := range s.counts {
		if v := e.config.Version; v > 0 && v < j.steps[0].version {
			t.older = s.counts[:i+1]
		}
	}
	matters := func(s *step) bool {
		followsEdit := len(t.edits) > 0 && s.number >= t.edits[len(t.edits)-1].edit.number
		return s != j.steps[0] && (followsEdit || clock < s.now.clock+t.lasts)
	}
	first := len(j.general)
	for first > 0 && matters(j.general[first-1]) {
		first--
	}
	t.general = j.general[first:]
	return t
}

// traceBack walks back through the changes, like through an undo log, and fills t.edits with the key's earlier limits.
// Where an edit has moved the key from another rule, it goes on with that rule's changes. It returns what is known of
// the time before the oldest edit that it has found.
func (j *journal) traceBack(t *timeline, newest counted, clock quota.Micros) knowledge {
	entries := rules.EntriesOf(t.key)
	name := nameOf(newest.rule, newest.limit)
	ofRule := t.limit
	var own *quota.Limit
	if newest.rule.Only != "" {
		own = t.limit
		_, replaced := newest.config.documents.LimitOf(t.key)
		ofRule = &replaced.Limit
	}
	var ownIndex *changeIndex
	if j.byFilter[ownFilterOf(entries)] > 0 {
		ownIndex = j.byLimit[ownNameOf(entries, name.name)]
	}
	version := newest.config.Version
	for len(t.edits) <= maxKeyEdits {
		ruleChange := j.ifRecent(j.byLimit[name].latest(entries, version), t.lasts, clock)
		ownChange := j.ifRecent(ownIndex.latest(entries, version), t.lasts, clock)
		version = max(ruleChange.version(), ownChange.version())
		if version == 0 {
			return j.knowledgeOf(name, clock)
		}
		after := cmp.Or(own, ofRule)
		var edit *step
		if ownChange.version() == version {
			edit = ownChange.edit
			own = ownChange.was
		}
		if ruleChange.version() == version {
			edit = ruleChange.edit
			ofRule = ruleChange.was
			name = ruleChange.ruleLimit()
		}
		if ofRule == nil {
			t.edits = append(t.edits, keyEdit{edit: edit})
			return known
		}
		if before := cmp.Or(own, ofRule); !sameLimit(before, after) {
			t.edits = append(t.edits, keyEdit{edit, before})
			t.lasts = max(t.lasts, inUseFor(before))
		}
		version--
	}
	return unknown
}

// ifRecent returns c, or nil if it has expired. lasts is the longest inUseFor of the key's later limits, which can keep
// c alive for longer than c.lasts.
func (j *journal) ifRecent(c *change, lasts, clock quota.Micros) *change {
	if c == nil || j.timeLeft(c.version(), c.edit.lastStepAt(), max(c.lasts, lasts), clock) == 0 {
		return nil
	}
	return c
}

// limitIn returns the key's limit in a configuration, or nil.
func (t *timeline) limitIn(version uint64) *quota.Limit {
	e := t.older.in(version)
	switch {
	case e.limit != nil:
		return &e.limit.Limit
	case e.config != nil, version == 0:
		return nil
	}
	newestFirst := func(e keyEdit, v uint64) int { return cmp.Compare(v, e.edit.version) }
	later, _ := slices.BinarySearchFunc(t.edits, version, newestFirst)
	if later == 0 {
		return t.limit
	}
	return t.edits[later-1].was
}

// steps returns the steps that can concern the key, oldest first.
func (t *timeline) steps() []*step {
	all := slices.Clone(t.general)
	for _, e := range t.edits {
		all = append(all, e.edit.rollout...)
	}
	all = slices.DeleteFunc(all, func(s *step) bool { return s.number <= t.unusedAt })
	slices.SortFunc(all, func(a, b *step) int { return cmp.Compare(a.number, b.number) })
	return slices.Compact(all)
}

// appendSignature appends the timeline's key in the replayCache: all that its replay depends on, besides the journal.
func (t *timeline) appendSignature(b []byte) []byte {
	window := rules.WindowOf(t.key)
	b = appendInts(b, int64(window.Start), int64(window.End), int64(len(t.general)), int64(len(t.edits)))
	b = appendUints(b, rules.ResetOf(t.key), t.unusedAt)
	b = appendOptionalLimit(b, t.limit)
	for _, e := range t.edits {
		b = appendOptionalLimit(appendUints(b, e.edit.number), e.was)
	}
	for _, e := range t.older {
		b = appendOptionalLimit(b, t.limitIn(e.config.Version))
	}
	return b
}
