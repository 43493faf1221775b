package rules

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/typed"
)

// A single key can have another number of requests than its rule says, for a time. Everything else stays
// as in the rule, also the period. Such a limit names the key and not the rule, so it survives edits of
// the rules. While no limit of the rules counts the key in this period, it has no effect.
//
// A reset gives a key a new name. So the requests from then on count in a new bucket, which is full. The
// coordinators and regions treat it as the key of somebody else, to whom the same limit applies. The old bucket
// refills meanwhile.

// ErrKeyLimit means that a limit for a single key has no effect with these rules. The text says why.
var ErrKeyLimit = errors.New("no limit that can be changed")

// With returns the same rules with limits for single keys. It costs time in the number of these limits, and
// not of the rules.
func (s *Set) With(limits []quota.KeyLimit) *Set {
	if s == nil {
		return nil
	}
	next := *s
	next.single = nil
	next.spellings = nil
	next.expiries = nil
	for _, kl := range limits {
		rule, i, err := next.limitFor(kl)
		if err != nil {
			continue
		}
		entries := EntriesOf(kl.Key)
		if next.single == nil {
			next.single = map[*Rule]map[string]*Rule{}
		}
		if next.single[rule] == nil {
			next.single[rule] = map[string]*Rule{}
		}
		own := next.single[rule][entries]
		if own == nil {
			copied := *rule
			copied.Only, copied.Limits = entries, slices.Clone(rule.Limits)
			own = &copied
			next.single[rule][entries] = own
		}
		if l := &own.Limits[i]; kl.Reset > 0 {
			l.reset, l.resetWindow = kl.Reset, WindowOf(kl.Key)
		} else {
			*l = l.allowingFrom(cmp.Or(kl.Basis, l.RequestsPerUnit), uint32(kl.Requests))
			l.temporary = true
			next.noteSpelling(kl, rule, l)
			next.noteExpiry(kl, own, i)
		}
	}
	return &next
}

// Replaced returns the limit of the documents that a limit for a single key replaces, and its rule. The error
// says why it has no effect with these rules.
func (s *Set) Replaced(kl quota.KeyLimit) (*Rule, *Limit, error) {
	rule, i, err := s.limitFor(kl)
	if err != nil {
		return nil, nil, err
	}
	return rule, &rule.Limits[i], nil
}

// SingleKey returns the key of r.Limits[limit] as quota.KeyLimit names it: without window, generation and reset.
func (r *Rule) SingleKey(domain string, entries []Entry, limit int) quota.Key {
	return quota.Key(appendLimit(appendEntries(nil, domain, entries, r.encodings), r.Limits[limit].KeyName()))
}

// Renamed returns the key under which requests are counted after a reset.
func Renamed(k quota.Key, reset uint64) quota.Key {
	d, err := DecodeKey(k)
	if err != nil {
		return k
	}
	d.Reset = reset
	return d.Key()
}

// Renamed returns the key under which the requests of k are counted since the last reset, or k.
func (l *Limit) Renamed(k quota.Key) quota.Key {
	if l.reset <= ResetOf(k) || WindowOf(k) != l.resetWindow {
		return k
	}
	return Renamed(k, l.reset)
}

// IsReset reports whether the limit is that of a single key which was reset.
func (l *Limit) IsReset() bool { return l.reset > 0 }

// Knows reports whether the limit has had the last reset of a key. If it has not, nothing was counted under this key.
func (l *Limit) Knows(k quota.Key) bool { return ResetOf(k) <= l.reset }

// ParseRequests reads a number of requests for the period of this limit, like 200/minute, 200/m or 500/5minutes. The
// error is ErrKeyLimit.
func (l Limit) ParseRequests(text string) (uint32, error) {
	n, period, err := typed.Rate(text)
	if err != nil {
		return 0, fmt.Errorf("%w to %s: %w", ErrKeyLimit, quoted(text), err)
	}
	if period != (l.Unit.Period() * quota.Micros(l.Multiplier)).Duration() {
		want := l.Unit.String()
		if l.Multiplier > 1 {
			want = fmt.Sprintf("%d%ss", l.Multiplier, l.Unit)
		}
		return 0, fmt.Errorf("%w to %s: the rule allows %s, so use a whole number and the same period, like %d/%s",
			ErrKeyLimit, quoted(text), l, 2*uint64(l.RequestsPerUnit), want)
	}
	return n, nil
}

// limitFor returns the rule and the limit of the documents that kl changes.
func (s *Set) limitFor(kl quota.KeyLimit) (*Rule, int, error) {
	d, err := DecodeKey(kl.Key)
	if err != nil {
		return nil, 0, err
	}
	rule := s.counting(d.Domain, d.Parts)
	if rule == nil {
		return nil, 0, fmt.Errorf("%w: no rule matches this key", ErrKeyLimit)
	}
	for i, n := range rule.node.path() {
		if d.Parts[i].Digest != "" && !n.hash { // hash_value was removed, or the value is long, and nobody knows which
			return nil, 0, fmt.Errorf("%w: the rule %s has no `hash_value`, which a digest or a value above %d bytes needs",
				ErrKeyLimit, quoted(rule.ID), maxValue)
		}
		if n.caseless && s.caselessIn(d.Domain).misses(d.Parts[i]) {
			return nil, 0, fmt.Errorf("%w: the rule %s now has `ignore_case`; set it again", ErrKeyLimit, quoted(rule.ID))
		}
	}
	i := slices.IndexFunc(rule.Limits, func(l Limit) bool { return l.KeyName() == d.Limit })
	switch {
	case i < 0 && len(rule.Limits) == 0:
		return nil, 0, fmt.Errorf("%w: the rule %s is unlimited", ErrKeyLimit, quoted(rule.ID))
	case i < 0:
		return nil, 0, fmt.Errorf("%w: the rule %s has no limit named %s", ErrKeyLimit, quoted(rule.ID), quoted(d.Limit))
	case kl.Reset == 0 && rule.Limits[i].meter:
		return nil, 0, fmt.Errorf("%w: the rule %s defines it as a meter, which never denies requests", ErrKeyLimit,
			quoted(rule.ID))
	case kl.Reset > 0 && (rule.Limits[i].Window != d.Sliding || !rule.Limits[i].canHave(d.Window)):
		return nil, 0, fmt.Errorf("%w: the rule %s now uses different windows", ErrKeyLimit, quoted(rule.ID))
	case kl.Reset > 0 && d.Generation != rule.Limits[i].generation.of(EntriesOf(kl.Key)):
		return nil, 0, fmt.Errorf("%w: the rule %s has since been reset", ErrKeyLimit, quoted(rule.ID))
	case kl.Reset == 0 && rule.Limits[i].Rate.Per != kl.Per:
		return nil, 0, fmt.Errorf("%w: the rule %s allows %s", ErrKeyLimit, quoted(rule.ID), rule.Limits[i])
	}
	return rule, i, nil
}

// counting returns the rule of the documents that counts the key with these parts, or nil.
func (s *Set) counting(domain string, parts []Part) *Rule {
	if s == nil {
		return nil
	}
	n := s.domains[domain]
	for i := 0; n != nil && i < len(parts); i++ {
		n = n.countedChild(parts[i])
	}
	if n == nil {
		return nil
	}
	return n.rule
}

// Single returns the rules that count a single key with a limit of its own, sorted by key.
func (s *Set) Single() (all []*Rule) {
	if s == nil {
		return nil
	}
	for _, byKey := range s.single {
		all = slices.AppendSeq(all, maps.Values(byKey))
	}
	slices.SortFunc(all, func(a, b *Rule) int { return cmp.Compare(a.Only, b.Only) })
	return all
}

// isSingle reports whether the key with these entries has a limit of its own.
func (s *Set) isSingle(entries string) bool {
	if s == nil || s.single == nil {
		return false
	}
	domain, parts, _, _, ok := decodeKey(entries, nil)
	return ok && s.single[s.counting(domain, parts)][entries] != nil
}

// OnlyFor returns the rule that counts a key, as a rule that counts no other key; nil if there is none.
// entries are those of EntriesOf.
func (s *Set) OnlyFor(entries string) *Rule {
	domain, parts, _, _, ok := decodeKey(entries, nil)
	rule := s.counting(domain, parts)
	if !ok || rule == nil {
		return nil
	}
	if own := s.single[rule][entries]; own != nil {
		return own
	}
	only := *rule
	only.Only = entries
	return &only
}

// EntriesOf returns the part of a key that says whose requests it counts: all but the limit and the window.
func EntriesOf(k quota.Key) string {
	entries, _, _ := strings.Cut(string(k), "#")
	return entries
}

// singleFor returns the rule with the limits of a single key if the request has any, else r.
func (s *Set) singleFor(r *Rule, domain string, entries []Entry) *Rule {
	byKey := s.single[r]
	if byKey == nil {
		return r
	}
	var buf [256]byte
	if own := byKey[string(appendEntries(buf[:0], domain, entries, r.encodings))]; own != nil {
		return own
	}
	return r
}

// allowing returns the limit with another number of requests. The burst stays the same multiple of it.
//
// The standing shares of the regions do not grow, because they would grow without tokens. So the coordinators have all that is added, and can give it to the region that needs
// it at once.
func (l Limit) allowing(requests uint32) Limit { return l.allowingFrom(l.RequestsPerUnit, requests) }

// allowingFrom is allowing, with at most the standing shares of a rule that allows basis requests.
func (l Limit) allowingFrom(basis, requests uint32) Limit {
	was, burst := uint64(l.RequestsPerUnit), uint64(l.Burst/quota.Token)
	if requests > basis {
		for _, part := range []*int64{&l.Standing, &l.Alone} {
			*part = (*part*int64(basis) + int64(requests) - 1) / int64(requests)
		}
	}
	l.RequestsPerUnit, l.Burst = requests, quota.Whole(uint64(requests))
	if l.windowed() {
		return l
	}
	l.Rate.Tokens = l.Burst
	if was > 0 && requests > 0 {
		l.Burst = quota.Whole(min((burst*uint64(requests)+was-1)/was, quota.MaxWhole))
	}
	l.MaxDebt = min(l.MaxDebt, mostDebt(l.Rate))
	l.Settle = l.Settle && l.MaxDebt > 0
	return l
}

// KeyOfLimit returns the key that a temporary limit or a custom rate has after the edit. That key contains the name of
// the limit that it replaces, so it changes when the edit renames that limit.
func (e *Edit) KeyOfLimit(k quota.Key) quota.Key {
	id, err := DecodeKey(k)
	if err != nil {
		return k
	}
	before := e.old.counting(id.Domain, id.Parts)
	after := e.new.counting(id.Domain, id.Parts)
	if before == nil || after == nil {
		return k
	}
	replaced := before.limitByKeyName(id.Limit)
	if replaced == nil {
		return k
	}
	successor := e.successorOf(replaced, before, after)
	if successor == nil {
		return k
	}
	return quota.Key(appendLimit([]byte(EntriesOf(k)), successor.KeyName()))
}

// successorOf returns the limit of the rule after that continues l, a limit of the rule before, or nil. That is the
// budget that has its accounts, or else the limit with its keys or its name, or else the only one that can have taken
// its place.
func (e *Edit) successorOf(l *Limit, before, after *Rule) *Limit {
	for _, budget := range after.budgetLimits() {
		if !budget.meter && (budget.class == l.class || budget.class == e.moves.To(l.class)) {
			return budget
		}
	}
	if same := cmp.Or(after.limitByKeyName(l.KeyName()), after.limitByName(l.Name)); same != nil {
		return same
	}
	removed := before.similarLimitsNotIn(after, l)
	added := after.similarLimitsNotIn(before, l)
	if len(removed) != 1 || len(added) != 1 {
		return nil
	}
	return added[0]
}

// similarLimitsNotIn returns the limits of r that count like l, and whose names the other rule lacks.
func (r *Rule) similarLimitsNotIn(other *Rule, l *Limit) (all []*Limit) {
	for i := range r.Limits {
		candidate := &r.Limits[i]
		if candidate.meter == l.meter && candidate.countsLike(l) && other.limitByName(candidate.Name) == nil {
			all = append(all, candidate)
		}
	}
	return all
}
