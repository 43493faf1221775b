package rules

import (
	"cmp"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/internal/caseless"
)

// A server routes /auth/Token, /auth/token/ and /auth/token?a=1 to /auth/token, so they must not bring more tries. A
// rate limit therefore counts a path in lower case and without its query and trailing slash, also where a wildcard or a
// descriptor without a value matches it. A budget does not, because its accounts must not move. Nor does a hashed key,
// whose value may be a secret.
//
// A custom or temporary limit belongs to the key under which it is stored. If that has another spelling, all spellings
// are counted there. So the coordinators need to know nothing of this.

// storedSpelling is a descriptor with a path, for which a custom or temporary rate limit is stored.
type storedSpelling struct {
	entries []Entry
	// isTemporary says that it has a temporary limit and no custom rate, and so takes precedence over other spellings.
	isTemporary bool
}

func hasPathValue(e Entry) bool { return isPath(e.Value) }

func hasPathWithCapitals(e Entry) bool { return mayDifferInCase(e, false) }

func hasPathToFold(e Entry) bool { return hasPathWithCapitals(e) || hasQueryOrSlash(e) }

// foldsPaths reports whether all agents of a cluster count paths in lower case.
func foldsPaths(cluster quota.ClusterVersion) bool { return cluster >= quota.SettlementVersion }

// ForLimit returns the rule and the entries that make the key of rule.Limits[i], given resolved entries that match the
// rule. They differ from the arguments if a rate limit counts a path in another spelling.
func (s *Set) ForLimit(cluster quota.ClusterVersion, rule *Rule, entries []Entry, i int) (*Rule, []Entry) {
	if !slices.ContainsFunc(entries, hasPathValue) || rule.Limits[i].IsBudget() || !foldsPaths(cluster) {
		return rule, entries
	}
	var buf [256]byte
	counted := rule.foldPaths(entries)
	if stored := s.spellings[string(appendEntries(buf[:0], rule.Domain, counted, rule.encodings))]; stored != nil {
		counted = chooseSpelling(stored, entries)
	}
	if slices.Equal(counted, entries) {
		return rule, entries
	}
	own := s.single[rule.node.rule][string(appendEntries(buf[:0], rule.Domain, counted, rule.encodings))]
	keyRule := *cmp.Or(own, rule.node.rule)
	keyRule.encodings = rule.encodings // they can have digests
	return &keyRule, counted
}

// chooseSpelling returns entries in one of their stored spellings: that of a temporary limit, else their own, else the
// first.
func chooseSpelling(stored []storedSpelling, entries []Entry) []Entry {
	rank := func(s storedSpelling) (n int) {
		if s.isTemporary {
			n = 2
		}
		if slices.Equal(withPathsOf(entries, s.entries), entries) {
			n++
		}
		return n
	}
	best := slices.MaxFunc(stored, func(a, b storedSpelling) int { return rank(a) - rank(b) })
	return withPathsOf(entries, best.entries)
}

// withPathsOf returns a copy of entries with the paths of model, which has the same keys.
func withPathsOf(entries, model []Entry) []Entry {
	respelled := slices.Clone(entries)
	for i, e := range model {
		if isPath(e.Value) && isPath(entries[i].Value) {
			respelled[i].Value = e.Value
		}
	}
	return respelled
}

// noteSpelling indexes a custom or temporary limit that replaces a limit of rule, if it is a rate limit for a path.
func (s *Set) noteSpelling(kl quota.KeyLimit, rule *Rule, l *Limit) {
	if l.IsBudget() || !mayHavePath(kl.Key) {
		return
	}
	id, _ := DecodeKey(kl.Key) // With has checked it
	if s.spellings == nil {
		s.spellings = map[string][]storedSpelling{}
	}
	folded := EntriesOf(rule.foldKey(kl.Key))
	s.spellings[folded] = append(s.spellings[folded], storedSpelling{
		entries: id.values(), isTemporary: kl.Expiry.At > 0 && !kl.Expiry.HasCustomRate,
	})
}

func mayHavePath(k quota.Key) bool { return strings.Contains(string(k), "=/") }

// values returns the parts as entries, without their digests.
func (d Identity) values() []Entry {
	entries := make([]Entry, len(d.Parts))
	for i, p := range d.Parts {
		entries[i] = Entry{p.Key, p.Value}
	}
	return entries
}

// ForOverride returns the key that counts a request's override, given the results of Overridden.
func (r *Rule) ForOverride(cluster quota.ClusterVersion, l *Limit, k quota.Key) quota.Key {
	if !mayHavePath(k) || l.IsBudget() || !foldsPaths(cluster) {
		return k
	}
	return r.foldKey(k)
}

// foldKey is foldPaths for a key of the rule.
func (r *Rule) foldKey(k quota.Key) quota.Key {
	id, err := DecodeKey(k)
	if err != nil {
		return k
	}
	for i, e := range r.foldPaths(id.values()) {
		id.Parts[i].Value = e.Value
	}
	return id.Key()
}

// FoldedPaths returns resolved entries that match r, which may be nil, with their paths as its rate limits count them
// unless a limit is stored under another spelling. It returns entries itself if r has no rate limit.
func (r *Rule) FoldedPaths(entries []Entry) []Entry {
	if r == nil || !r.hasRateLimit() {
		return entries
	}
	return r.foldPaths(entries)
}

func (r *Rule) foldPaths(entries []Entry) []Entry {
	if r.dialect == DialectEnvoyproxy || !slices.ContainsFunc(entries, hasPathToFold) {
		return entries
	}
	folded := slices.Clone(entries)
	for i, n := range r.node.path() {
		if hasPathToFold(entries[i]) {
			folded[i] = n.foldPath(entries[i])
		}
	}
	return folded
}

// foldPath returns the one spelling of a path that the descriptor counts. The literals of its pattern keep their case,
// so that the coordinators find the rule by the key.
func (n *node) foldPath(e Entry) Entry {
	if !n.open() || n.hash || n.share {
		return e
	}
	// A shorter path may belong to another descriptor.
	bare := barePath(e.Value)
	if folded, ok := n.foldCase(Entry{e.Key, bare}); ok {
		return folded
	}
	for _, path := range []string{bare + "/", e.Value} {
		if folded, ok := n.foldCase(Entry{e.Key, path}); ok {
			return folded
		}
	}
	return e
}

// foldCase returns a path in the case in which the descriptor counts it. ok is false if it matches no such spelling.
func (n *node) foldCase(e Entry) (folded Entry, ok bool) {
	if len(e.Value) > maxValue {
		return e, false
	}
	if n.caseless || !hasPathWithCapitals(e) {
		return e, n.parent.child(e) == n
	}
	lower := caseless.Path(e.Value)
	foldedPieces := strings.Split(caseless.Path(n.value), "*")
	if n.pieces != nil && !fits(foldedPieces, lower) {
		return e, false
	}
	// In lower case, the path may belong to another descriptor.
	for _, value := range []string{lower, upperASCII(lower)} {
		if n.pieces != nil {
			value = overwriteLiterals(value, lower, foldedPieces, n.pieces)
		}
		if folded := (Entry{e.Key, value}); n.parent.child(folded) == n {
			return folded, true
		}
	}
	return e, false
}

func withLowerCasePaths(entries []Entry) []Entry {
	lower := slices.Clone(entries)
	for i, e := range entries {
		if isPath(e.Value) {
			lower[i].Value = caseless.Path(e.Value)
		}
	}
	return lower
}

// upperASCII changes only ASCII letters, so that every byte keeps its position.
func upperASCII(text string) string {
	upper := []byte(text)
	for i, c := range upper {
		if 'a' <= c && c <= 'z' {
			upper[i] = c - 'a' + 'A'
		}
	}
	return string(upper)
}
