package ledger

import (
	"cmp"
	"hash/fnv"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// limitName identifies a limit across configurations. It is a limit of a rule, or the per-key limit of a single key.
type limitName struct {
	// owner is the ID of the rule. For a single key it is a digest, so that the journal names no erased customer.
	owner string
	name  string
	// filter is a 16-bit hash of the single key, and 0 for a rule. It works like a Bloom filter: most keys are not in
	// journal.byFilter, and so need no digest to learn that the journal has no per-key limit of theirs.
	filter uint16
}

func nameOf(r *rules.Rule, l *rules.Limit) limitName {
	return limitName{owner: r.ID, name: l.KeyName()}
}

func ownNameOf(entries, name string) limitName {
	return limitName{owner: rules.Digest(entries), name: name, filter: ownFilterOf(entries)}
}

// ownFilterOf returns limitName.filter for a single key.
func ownFilterOf(entries string) uint16 {
	h := fnv.New32a()
	_, _ = h.Write([]byte(entries)) // it never fails
	return max(1, uint16(h.Sum32()))
}

func (n limitName) isOwn() bool { return n.filter != 0 }

// change is an undo record: it says which limit counted some keys before an edit. Say a tenant's override of 3,000 an
// hour is removed. Then the general rule's limit gets a change with the tenant's keys, the override as rule, and 3,000
// an hour as was.
//
// If one edit has several changes of a limit, the first that matches a key applies. A key that matches none was not
// affected.
type change struct {
	limit limitName
	keys  rules.KeySet // "" for all
	// rule is the ID of the rule that counted the keys. For a single key, it is the rule after the edit.
	rule string
	// was is nil if the keys are new, or if the single key had no limit of its own.
	was *quota.Limit
	// lasts is how long this change must be kept after its rollout, until tokens spent before it have refilled. It also
	// covers the earlier changes of the same keys, because a replay reaches those only through this one.
	lasts quota.Micros

	// entries name a single key. They are not stored, so only the edit that makes the change may read them.
	entries string

	// journal.add computes the other fields.
	edit   *step
	order  int // in edit.changes
	record string
}

// ruleLimit names the limit of c.rule.
func (c *change) ruleLimit() limitName { return limitName{owner: c.rule, name: c.limit.name} }

// leasedRates yields the strict rate limits of the documents.
func (c *Config) leasedRates(yield func(*rules.Rule, *rules.Limit) bool) {
	for _, r := range c.Rules().Rules() {
		for i := range r.Limits {
			if l := &r.Limits[i]; isLeasedRate(l) && !yield(r, l) {
				return
			}
		}
	}
}

func isLeasedRate(l *rules.Limit) bool { return !l.Whole && !l.IsBudget() }

// changesOf returns the changes of the edit from was to next. If the rules are too complex to compare, it opens a gap
// for each of their strict rate limits instead.
func (j *journal) changesOf(was, next *Config, clock quota.Micros) []*change {
	all := ownChanges(was, next)
	if was.documents != next.documents {
		predecessors, ok := next.documents.PredecessorsIn(was.documents)
		for r, l := range next.leasedRates {
			if ok {
				all = appendChanges(all, r, l, predecessors[l])
			} else {
				j.widenGap(nameOf(r, l), gap{version: next.Version, at: clock, lasts: inUseFor(&l.Limit)})
			}
		}
	}
	for _, c := range all {
		c.lasts = max(c.lasts, inUseFor(c.was), j.mattersFor(c.limit, clock), j.mattersFor(c.ruleLimit(), clock))
	}
	return all
}

// appendChanges appends the changes of one limit of a rule. Most limits have none.
func appendChanges(all []*change, r *rules.Rule, l *rules.Limit, cases rules.KeyCases[rules.Predecessor]) []*change {
	cases = cases.Simplified()
	for i, from := range cases {
		old := from.Value
		isDefault := i == len(cases)-1
		wasLeased := old.Limit != nil && !old.Limit.Whole
		if isDefault && wasLeased && old.Rule.ID == r.ID && sameLimit(&old.Limit.Limit, &l.Limit) {
			break
		}
		c := &change{limit: nameOf(r, l), lasts: inUseFor(&l.Limit)}
		if !isDefault {
			c.keys = from.Keys
		}
		if wasLeased {
			c.rule = old.Rule.ID
			c.was = new(old.Limit.Limit) // a copy, or it would keep all old rules in memory
		}
		all = append(all, c)
	}
	return all
}

// ownChanges returns a change for each per-key limit that an edit adds, alters or removes.
func ownChanges(was, next *Config) (all []*change) {
	before := map[string]*rules.Rule{}
	after := map[string]*rules.Rule{}
	var keys []string
	for _, r := range was.Rules().Single() {
		before[r.Only] = r
		keys = append(keys, r.Only)
	}
	for _, r := range next.Rules().Single() {
		after[r.Only] = r
		if before[r.Only] == nil {
			keys = append(keys, r.Only)
		}
	}
	for _, entries := range keys {
		r, hasOwn := after[entries]
		if !hasOwn {
			r = next.Rules().OnlyFor(entries)
		}
		for i := 0; r != nil && i < len(r.Limits); i++ {
			l := &r.Limits[i]
			old := copyOfLimit(before[entries], l.KeyName())
			if !isLeasedRate(l) || hasOwn && equalLimits(old, &l.Limit) {
				continue
			}
			all = append(all, &change{
				limit: ownNameOf(entries, l.KeyName()), rule: r.ID, was: old, lasts: inUseFor(&l.Limit), entries: entries,
			})
		}
	}
	return all
}

// copyOfLimit returns nil if r is nil, or has no leased limit of that name.
func copyOfLimit(r *rules.Rule, name string) *quota.Limit {
	if r == nil {
		return nil
	}
	i := slices.IndexFunc(r.Limits, func(l rules.Limit) bool { return l.KeyName() == name && !l.Whole })
	if i < 0 {
		return nil
	}
	return new(r.Limits[i].Limit)
}

// equalLimits is sameLimit for limits that may be nil.
func equalLimits(a, b *quota.Limit) bool {
	if a == nil || b == nil {
		return a == b
	}
	return sameLimit(a, b)
}

// mattersFor returns how long it takes until the recorded changes and the gap of a limit have expired.
func (j *journal) mattersFor(limit limitName, clock quota.Micros) (left quota.Micros) {
	if g, ok := j.gaps[limit]; ok {
		left = j.timeLeft(g.version, g.at, g.lasts, clock)
	}
	if index := j.byLimit[limit]; index != nil {
		c := index.longest
		left = max(left, j.timeLeft(c.edit.version, c.edit.lastStepAt(), c.lasts, clock))
	}
	return left
}

// timeLeft returns what is left of a countdown of the length lasts. It starts only when all regions have adopted
// version, because until then some can spend by the old limit. lastStepAt is the time of the rollout's latest step. If
// lasts is an hour, and the last region adopted the version 10 minutes ago, 50 minutes are left.
func (j *journal) timeLeft(version uint64, lastStepAt, lasts, clock quota.Micros) quota.Micros {
	if !j.isAdopted(version) {
		return lasts
	}
	return max(0, lastStepAt+lasts-clock)
}

// changeIndex has the changes of one limit. A general rule gets one for each override that is removed. So that a key
// need not be compared with all of them, they are hashed by the literal ends of their patterns (tuple space search).
type changeIndex struct {
	ofAll   []*change                             // those of all keys, oldest first
	byEnds  map[string]map[rules.KeySet][]*change // the others, oldest first
	shapes  []shape                               // has those of all patterns
	longest *change                               // the change of the last edit that lasts longest
}

// shape says, for each part of a pattern, how many bytes precede its first wildcard and follow its last. The shape of
// "api|tenant=*-trial" is {3, 0}, {7, 6}. All keys that match a pattern have the same bytes there, so these can serve
// as the key of a hash table.
type shape []literalEnds

type literalEnds struct{ prefix, suffix int }

// shapeOf returns the shape of a set's first pattern, and the ends that all its keys have.
func shapeOf(keys rules.KeySet) (s shape, ends string) {
	pattern, _, _ := strings.Cut(string(keys), " ")
	for part := range strings.SplitSeq(pattern, "|") {
		prefix, rest, _ := strings.Cut(part, "*")
		suffix := rest[strings.LastIndexByte(rest, '*')+1:]
		s = append(s, literalEnds{len(prefix), len(suffix)})
	}
	return s, string(s.appendEnds(nil, pattern))
}

// appendEnds appends the bytes of a key that are literal in patterns of this shape.
func (s shape) appendEnds(b []byte, entries string) []byte {
	for _, ends := range s {
		var part string
		part, entries, _ = strings.Cut(entries, "|")
		b = append(b, part[:min(ends.prefix, len(part))]...)
		b = append(b, part[max(0, len(part)-ends.suffix):]...)
	}
	return b
}

func (j *journal) addChange(c *change) {
	c.record = c.encode()
	j.count(c.record, 1)
	if j.byLimit == nil {
		j.byLimit = map[limitName]*changeIndex{}
		j.byFilter = map[uint16]int{}
	}
	j.byFilter[c.limit.filter]++
	if j.byLimit[c.limit] == nil {
		j.byLimit[c.limit] = &changeIndex{longest: c}
	}
	j.byLimit[c.limit].add(c)
}

// removeChange removes the oldest change.
func (j *journal) removeChange(c *change) {
	j.count(c.record, -1)
	j.byFilter[c.limit.filter]--
	index := j.byLimit[c.limit]
	index.remove(c)
	if len(index.ofAll) == 0 && len(index.byEnds) == 0 {
		delete(j.byLimit, c.limit)
	}
}

func (index *changeIndex) add(c *change) {
	if c.edit != index.longest.edit || c.lasts > index.longest.lasts {
		index.longest = c
	}
	if c.keys == "" {
		index.ofAll = append(index.ofAll, c)
		return
	}
	s, ends := shapeOf(c.keys)
	if !slices.ContainsFunc(index.shapes, func(other shape) bool { return slices.Equal(s, other) }) {
		index.shapes = append(index.shapes, s)
	}
	if index.byEnds == nil {
		index.byEnds = map[string]map[rules.KeySet][]*change{}
	}
	if index.byEnds[ends] == nil {
		index.byEnds[ends] = map[rules.KeySet][]*change{}
	}
	index.byEnds[ends][c.keys] = append(index.byEnds[ends][c.keys], c)
}

func (index *changeIndex) remove(c *change) {
	if c.keys == "" {
		index.ofAll = withoutFirst(index.ofAll, c)
		return
	}
	_, ends := shapeOf(c.keys)
	byKeys := index.byEnds[ends]
	byKeys[c.keys] = withoutFirst(byKeys[c.keys], c)
	if len(byKeys[c.keys]) == 0 {
		delete(byKeys, c.keys)
	}
	if len(byKeys) == 0 {
		delete(index.byEnds, ends)
	}
}

// latest returns the last change of a key up to a version, or nil. The index may be nil.
func (index *changeIndex) latest(entries string, version uint64) *change {
	if index == nil {
		return nil
	}
	found := lastUpTo(index.ofAll, version)
	var buf [256]byte
	for _, s := range index.shapes {
		for keys, all := range index.byEnds[string(s.appendEnds(buf[:0], entries))] {
			if c := lastUpTo(all, version); c.overrides(found) && keys.Has(entries) {
				found = c
			}
		}
	}
	return found
}

// lastUpTo returns the last of some changes that is not later than a version, or nil.
func lastUpTo(all []*change, version uint64) *change {
	byVersion := func(c *change, v uint64) int { return cmp.Compare(c.version(), v) }
	end, _ := slices.BinarySearchFunc(all, version+1, byVersion)
	if end == 0 {
		return nil
	}
	return all[end-1]
}

// overrides reports whether c is of a later edit than other, or precedes it in the same edit. Both may be nil.
func (c *change) overrides(other *change) bool {
	if c == nil || c.version() != other.version() {
		return c.version() > other.version()
	}
	return c.order < other.order
}

// version returns the configuration that made the change, or 0 for nil.
func (c *change) version() uint64 {
	if c == nil {
		return 0
	}
	return c.edit.version
}
