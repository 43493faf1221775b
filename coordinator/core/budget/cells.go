package budget

import "github.com/quorate/quorate/coordinator/rules"

// cells interns limits. All accounts of one class with the same billing cycle point to a single mutable rules.Limit, a
// cell. So raising a budget from 1,000 to 2,000 overwrites a few cells, instead of visiting millions of accounts. Edits
// that need more than that go through catch_up.go.
type cells struct {
	byKey map[cellKey]*cell
	// byLimit finds the cell of an account's limit.
	byLimit map[*rules.Limit]*cell
}

type cellKey struct {
	class string
	cycle uint32 // see rules.Limit.Cycle
	zone  string // as in rules.Anchor
}

type cell struct {
	// limit is what accounts point to. It is a copy of source that edits overwrite, so it must not be handed to callers.
	limit rules.Limit
	// source never changes, so readers may keep it.
	source *rules.Limit
	// anchor is any one billing date that falls into the cell's cycle.
	anchor rules.Anchor
}

func newCells() cells { return cells{map[cellKey]*cell{}, map[*rules.Limit]*cell{}} }

// of returns the shared limit for the accounts of budget l with the given anchor. isNew reports whether it created the
// cell.
func (cs cells) of(l *rules.Limit, anchor rules.Anchor) (shared *rules.Limit, isNew bool) {
	k := cellKey{l.Class(), l.Cycle(anchor), anchor.Zone}
	if c := cs.byKey[k]; c != nil {
		return &c.limit, false
	}
	c := &cell{anchor: anchor}
	c.fill(l)
	cs.byKey[k] = c
	cs.byLimit[&c.limit] = c
	return &c.limit, true
}

func (c *cell) fill(l *rules.Limit) {
	c.source = l.AnchoredAtHour(c.anchor)
	c.limit = *c.source
}

// lasting returns the immutable original of an account's limit. The account's own pointer may be to a cell, which edits
// overwrite.
func (cs cells) lasting(l *rules.Limit) *rules.Limit {
	if c := cs.byLimit[l]; c != nil {
		return c.source
	}
	return l
}

func (cs cells) drop(k cellKey) {
	delete(cs.byLimit, &cs.byKey[k].limit)
	delete(cs.byKey, k)
}
