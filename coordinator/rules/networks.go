package rules

import (
	"cmp"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/normal"
)

// rangeSeparator separates a client's IP address from the `range` that contains it: 10.9.1.1@10.9.0.0/16. A range
// descriptor
// is stored as the pattern *@10.9.0.0/16, so each client gets its own bucket unless share_threshold is set.
const rangeSeparator = "@"

// addressRange parses `range` into the descriptor's value, and reports whether it is valid.
func (b *builder) addressRange(n *node, f, value field) bool {
	text, ok := b.since(quota.CustomerVersion, f).Text()
	if !ok {
		return false
	}
	network, ok := normal.ParseNetwork(text)
	address, _, _ := strings.Cut(text, "/")
	first, _ := normal.ParseNetwork(address)
	switch {
	case value.Exists():
		f.KeyProblem("`range` and `value` are mutually exclusive; remove one of them")
	case !ok:
		f.Want("a network like 10.9.0.0/16 or 2001:db8::/32")
	case first.Addr().Is4() != network.Addr().Is4():
		f.Problem("`range` is %s, whose clients are identified by their IPv4 addresses; write it as an IPv4 network",
			quoted(text))
	case first.Addr() != network.Addr():
		f.Problem("`range` is %s, which has host bits set; the network is %s", quoted(text), network)
	default:
		n.value = "*" + rangeSeparator + network.String()
		n.ranged = true
		n.parent.hasRanges = true
		b.set.ranges = true
		return true
	}
	return false
}

// network parses the descriptor's value or range as a network.
func (n *node) network() (normal.Network, bool) {
	if n.ranged {
		return normal.ParseNetwork(n.value[len("*"+rangeSeparator):])
	}
	return normal.ParseNetwork(n.value)
}

// networkIndex indexes a node's children for one key by IP network.
type networkIndex struct {
	all     map[normal.Network]*node // the first child for each network
	sorted  []normal.Network         // by first address, then widest first
	lengths []int                    // prefix lengths, ascending
}

func (t *networkIndex) add(network normal.Network, c *node) {
	if t.all == nil {
		t.all = map[normal.Network]*node{}
	}
	if t.all[network] != nil {
		return
	}
	t.all[network] = c
	t.sorted = append(t.sorted, network)
	if i, ok := slices.BinarySearch(t.lengths, network.Bits()); !ok {
		t.lengths = slices.Insert(t.lengths, i, network.Bits())
	}
}

func (t *networkIndex) sort() { slices.SortFunc(t.sorted, compareNetworks) }

func compareNetworks(a, b normal.Network) int {
	return cmp.Or(a.Addr().Compare(b.Addr()), cmp.Compare(a.Bits(), b.Bits()))
}

// firstSubnet returns the child with the lowest network contained in client, or nil.
func (t *networkIndex) firstSubnet(client normal.Network) *node {
	if i, _ := slices.BinarySearchFunc(t.sorted, client, compareNetworks); i < len(t.sorted) && client.Contains(t.sorted[i].Addr()) {
		return t.all[t.sorted[i]]
	}
	return nil
}

// longestPrefixMatch returns the child with the most specific network that contains client, or nil.
func (t *networkIndex) longestPrefixMatch(client normal.Network) *node {
	for _, bits := range slices.Backward(t.lengths) {
		if network, err := client.Addr().Prefix(bits); err == nil && bits <= client.Bits() && t.all[network] != nil {
			return t.all[network]
		}
	}
	return nil
}

// respelled implements node.respelled for IP addresses. Patterns take precedence over enclosing networks.
func (t *networkIndex) respelled(n *node, e Entry, fromSource bool) Entry {
	if t == nil {
		return e
	}
	client, ok := normal.ParseNetwork(e.Value)
	if !ok {
		return e
	}
	var c *node
	if fromSource {
		c = t.all[client]
	}
	if direct := n.child(e); c == nil && (direct == nil || direct.pieces == nil) {
		c = t.longestPrefixMatch(client)
	}
	if c == nil {
		return e
	}
	return c.spellingOf(e)
}

// spellingOf returns the entry under which a descriptor for a network counts a client in that network.
func (n *node) spellingOf(e Entry) Entry {
	if n.ranged {
		return Entry{e.Key, e.Value + n.value[len("*"):]}
	}
	return Entry{e.Key, n.value}
}

// narrowerChild returns the child for a client's own address, or for a range around it, if that is only a part of the
// network that a source has made of the address. Otherwise it returns nil.
func (n *node) narrowerChild(e Entry, sources []Source) *node {
	address, client, ok := addressOf(sources, e)
	if !ok || n.spellings().networks[e.Key] == nil {
		return nil
	}
	c := n.spellings().networks[e.Key].longestPrefixMatch(address)
	if c == nil {
		return nil
	}
	if network, _ := c.network(); network.Bits() <= client.Bits() {
		return nil
	}
	return c
}

// maskedAddressKey is the key under which Envoy sends a client's network, always with its prefix length.
const maskedAddressKey = "masked_remote_address"

// withPrefixLength returns an entry as Envoy sends it: a plain IPv4 address under maskedAddressKey becomes its /32.
func withPrefixLength(e Entry) Entry {
	if e.Key != maskedAddressKey {
		return e
	}
	if addr, ok := normal.ParseAddress(e.Value); ok && addr.Is4() {
		e.Value = addr.String() + "/32"
	}
	return e
}

// WithoutRanges returns a copy of entries as a request has them. It undoes the form in which commands show a client
// under a `range`, so 10.9.1.1@10.9.0.0/16 becomes 10.9.1.1.
func WithoutRanges(entries []Entry) []Entry {
	plain := slices.Clone(entries)
	for i, e := range entries {
		client, network, found := strings.Cut(e.Value, rangeSeparator)
		if !found {
			continue
		}
		_, isClient := normal.ParseNetwork(client)
		if _, isRange := normal.ParseNetwork(network); isClient && isRange {
			plain[i].Value = client
		}
	}
	return plain
}
