package rules

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/internal/caseless"
	"github.com/quorate/quorate/coordinator/rules/normal"
)

// Blocks is an index of blocks. A block denies any descriptor that contains all its entries, in any order. Blocking a
// network denies every IP address in it. If a request has only its client's network, as with Envoy's
// masked_remote_address, the block of any address in it denies the request, unless the network selects many clients
// (see isSelector).
//
// Blocks is immutable and safe for concurrent use. A nil *Blocks is empty.
type Blocks struct{ domains map[string]*blockedDomain }

type blockedDomain struct {
	blockNode
	rule *Rule
}

// blockNode is a trie node. The path to it is a prefix of the entries of one or more blocks.
type blockNode struct {
	block  quota.Block               // the block that ends here; its key is empty if there is none
	ban    quota.Block               // the same for a ban, which must not hide an operator's block
	values map[string]*blockedValues // by the key of the next entry
}

// blockedValues holds the children of a blockNode for one entry key, indexed by value.
type blockedValues struct {
	plain, digests map[string]*blockNode
	networks       map[normal.Network]*blockNode
	sorted         []normal.Network // the keys of networks, sorted by first address
	lengths        []int            // distinct prefix lengths
	// unfolded indexes, by folded form, the values in plain that case folding changes. It is built lazily on the first
	// case-insensitive lookup.
	unfolded     map[string][]*blockNode
	unfoldedOnce sync.Once
}

// With builds a new index to replace b. It skips malformed keys.
func (b *Blocks) With(blocks iter.Seq[quota.Block]) *Blocks {
	next := &Blocks{domains: map[string]*blockedDomain{}}
	var all []*blockedValues
	var buf [maxBlockEntries]Part
	for block := range blocks {
		domain, parts, ok := decodeBlock(block.Key, buf[:0])
		if !ok {
			continue
		}
		if next.domains[domain] == nil {
			next.domains[domain] = &blockedDomain{rule: b.Rule(domain)}
		}
		n := &next.domains[domain].blockNode
		for _, p := range parts {
			if n.values[p.Key] == nil {
				all = append(all, n.addKey(p.Key))
			}
			n = n.values[p.Key].child(p, IsBan(block.Key))
		}
		n.keep(block)
	}
	if len(next.domains) == 0 {
		return nil
	}
	for _, v := range all {
		slices.SortFunc(v.sorted, func(a, b normal.Network) int { return cmp.Or(a.Addr().Compare(b.Addr()), a.Bits()-b.Bits()) })
	}
	return next
}

// keep stores a block that ends at n. Equivalent forms of an IP address share a node, and the longest block counts.
func (n *blockNode) keep(block quota.Block) {
	kept := &n.block
	if IsBan(block.Key) {
		kept = &n.ban
	}
	if kept.Key == "" || block.Outlasts(kept.Until) {
		*kept = block
	}
}

func (n *blockNode) addKey(key string) *blockedValues {
	if n.values == nil {
		n.values = map[string]*blockedValues{}
	}
	n.values[key] = &blockedValues{}
	return n.values[key]
}

// child returns the node for a part, creating it if needed. A literal value is never parsed as a network.
func (v *blockedValues) child(p Part, literal bool) *blockNode {
	if p.Digest != "" {
		return ensureNode(&v.digests, p.Digest)
	}
	network, ok := normal.ParseNetwork(p.Value)
	if !ok || literal {
		return ensureNode(&v.plain, p.Value)
	}
	if v.networks[network] == nil {
		v.sorted = append(v.sorted, network)
	}
	if !slices.Contains(v.lengths, network.Bits()) {
		v.lengths = append(v.lengths, network.Bits())
	}
	return ensureNode(&v.networks, network)
}

func ensureNode[K comparable](m *map[K]*blockNode, key K) *blockNode {
	if *m == nil {
		*m = map[K]*blockNode{}
	}
	n := (*m)[key]
	if n == nil {
		n = &blockNode{}
		(*m)[key] = n
	}
	return n
}

// Rule returns the placeholder rule used in responses to blocked requests. Its ID is "domain#block", its limit is 0,
// and it hashes all values. The pointer is stable across calls to With.
func (b *Blocks) Rule(domain string) *Rule {
	if b != nil && b.domains[domain] != nil {
		return b.domains[domain].rule
	}
	return placeholderRule(domain, "#block")
}

// placeholderRule returns a synthetic rule with a limit of 0, for denials that are not caused by a limit.
func placeholderRule(domain, suffix string) *Rule {
	zero := Limit{Unit: UnitMinute, Multiplier: 1}
	zero.Rate.Per = zero.Unit.Period()
	return &Rule{
		ID: escapeLabel(domain, "/") + suffix, Domain: domain, Limits: []Limit{zero},
		node: &node{}, encodings: slices.Repeat([]encoding{{hash: true}}, MaxDepth),
	}
}

// Each calls found for every block that matches a descriptor, including expired ones, until found returns false. A
// block may be reported more than once.
func (b *Blocks) Each(domain string, entries []Entry, found func(quota.Block) bool) {
	b.EachUnder(nil, domain, entries, found)
}

// EachUnder is like Each, but honours the `ignore_case` settings of s. It takes the request's raw entries.
func (b *Blocks) EachUnder(s *Set, domain string, entries []Entry, found func(quota.Block) bool) {
	b.EachFrom(s, domain, entries, nil, found)
}

// EachFrom is EachUnder for entries from sources, which know the address behind a client's network.
func (b *Blocks) EachFrom(s *Set, domain string, entries []Entry, sources []Source, found func(quota.Block) bool) {
	b.search(s, domain, blockSearch{entries: entries, sources: sources}, found)
}

// search completes a lookup with what the rules say, and runs it.
func (b *Blocks) search(s *Set, domain string, search blockSearch, found func(quota.Block) bool) {
	if b != nil && b.domains[domain] != nil {
		search.folded = s.Folded(domain, search.entries)
		search.caseless = s.caselessIn(domain)
		if s != nil {
			search.root = s.domains[domain]
		}
		b.domains[domain].each(&search, found)
	}
}

// blockSearch holds the inputs of one block lookup.
type blockSearch struct {
	entries, folded []Entry
	sources         []Source
	caseless        caselessKeys
	root            *node // the root of the domain's rules, or nil
	hasDigests      bool  // values can be digests, which is never so for a client's request
}

// each visits the matching blocks at and below n. Like the other each methods, it returns false to stop the search.
func (n *blockNode) each(s *blockSearch, found func(quota.Block) bool) bool {
	if n == nil {
		return true
	}
	if n.block.Key != "" && !found(n.block) {
		return false
	}
	if n.ban.Key != "" && !found(n.ban) {
		return false
	}
	for i := 0; i < len(s.entries) && n.values != nil; i++ {
		// Skip duplicate entries, which would multiply the work at every level.
		v := n.values[s.folded[i].Key]
		if v != nil && !slices.Contains(s.folded[:i], s.folded[i]) && !v.eachCaseVariant(i, s, found) {
			return false
		}
	}
	return true
}

// eachCaseVariant descends by entry i. For a case-insensitive key it also tries unfolded values, because blocks may
// predate `ignore_case`.
func (v *blockedValues) eachCaseVariant(i int, s *blockSearch, found func(quota.Block) bool) bool {
	e := s.folded[i]
	if s.caseless[e.Key] == nil {
		return v.each(e, s, found)
	}
	v.unfoldedOnce.Do(v.indexUnfolded)
	for _, n := range v.unfolded[e.Value] {
		if !n.each(s, found) {
			return false
		}
	}
	if s.entries[i] != e && !v.eachHashed(s.entries[i].Value, s, found) {
		return false
	}
	return v.each(e, s, found)
}

func (v *blockedValues) indexUnfolded() {
	v.unfolded = map[string][]*blockNode{}
	for _, value := range slices.Sorted(maps.Keys(v.plain)) {
		if folded := caseless.Value(value); folded != value {
			v.unfolded[folded] = append(v.unfolded[folded], v.plain[value])
		}
	}
}

func (v *blockedValues) eachHashed(value string, s *blockSearch, found func(quota.Block) bool) bool {
	if s.hasDigests && DigestIn(value) != "" {
		return v.digests[DigestIn(value)].each(s, found)
	}
	var digest [2 * digestBytes]byte
	return v.digests == nil || v.digests[string(appendDigest(digest[:0], value))].each(s, found)
}

func (v *blockedValues) each(e Entry, s *blockSearch, found func(quota.Block) bool) bool {
	if !v.plain[e.Value].each(s, found) || !v.eachHashed(e.Value, s, found) {
		return false
	}
	if address, _, ok := addressOf(s.sources, e); ok {
		return v.eachHashed(address.Addr().String(), s, found) && v.eachSupernet(address, s, found)
	}
	if v.digests != nil && strings.HasSuffix(e.Value, "/64") && !v.eachHashed(e.Value+partlyBlocked, s, found) {
		return false
	}
	if v.networks == nil {
		return true
	}
	network, ok := normal.ParseNetwork(e.Value)
	if !ok {
		return true
	}
	client := s.clientIn(e, normal.Unmapped(network))
	if client != network && !v.eachSupernet(network, s, found) {
		return false
	}
	return v.eachSupernet(client, s, found) && v.eachSubnet(e, client, s, found)
}

// eachSupernet descends into the blocked networks that contain network.
func (v *blockedValues) eachSupernet(network normal.Network, s *blockSearch, found func(quota.Block) bool) bool {
	for _, bits := range v.lengths {
		if bits > network.Bits() {
			continue
		}
		if supernet, _ := network.Addr().Prefix(bits); !v.networks[supernet].each(s, found) {
			return false
		}
	}
	return true
}

// eachSubnet descends into the blocked subnets of network, provided that it identifies a single client.
func (v *blockedValues) eachSubnet(e Entry, network normal.Network, s *blockSearch, found func(quota.Block) bool) bool {
	if network.IsSingleIP() || s.isSelector(e, network) {
		return true
	}
	i, _ := slices.BinarySearchFunc(v.sorted, network, func(a, b normal.Network) int { return a.Addr().Compare(b.Addr()) })
	for ; i < len(v.sorted) && network.Contains(v.sorted[i].Addr()); i++ {
		if !v.networks[v.sorted[i]].each(s, found) {
			return false
		}
	}
	return true
}

// A network in a request is either one client, like the /64 of an IPv6 address, or a selector that chooses the rule for
// many clients. Envoy Gateway sends `masked_remote_address=0.0.0.0/0, remote_address=192.0.2.4` for a limit on each
// address. The block of one address must deny the first kind, and never the second.

// The shortest prefixes that can identify a single client.
const widestIPv4Client, widestIPv6Client = 24, 48

// isSingleHost reports whether a network is an IPv4 address, or at most the /64 of an IPv6 address.
func isSingleHost(network normal.Network) bool {
	return network.IsSingleIP() || network.Bits() >= normal.IPv6Bits
}

// clientIn returns the client IP address that Envoy masked to produce network, if the descriptor contains it. Otherwise
// it returns network.
func (s *blockSearch) clientIn(e Entry, network normal.Network) normal.Network {
	if e.Key != "masked_remote_address" || network.IsSingleIP() {
		return network
	}
	for _, other := range s.folded {
		if other.Key != "remote_address" {
			continue
		}
		if client, ok := normal.ParseNetwork(other.Value); ok && isSingleHost(client) && network.Overlaps(client) {
			return client
		}
	}
	return network
}

// isSelector reports whether an entry's network covers many clients: either it is too wide for one, or a rule matches
// on it.
func (s *blockSearch) isSelector(e Entry, network normal.Network) bool {
	switch {
	case isSingleHost(network):
		return false
	case network.Bits() < widestIPv4Client, network.Addr().Is6() && network.Bits() < widestIPv6Client:
		return true
	}
	return s.root != nil && s.root.canReach(e, s.folded)
}

// canReach reports whether a descriptor that equals wanted is reachable from n by following entries in any order.
func (n *node) canReach(wanted Entry, entries []Entry) bool {
	reached := append(make([]*node, 0, MaxDepth), n)
	for i := 0; i < len(reached); i++ {
		if reached[i].exact[wanted] != nil {
			return true
		}
		for _, e := range entries {
			if c := reached[i].child(e); c != nil && !slices.Contains(reached, c) {
				reached = append(reached, c)
			}
		}
	}
	return false
}

// withUnmapped returns a copy of entries with IPv4-mapped networks converted to IPv4, which is how clients are keyed.
func withUnmapped(entries []Entry) []Entry {
	entries = slices.Clone(entries)
	for i, e := range entries {
		if network, ok := normal.ParseNetwork(e.Value); ok && normal.Unmapped(network) != network {
			entries[i].Value = normal.Unmapped(network).String()
		}
	}
	return entries
}
