package budget

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// directory is an inverted index from descriptor values to the keys of a shard's accounts. It finds all accounts with
// org=acme, to list or erase them, without a scan. It is derived from the accounts. A key's row
// is listed once under the label of each of its values, in either few or many.
type directory struct {
	// few holds up to slotsPerLabel keys per label. Most labels have one or two keys in a shard, and a set for each would
	// waste memory.
	few map[slot]uint32
	// many holds the overflow. No set is empty.
	many map[label]rowSet
}

type rowSet map[uint32]struct{}

// label is a hash of a domain and a value. Hashes can collide, so readers verify the keys that they find.
type label uint32

type slot struct {
	label label
	n     uint32 // below slotsPerLabel
}

const slotsPerLabel = 6

func labelOf(domain, value string) label { return label(digest(value, int64(digest(domain, 0)))) }

// appendLabels appends the labels of a key, each once.
func appendLabels(dst []label, k quota.Key) []label {
	domain := domainOf(k)
	for _, value := range partsOf(k) {
		if l := labelOf(domain, value); !slices.Contains(dst, l) {
			dst = append(dst, l)
		}
	}
	return dst
}

// add lists a key that is not listed.
func (d *directory) add(at place) {
	if d.few == nil {
		d.few = map[slot]uint32{}
		d.many = map[label]rowSet{}
	}
	for _, l := range appendLabels(make([]label, 0, 8), at.key) {
		if set := d.many[l]; set != nil {
			set[at.row] = struct{}{}
		} else if free, ok := d.slotOf(l, 0); ok {
			d.few[free] = at.row
		} else {
			d.many[l] = rowSet{at.row: {}}
		}
	}
}

// slotOf returns the slot of a label that holds a row, or the first free slot for row 0.
func (d *directory) slotOf(l label, row uint32) (p slot, ok bool) {
	for p = (slot{label: l}); p.n < slotsPerLabel; p.n++ {
		if d.few[p] == row {
			return p, true
		}
	}
	return p, false
}

func (d *directory) remove(at place) {
	for _, l := range appendLabels(make([]label, 0, 8), at.key) {
		if p, ok := d.slotOf(l, at.row); ok {
			delete(d.few, p)
			continue
		}
		delete(d.many[l], at.row)
		if len(d.many[l]) == 0 {
			delete(d.many, l)
		}
	}
}

// appendListed appends the rows of a label.
func (d *directory) appendListed(dst []uint32, l label) []uint32 {
	for n := range uint32(slotsPerLabel) {
		if row, ok := d.few[slot{l, n}]; ok {
			dst = append(dst, row)
		}
	}
	return slices.AppendSeq(dst, maps.Keys(d.many[l]))
}

// candidates returns the rows that are listed for the rarest term of a selector, each once.
func (d *directory) candidates(s Selector) []uint32 {
	if len(s.Terms) == 0 {
		return nil
	}
	crowd := func(t Term) int {
		return len(d.many[labelOf(s.Domain, t.Value)]) + len(d.many[labelOf(s.Domain, t.Hidden)])
	}
	rarest := slices.MinFunc(s.Terms, func(x, y Term) int { return crowd(x) - crowd(y) })
	all := d.appendListed(nil, labelOf(s.Domain, rarest.Value))
	all = d.appendListed(all, labelOf(s.Domain, rarest.Hidden))
	slices.Sort(all)
	return slices.Compact(all)
}

// Below returns the keys of a shard's accounts that match a selector, sorted. It examines only those with the
// selector's rarest value, and visited is their number.
func (b *Books) Below(shard int, s Selector) (found []quota.Key, visited int) {
	all := b.shards[shard].directory.candidates(s)
	for _, row := range all {
		if k := b.shards[shard].accounts.list[row].key; s.Includes(k) {
			found = append(found, k)
		}
	}
	slices.Sort(found)
	return found, len(all)
}
