package ledger

import (
	"cmp"
	"slices"
)

// changeIndex has the changes of one limit. A general rule gets one for each override that is removed, so a key is
// compared only with those that share its prefix.
type changeIndex struct {
	byPrefix map[string][]*change // oldest first
	lengths  []int                // has those of all prefixes
	longest  *change              // the change of the last edit that lasts longest
}

func (j *journal) addChange(c *change) {
	c.record = c.encode()
	j.count(c.record, 1)
	if j.byLimit == nil {
		j.byLimit = map[limitName]*changeIndex{}
		j.byFilter = map[uint16]int{}
	}
	j.byFilter[c.limit.filter]++
	index := j.byLimit[c.limit]
	if index == nil {
		index = &changeIndex{byPrefix: map[string][]*change{}, longest: c}
		j.byLimit[c.limit] = index
	}
	prefix := c.keys.Prefix()
	index.byPrefix[prefix] = append(index.byPrefix[prefix], c)
	if !slices.Contains(index.lengths, len(prefix)) {
		index.lengths = append(index.lengths, len(prefix))
	}
	if c.edit != index.longest.edit || c.lasts > index.longest.lasts {
		index.longest = c
	}
}

// removeChange removes the oldest change.
func (j *journal) removeChange(c *change) {
	j.count(c.record, -1)
	j.byFilter[c.limit.filter]--
	byPrefix := j.byLimit[c.limit].byPrefix
	prefix := c.keys.Prefix()
	byPrefix[prefix] = withoutFirst(byPrefix[prefix], c)
	if len(byPrefix[prefix]) == 0 {
		delete(byPrefix, prefix)
	}
	if len(byPrefix) == 0 {
		delete(j.byLimit, c.limit)
	}
}

// latest returns the last change of a key up to a version, or nil. The index may be nil.
func (index *changeIndex) latest(entries string, version uint64) (found *change) {
	if index == nil {
		return nil
	}
	byVersion := func(c *change, v uint64) int { return cmp.Compare(c.edit.version, v) }
	for _, length := range index.lengths {
		if length > len(entries) {
			continue
		}
		all := index.byPrefix[entries[:length]]
		end, _ := slices.BinarySearchFunc(all, version+1, byVersion)
		for _, c := range slices.Backward(all[:end]) {
			if c.version() < found.version() {
				break
			}
			precedes := c.version() > found.version() || c.order < found.order
			if precedes && (c.keys == "" || c.keys.Has(entries)) {
				found = c
			}
		}
	}
	return found
}

// version returns the configuration that made the change, or 0 for nil.
func (c *change) version() uint64 {
	if c == nil {
		return 0
	}
	return c.edit.version
}
