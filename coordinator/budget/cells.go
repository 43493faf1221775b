package budget

import (
	"github.com/quorate/quorate/coordinator/rules"
)

// cells has one copy of a limit for all accounts of a class whose periods begin alike. An edit that concerns no single
// account overwrites these copies, and visits no account.
type cells struct {
	byKey map[cellKey]*cell
	// byLimit finds the cell of an account's limit.
	byLimit map[*rules.Limit]*cell
}

type cellKey struct {
	class string
	cycle uint32 // see rules.Limit.Cycle
}

type cell struct {
	// limit is what accounts point to. It is equal to source, and must not leave the books.
	limit rules.Limit
	// source never changes, so readers may keep it.
	source *rules.Limit
	// anchor is one of those that have the cell's cycle.
	anchor rules.Anchor
}

func newCells() cells { return cells{map[cellKey]*cell{}, map[*rules.Limit]*cell{}} }

// of returns the limit that the accounts of a budget with some anchor share. isNew says that none has had it.
func (cs cells) of(l *rules.Limit, anchor rules.Anchor) (shared *rules.Limit, isNew bool) {
	k := cellKey{l.Class(), l.Cycle(anchor)}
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
