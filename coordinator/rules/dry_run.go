package rules

import (
	"cmp"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/normal"
)

// DryRun is a descriptor that the leader asks agents about, on behalf of an operator. It holds no secrets. Like all of
// this file, it is for quorate's own use.
type DryRun struct {
	Domain string
	// Entries are arranged and resolved. Digests has an element for each of them, as in the results of Conceal.
	Entries  []Entry
	Digests  []string
	Override Override
	// Aliases are further entries that only blocks match, such as the blocked network of a hashed IP address. Their
	// values can be digests: see DigestIn. An address in the network of an entry is the client's own.
	Aliases []Entry
}

// DryRunOf returns the dry run of one of the Readings. Values can be digests: see DigestIn.
func (s *Set) DryRunOf(domain string, entries []Entry, o Override) *DryRun {
	run := &DryRun{Domain: domain, Entries: slices.Clone(entries), Digests: digestsIn(entries), Override: o}
	_, override, _ := s.Overridden(domain, entries, o)
	encodings := s.entryEncodings(domain, entries)
	matched := s.matchedEntries(domain, entries)
	for i, e := range entries {
		isUncounted := i >= matched && override == nil // it may be a secret under a misspelt key
		switch {
		case run.Digests[i] != "":
			run.Entries[i].Value = cmp.Or(strings.TrimSuffix(e.Value, "="+run.Digests[i]), encodings[i].pattern)
		case e.Value == "":
		case encodings[i].hash, isUncounted, len(e.Value) > maxValue:
			run.Digests[i] = Digest(e.Value)
			run.Entries[i].Value = encodings[i].pattern
		}
	}
	return run
}

// matchedEntries returns how many leading entries match a descriptor.
func (s *Set) matchedEntries(domain string, entries []Entry) int {
	if !s.HasDomain(domain) {
		return 0
	}
	n := s.domains[domain]
	for i, e := range entries {
		n = n.child(e)
		if n == nil {
			return i
		}
	}
	return len(entries)
}

// DryRunOfKey returns the dry run of a request that is counted under k, or nil if none is known. The key of a budget
// has neither the plan nor the amount of an override. They follow from limit, which is that of the last request. Among
// plans that fit equally, the rule with the ID preferred wins.
func (s *Set) DryRunOfKey(k quota.Key, limit quota.Tokens, preferred string) *DryRun {
	id, err := DecodeBudgetKey(k)
	if err != nil {
		return nil
	}
	run := &DryRun{Domain: id.Domain, Override: id.Override}
	for _, p := range id.Parts {
		run.Entries = append(run.Entries, Entry{p.Key, p.Value})
		run.Digests = append(run.Digests, p.Digest)
	}
	switch _, l := s.BudgetOf(k); {
	case l == nil:
	case l.Counter != "":
		return run.under(s.likeliestPlan(l.class, limit, preferred))
	case l.Override && limit <= 0:
		return nil
	case l.Override:
		run.Override.requests = uint32(min(limit/quota.Token, quota.MaxWhole))
	}
	return run
}

// likeliestPlan returns one of the rules that share a counter: see DryRunOfKey.
func (s *Set) likeliestPlan(class string, limit quota.Tokens, preferred string) *Rule {
	rank := func(r *Rule) int {
		burst := r.Limits[slices.IndexFunc(r.Limits, func(l Limit) bool { return l.class == class })].Burst
		switch {
		case burst == limit && r.ID == preferred:
			return 4
		case burst == limit:
			return 3
		case r.ID == preferred:
			return 2
		case burst > 0:
			return 1
		}
		return 0
	}
	return slices.MaxFunc(s.budgets.plans[class], func(a, b *Rule) int { return rank(a) - rank(b) })
}

// under adds a plan's fixed entries to those of a counter's customer. It returns nil if they do not fit.
func (run *DryRun) under(plan *Rule) *DryRun {
	whole := &DryRun{Domain: run.Domain}
	next := 0
	for _, n := range plan.node.path() {
		e, digest := Entry{n.key, n.value}, ""
		switch {
		case n.identifiesCustomer():
			if next == len(run.Entries) || run.Entries[next].Key != n.key {
				return nil
			}
			digest = run.Digests[next]
			if digest == "" {
				e = run.Entries[next]
			}
			next++
		case n.hash:
			e.Value = ""
			digest = n.valueDigest()
		}
		whole.Entries = append(whole.Entries, e)
		whole.Digests = append(whole.Digests, digest)
	}
	return whole
}

// Shown returns the entries as an operator would type them, with digests for secrets and IP addresses without their
// range.
func (run *DryRun) Shown() []Entry {
	shown := slices.Clone(run.Entries)
	for i, e := range shown {
		address, network, _ := strings.Cut(e.Value, "@")
		_, isAddress := normal.ParseNetwork(address)
		_, hasRange := normal.ParseNetwork(network)
		switch {
		case run.Digests[i] != "":
			shown[i].Value = "=" + run.Digests[i]
		case isAddress && hasRange:
			shown[i].Value = address
		}
	}
	return shown
}

// MatchDryRun is like MatchConcealed, but a digest may also stand for a long value that no rule hashes.
func (s *Set) MatchDryRun(run *DryRun) ConcealedMatch {
	if !s.HasDomain(run.Domain) {
		return ConcealedMatch{}
	}
	entries, rule := s.domains[run.Domain].followDigests(run.Entries, run.Digests)
	return s.concealedMatch(run.Domain, rule, entries, run.Digests, run.Override)
}

// ResolveDryRun returns the entries of a dry run for Match and Refusal.
func (s *Set) ResolveDryRun(run *DryRun) []Entry {
	if !s.HasDomain(run.Domain) {
		return run.Entries
	}
	entries, _ := s.domains[run.Domain].followDigests(run.Entries, run.Digests)
	return entries
}

// EachOfDryRun is EachUnder for a dry run.
func (b *Blocks) EachOfDryRun(s *Set, run *DryRun, found func(quota.Block) bool) {
	search := blockSearch{entries: append(run.Shown(), run.Aliases...), hasDigests: true}
	for i, folded := range s.MatchDryRun(run).Rule.FoldedPaths(run.Entries) {
		if folded != run.Entries[i] && run.Digests[i] == "" {
			search.entries = append(search.entries, folded)
		}
	}
	for _, alias := range run.Aliases {
		if _, ok := normal.ParseAddress(alias.Value); ok {
			search.sources = append(search.sources, Source{Key: alias.Key, Address: alias.Value})
		}
	}
	b.search(s, run.Domain, search, found)
}

// AddAddresses adds an alias for each typed IP address that the dry run has as its network, so that the blocks of its
// neighbours do not deny it. A hashed address stays out, and so does one that Envoy would mask.
func (run *DryRun) AddAddresses(typed []Entry) {
	for _, e := range typed {
		source, _ := sourceOfTyped(normal.Address, e)
		isNetworkOf := func(shown Entry) bool {
			_, _, ok := addressOf([]Source{source}, shown)
			return ok
		}
		if e.Key != maskedAddressKey && slices.ContainsFunc(run.Shown(), isNetworkOf) {
			run.Aliases = append(run.Aliases, Entry{e.Key, source.Address})
		}
	}
}

// IsIncomplete reports whether entries, in any order, are only a part of what some rule needs, like org=acme for a rule
// with a plan and an org.
func (s *Set) IsIncomplete(domain string, entries []Entry) bool {
	return slices.ContainsFunc(s.Rules(), func(r *Rule) bool { return r.Domain == domain && r.extends(entries) })
}

// extends reports whether the rule has a descriptor for each entry, and at least one more.
func (r *Rule) extends(entries []Entry) bool {
	rest := r.node.path()
	for _, e := range entries {
		i := slices.IndexFunc(rest, func(n *node) bool { return n.key == e.Key && (n.open() || n.value == e.Value) })
		if i < 0 {
			return false
		}
		rest = slices.Delete(rest, i, i+1)
	}
	return len(rest) > 0
}
