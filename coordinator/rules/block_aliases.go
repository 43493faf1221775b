package rules

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/internal/caseless"
	"github.com/quorate/quorate/coordinator/rules/normal"
)

// Blocks match a request as it was sent, but the rules may count it under another spelling: /Login?a as /login, and an
// IPv6 address as its network. Offences add up under that spelling, and so the ban has it too.

// HasAliases reports whether a request's entries may be counted under another spelling. It allocates nothing.
func (s *Set) HasAliases(entries []Entry) bool {
	return s != nil && (s.mayRecaseOrFold(entries) || slices.ContainsFunc(entries, isIPv6Client))
}

func (s *Set) mayRecaseOrFold(entries []Entry) bool {
	return s.mayRecase(entries) || s.mayDifferInSlash(entries) || slices.ContainsFunc(entries, hasPathWithCapitals)
}

// Offender returns the entries for BanKey, given a request's arranged entries.
func (s *Set) Offender(domain string, entries []Entry, sources []Source, ipv6Bits int) []Entry {
	entries = s.WithNamedAddresses(domain, entries, sources)
	_, folded := s.recased(domain, entries, sources)
	return s.clientEntries(domain, folded, sources, ipv6Bits)
}

// HasAddress reports whether a source has made a network of its client's address.
func HasAddress(sources []Source) bool {
	return slices.ContainsFunc(sources, func(s Source) bool { return s.Address != "" })
}

// WithNamedAddresses returns arranged entries with a client's own address in place of its network, if its rule names
// that address. The client then neither causes nor shares a ban of its neighbours.
func (s *Set) WithNamedAddresses(domain string, entries []Entry, sources []Source) []Entry {
	if !HasAddress(sources) || !s.HasDomain(domain) {
		return entries
	}
	named := slices.Clone(entries)
	n := s.domains[domain]
	for i, resolved := range s.Resolve(domain, entries, sources) {
		if c := n.narrowerChild(entries[i], sources); c != nil && !c.groupsAddresses() {
			address, _, _ := addressOf(sources, entries[i])
			named[i].Value = address.Addr().String()
		}
		n = n.child(resolved)
		if n == nil {
			break
		}
	}
	return named
}

// groupsAddresses reports whether the descriptor is a `range` of several addresses.
func (n *node) groupsAddresses() bool {
	network, _ := n.network()
	return n.ranged && !network.IsSingleIP()
}

// recased returns arranged entries with their paths in the spelling of the rule, and in that in which its rate limits
// count them. All else stays unresolved.
func (s *Set) recased(domain string, entries []Entry, sources []Source) (recased, folded []Entry) {
	if s == nil || !s.mayRecaseOrFold(entries) {
		return entries, entries
	}
	resolved := s.Resolve(domain, entries, sources)
	counted := s.Match(domain, resolved).FoldedPaths(resolved)
	return spelledLike(entries, sources, resolved), spelledLike(entries, sources, counted)
}

// spelledLike returns a copy of entries with the paths of model. A path from a source takes only their case, because
// its source has made it the same for all requests.
func spelledLike(entries []Entry, sources []Source, model []Entry) []Entry {
	respelled := withPathsOf(entries, model)
	for i, e := range respelled {
		sent := entries[i].Value
		if e.Value == sent || formOf(sources, e.Key, normal.Path) == 0 {
			continue
		}
		respelled[i].Value = sent
		counted := e.Value[:min(len(e.Value), len(sent))] // the rule may add a trailing slash
		if caseless.Path(counted) == caseless.Path(sent) {
			respelled[i].Value = counted
		}
	}
	return respelled
}

// EachOfAliases is EachFrom for the other spellings of a request's arranged entries. The network of an address finds
// only bans, because an operator's block of one address must not deny its neighbours.
func (b *Blocks) EachOfAliases(
	s *Set, domain string, entries []Entry, sources []Source, ipv6Bits int, found func(quota.Block) bool,
) {
	more := true
	recased, folded := s.recased(domain, entries, sources)
	for i, spelling := range slices.CompactFunc([][]Entry{entries, recased, folded}, slices.Equal) {
		if more && i > 0 {
			b.EachFrom(s, domain, spelling, sources, func(block quota.Block) bool {
				more = found(block)
				return more
			})
		}
		if client := s.clientEntries(domain, spelling, sources, ipv6Bits); more && !slices.Equal(client, spelling) {
			b.EachUnder(s, domain, client, func(block quota.Block) bool {
				more = !IsBan(block.Key) || found(block)
				return more
			})
		}
	}
}
