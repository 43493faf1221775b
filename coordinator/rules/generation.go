package rules

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
)

// Every rate limit key has a generation, which is usually 0 and then omitted. It increases when a key is limited again
// after a gap, or when the enforcement mode changes. A retired key is therefore never reused, and stale state in the
// regions or the ledger cannot take effect again. Budgets have no generations; overrides have one per enforcement mode.
//
// Keys do not include their rule, so a key that moves to another rule keeps its generation and its usage. See
// generation_kept.go, and generation_after_edit.go for clusters before quota.StrictVersion.

// generation holds the generation numbers of one rate limit's keys.
type generation struct {
	number uint64
	// exceptions lists the keys whose generation is above number. They rejoined an existing rate limit, for example when a
	// customer's exemption was removed.
	exceptions []generationException
	// pins take the place of exceptions from quota.StrictVersion on. The first that has a key applies, even if lower.
	pins []KeyCase[uint64]
}

type generationException struct {
	keys   keyPattern
	number uint64
}

// of returns the generation of a key, given the result of EntriesOf.
func (g *generation) of(entries string) uint64 {
	for _, pin := range g.pins {
		if pin.Keys.Has(entries) {
			return pin.Value
		}
	}
	number := g.number
	for _, exception := range g.exceptions {
		if exception.number > number && exception.keys.matches(entries) {
			number = exception.number
		}
	}
	return number
}

// ofBytes is like of, for a key under construction. It does not allocate in the common case.
func (g *generation) ofBytes(entries []byte) uint64 {
	if len(g.exceptions) == 0 && len(g.pins) == 0 {
		return g.number
	}
	return g.of(string(entries))
}

// raise increases the generation of the matching keys to at least number. An empty pattern matches all keys.
func (g *generation) raise(keys string, number uint64) {
	if number <= g.number {
		return
	}
	if keys == "" {
		g.number = number
		g.exceptions = slices.DeleteFunc(g.exceptions,
			func(exception generationException) bool { return exception.number <= number })
		return
	}
	i := slices.IndexFunc(g.exceptions, func(exception generationException) bool { return exception.keys.text == keys })
	if i < 0 {
		g.exceptions = append(g.exceptions, generationException{newKeyPattern(keys), number})
		return
	}
	g.exceptions[i].number = max(g.exceptions[i].number, number)
}

// keyPattern is a glob over the results of EntriesOf. Without a wildcard it matches a single key.
type keyPattern struct {
	text   string
	pieces []string // the literals between wildcards
}

func newKeyPattern(text string) keyPattern { return keyPattern{text, strings.Split(text, "*")} }

func (p keyPattern) isLiteral() bool { return len(p.pieces) == 1 }

func (p keyPattern) matches(entries string) bool {
	if p.isLiteral() {
		return p.text == entries
	}
	return fits(p.pieces, entries)
}

// overlaps reports whether some key matches both patterns.
func (p keyPattern) overlaps(other keyPattern) bool {
	if p.isLiteral() || other.isLiteral() {
		return p.matches(other.text) || other.matches(p.text)
	}
	return overlap(p.pieces, other.pieces)
}

// Stamp replaces the generations of all rate limits. It is the last step of loading a set, and must be called before
// the set is shared or With is called.
func (s *Set) Stamp(all []quota.Generation) {
	for _, r := range s.Rules() {
		for i := range r.Limits {
			r.Limits[i].generation = generation{}
		}
	}
	if len(all) == 0 {
		return
	}
	byID := s.rulesByID()
	for _, g := range all {
		l := byID[g.Rule].limitByName(g.Limit)
		if l == nil {
			continue
		}
		if keys, isPin := strings.CutPrefix(g.Keys, pinMark); isPin {
			l.generation.pins = append(l.generation.pins, KeyCase[uint64]{KeySet(keys), g.Number})
		} else {
			l.generation.raise(g.Keys, g.Number)
		}
	}
}

// InGeneration returns k with the generation that these rules assign to it.
func (s *Set) InGeneration(k quota.Key) quota.Key {
	d, err := DecodeKey(k)
	if err != nil || !d.Override.IsZero() {
		return k
	}
	l := s.counting(d.Domain, d.Parts).limitByKeyName(d.Limit)
	if l == nil {
		return k
	}
	d.Generation = l.generation.of(EntriesOf(k))
	return d.Key()
}

// GenerationOf returns the generation in a key.
func GenerationOf(k quota.Key) uint64 {
	_, limit, _ := strings.Cut(string(k), "#")
	limit, _, _ = strings.Cut(limit, "#")
	limit, _, _ = strings.Cut(limit, "*")
	_, text, found := strings.Cut(limit, "=")
	if !found {
		return 0
	}
	number, _ := parseReset(text)
	return number
}

// appendName appends the limit name and generation that follow a key's entries. It reports whether it appended
// anything.
func appendName(dst []byte, name string, generation uint64) (key []byte, named bool) {
	if generation == 0 {
		return appendLimit(dst, name), name != ""
	}
	dst = appendEscaped(append(dst, '#'), name)
	return strconv.AppendUint(append(dst, '='), generation, 10), true
}

// RuleReset is the reset of all keys of a rule's rate limits.
type RuleReset struct {
	Rule *Rule
	// Limits are the rate limits that are reset, and Budgets those limits of the rule that cannot be.
	Limits, Budgets []*Limit
}

// ResetOfRule selects the named rate limit of the rule with an ID, or all of them if name is empty. The error is
// ErrKeyLimit.
func (s *Set) ResetOfRule(id, name string) (RuleReset, error) {
	rule := s.rulesByID()[id]
	switch {
	case rule == nil && strings.HasSuffix(id, "#override"):
		return RuleReset{}, fmt.Errorf("%w: %.200q counts the overrides of requests, which cannot be reset; "+
			"an override with another number starts a new counter", ErrKeyLimit, id)
	case rule == nil:
		return RuleReset{}, fmt.Errorf("%w: there is no rule %.200q; quoratectl explain shows a customer's rule, "+
			"like shop/plan=pro|user", ErrKeyLimit, id)
	case len(rule.Limits) == 0:
		return RuleReset{}, fmt.Errorf("%w: the rule %s is unlimited", ErrKeyLimit, id)
	case name != "" && rule.limitByName(name) == nil:
		return RuleReset{}, fmt.Errorf("%w: the rule %s has no limit named %s; omit the name to reset all its rate limits",
			ErrKeyLimit, id, quoted(name))
	}
	reset := RuleReset{Rule: rule}
	for i := range rule.Limits {
		switch l := &rule.Limits[i]; {
		case name != "" && l.Name != name:
		case l.IsBudget():
			reset.Budgets = append(reset.Budgets, l)
		default:
			reset.Limits = append(reset.Limits, l)
		}
	}
	if len(reset.Limits) == 0 {
		return RuleReset{}, fmt.Errorf("%w: %s is a budget, which loses nothing in an edit, and is reset for one customer "+
			"at a time; name them with key=value instead of --rule", ErrKeyLimit, limitID(rule, *reset.Budgets[0]))
	}
	return reset, nil
}

// Generations returns the generations after the reset, in the configuration with the given version. All keys of the
// limits get that number, and so a name under which nothing was counted yet.
func (r RuleReset) Generations(before quota.Generations, version uint64) quota.Generations {
	rates := slices.Clone(before.Rates)
	for _, l := range r.Limits {
		rates = slices.DeleteFunc(rates, func(g quota.Generation) bool { return g.Rule == r.Rule.ID && g.Limit == l.Name })
		rates = append(rates, quota.Generation{Rule: r.Rule.ID, Limit: l.Name, Number: version})
	}
	return quota.Generations{Unused: version, Rates: rates}
}
