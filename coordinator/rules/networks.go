package rules

import (
	"cmp"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/normal"
)

// inRange is between the address of a client and the `range` that has it: 10.9.1.1@10.9.0.0/16. A descriptor with a range
// is the pattern *@10.9.0.0/16, so each client has a bucket, unless share_threshold says otherwise.
const inRange = "@"

// addressRange reads `range` into the value of a descriptor, and reports whether it is sound.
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
		n.value, n.ranged = "*"+inRange+network.String(), true
		n.parent.hasRanges, b.set.ranges = true, true
		return true
	}
	return false
}

// network returns the addresses that a descriptor names, by its value or its range.
func (n *node) network() (normal.Network, bool) {
	if n.ranged {
		return normal.ParseNetwork(n.value[len("*"+inRange):])
	}
	return normal.ParseNetwork(n.value)
}

// networks are the children of a node that have one key, and name addresses.
type networks struct {
	all     map[normal.Network]*node // the first one of each network
	sorted  []normal.Network         // by their first address, then the largest first
	lengths []int                    // of their prefixes, ascending
}

func (t *networks) add(network normal.Network, c *node) {
	if t.all == nil {
		t.all = map[normal.Network]*node{}
	}
	if t.all[network] != nil {
		return
	}
	t.all[network], t.sorted = c, append(t.sorted, network)
	if i, ok := slices.BinarySearch(t.lengths, network.Bits()); !ok {
		t.lengths = slices.Insert(t.lengths, i, network.Bits())
	}
}

func (t *networks) sort() { slices.SortFunc(t.sorted, compareNetworks) }

func compareNetworks(a, b normal.Network) int {
	return cmp.Or(a.Addr().Compare(b.Addr()), cmp.Compare(a.Bits(), b.Bits()))
}

// within returns the child with the lowest network that is the client's or a part of it, or nil.
func (t *networks) within(client normal.Network) *node {
	if i, _ := slices.BinarySearchFunc(t.sorted, client, compareNetworks); i < len(t.sorted) && client.Contains(t.sorted[i].Addr()) {
		return t.all[t.sorted[i]]
	}
	return nil
}

// around returns the child with the smallest network that has all of the client's, or nil.
func (t *networks) around(client normal.Network) *node {
	for _, bits := range slices.Backward(t.lengths) {
		if network, err := client.Addr().Prefix(bits); err == nil && bits <= client.Bits() && t.all[network] != nil {
			return t.all[network]
		}
	}
	return nil
}

// respelled is node.respelled for an address. To a source an IPv6 network is one client, so a rule for one of its
// addresses is for all of them. A larger network comes after the patterns.
func (t *networks) respelled(n *node, e Entry, sourced bool) Entry {
	if t == nil {
		return e
	}
	client, ok := normal.ParseNetwork(e.Value)
	if !ok {
		return e
	}
	var c *node
	if sourced {
		c = t.within(client)
	}
	if written := n.child(e); c == nil && (written == nil || written.pieces == nil) {
		c = t.around(client)
	}
	switch {
	case c == nil:
		return e
	case c.ranged:
		return Entry{e.Key, e.Value + c.value[len("*"):]}
	}
	return Entry{e.Key, c.value}
}

// doubtNeighbours doubts two IPv6 addresses below n that are one client to a source, if their limits differ.
func (b *builder) doubtNeighbours(n *node) {
	var first map[Entry]*node
	for _, c := range n.children {
		if strings.Count(c.value, ":") < 2 || c.rule == nil || c.hash {
			continue
		}
		addr, ok := normal.ParseAddress(c.value)
		if !ok {
			continue
		}
		if first == nil {
			first = map[Entry]*node{}
		}
		client := Entry{c.key, normal.OfAddress(addr, 32, normal.IPv6Bits)}
		if other := first[client]; other == nil {
			first[client] = c
		} else if other.rule.facts().summary() != c.rule.facts().summary() {
			b.doubt(c, "%s and %s are one client to `client:ip`, %s, and only the rule of the lower address "+
				"applies to it. To tell them apart, configure the agents with `ipv6_prefix_length: 128`",
				quoted(other.value), quoted(c.value), client.Value)
		}
	}
}
