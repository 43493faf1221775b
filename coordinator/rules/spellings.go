package rules

import (
	"slices"
	"strings"
	"sync"

	"github.com/quorate/quorate/coordinator/rules/normal"
)

// spellings finds the children of a node by the normal forms of their values. It is built when it is first needed,
// because most processes never see a value from a source.
type spellings struct {
	once sync.Once
	// texts has the paths and hosts that are not written in their normal form.
	texts map[Source]*otherTexts
	// networks has the addresses, networks and ranges by key, and ranges has only the last.
	networks, ranges map[string]*networks
}

// otherTexts are the children with one key whose values differ from their normal form.
type otherTexts struct {
	exact    map[string]*node // the first one of each normal form
	patterns []otherPattern   // in document order
}

type otherPattern struct {
	*node
	normal []string // the pieces of its normal form
}

func (n *node) spellings() *spellings {
	n.spelled.once.Do(func() {
		s := &n.spelled
		s.texts, s.networks, s.ranges = map[Source]*otherTexts{}, map[string]*networks{}, map[string]*networks{}
		for _, c := range n.children {
			s.add(c)
		}
		for _, all := range s.networks {
			all.sort()
		}
	})
	return &n.spelled
}

func (s *spellings) add(c *node) {
	if network, ok := c.network(); ok {
		made(s.networks, c.key).add(network, c)
		if c.ranged {
			made(s.ranges, c.key).add(network, c)
			return
		}
	}
	for _, form := range []normal.Form{normal.Path, normal.Host} {
		text := normalText(form, c.value)
		if text == c.value || text == "" {
			continue
		}
		other := made(s.texts, Source{c.key, form})
		if c.pieces == nil && other.exact[text] == nil {
			if other.exact == nil {
				other.exact = map[string]*node{}
			}
			other.exact[text] = c
		}
		if pieces := strings.Split(text, "*"); len(pieces) == len(c.pieces) {
			other.patterns = append(other.patterns, otherPattern{c, pieces})
		}
	}
}

// made returns the value of a key, and adds it if there is none.
func made[K comparable, V any](all map[K]*V, key K) *V {
	if all[key] == nil {
		all[key] = new(V)
	}
	return all[key]
}

// normalText returns the normal form of a rule's value or pattern. A path with a query has none: a source gives no query,
// and without it the rule would be for other requests.
func normalText(form normal.Form, value string) string {
	switch {
	case form == normal.Host && !strings.Contains(value, "/"):
		return form.Of(value, 0)
	case form != normal.Path || strings.ContainsAny(value, "?#"):
	case strings.HasPrefix(value, "/"):
		return form.Of(value, 0)
	case strings.HasPrefix(value, "*"):
		return form.Of("/"+value, 0)[1:]
	}
	return value
}

// respelled returns an entry as the child of n spells it that it matches at the second try, or the entry itself. form is
// that of its source, zero without one. A value comes before a pattern, and what is written before a normal form.
func (n *node) respelled(e Entry, form normal.Form) Entry {
	if form == 0 && !n.hasRanges || e.Value == "" || n.exact[e] != nil {
		return e
	}
	s := n.spellings()
	switch form {
	case normal.Path, normal.Host:
		return s.texts[Source{e.Key, form}].respelled(n, e)
	case normal.Address:
		return s.networks[e.Key].respelled(n, e, true)
	default:
		return s.ranges[e.Key].respelled(n, e, false)
	}
}

func (o *otherTexts) respelled(n *node, e Entry) Entry {
	if o == nil {
		return e
	}
	if c := o.exact[e.Value]; c != nil {
		return Entry{e.Key, c.value}
	}
	for _, p := range o.patterns {
		if !fits(p.normal, e.Value) {
			continue
		}
		// Of the patterns that fit in either spelling, the first one counts.
		all := n.wild[e.Key]
		if written := slices.Index(all, n.child(e)); written >= 0 && written <= slices.Index(all, p.node) {
			break
		}
		return Entry{e.Key, withPieces(e.Value, p.normal, p.pieces)}
	}
	return e
}

// withPieces returns a value that fits the pieces of one pattern with those of another. What the stars match stays.
func withPieces(value string, from, to []string) string {
	last := len(from) - 1
	rest := value[len(from[0]) : len(value)-len(from[last])]
	text := to[0]
	for i := 1; i < last; i++ {
		var matched string
		matched, rest, _ = strings.Cut(rest, from[i])
		text += matched + to[i]
	}
	return text + rest + to[last]
}
