package budget

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// directory finds the accounts of a shard by the values in their keys. It follows from the accounts, and shares the
// bytes of their keys. A key is listed once for each label that its values have: either in few or in many.
type directory struct {
	// few has the first keys of each label. Most labels have one or two in a shard, and a set for each would be large.
	few map[place]quota.Key
	// many has the others. No set is empty.
	many map[label]keys
}

// label is a hash of a domain and a value. Values can share one, so readers check the keys that they find.
type label uint32

type place struct {
	label label
	n     uint32 // below fewPlaces
}

const fewPlaces = 6

func labelOf(domain, value string) label { return label(digest(value, int64(digest(domain)))) }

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
func (d *directory) add(k quota.Key) {
	if d.few == nil {
		d.few = map[place]quota.Key{}
		d.many = map[label]keys{}
	}
	for _, l := range appendLabels(make([]label, 0, 8), k) {
		if set := d.many[l]; set != nil {
			set.add(k)
		} else if free, ok := d.placeOf(l, ""); ok {
			d.few[free] = k
		} else {
			d.many[l] = keys{k: {}}
		}
	}
}

// placeOf returns the first place of a label that has a key, or that is free for "".
func (d *directory) placeOf(l label, k quota.Key) (p place, ok bool) {
	for p = (place{label: l}); p.n < fewPlaces; p.n++ {
		if d.few[p] == k {
			return p, true
		}
	}
	return p, false
}

func (d *directory) remove(k quota.Key) {
	for _, l := range appendLabels(make([]label, 0, 8), k) {
		if p, ok := d.placeOf(l, k); ok {
			delete(d.few, p)
			continue
		}
		delete(d.many[l], k)
		if len(d.many[l]) == 0 {
			delete(d.many, l)
		}
	}
}

// appendListed appends the keys of a label.
func (d *directory) appendListed(dst []quota.Key, l label) []quota.Key {
	for n := range uint32(fewPlaces) {
		if k, ok := d.few[place{l, n}]; ok {
			dst = append(dst, k)
		}
	}
	return slices.AppendSeq(dst, maps.Keys(d.many[l]))
}

// candidates returns the keys that are listed for the rarest term of a selector, each once.
func (d *directory) candidates(s Selector) []quota.Key {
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

// Below returns the keys of a shard's accounts that a selector stands for, sorted. It looks only at accounts that have
// the selector's rarest value, and visited is their number.
func (b *Books) Below(shard int, s Selector) (found []quota.Key, visited int) {
	all := b.shards[shard].directory.candidates(s)
	visited = len(all)
	return slices.DeleteFunc(all, func(k quota.Key) bool { return !s.Includes(k) }), visited
}
