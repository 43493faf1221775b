package bansearch

import (
	"net/netip"
	"slices"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/normal"
)

// The shortest prefixes that are assumed to identify a single client. A client can send 0.0.0.0/0 as its name, and a
// ban on that value must not match every search.
const widestIPv4Client, widestIPv6Client = 16, 32

// column indexes the values that a table's bans have for one key. All row lists except byAddress are ascending.
type column struct {
	key string
	// byDigest indexes every row. Plaintext values are hashed too, so either side of a comparison may be a digest.
	byDigest map[string][]int
	hidden   []int
	// networks holds one prefix per row. It is invalid unless the value is an IP address or a network.
	networks  []netip.Prefix
	byNetwork map[netip.Prefix][]int
	// byAddress lists all rows, sorted by network address. It is built lazily.
	byAddress []int
}

func newColumn(key string) *column {
	return &column{key: key, byDigest: map[string][]int{}, byNetwork: map[netip.Prefix][]int{}}
}

func (c *column) add(value string) {
	row := len(c.networks)
	digest := digestOf(value)
	c.byDigest[digest] = append(c.byDigest[digest], row)
	if rules.DigestIn(value) != "" {
		c.hidden = append(c.hidden, row)
	}
	network := networkOf(value)
	c.networks = append(c.networks, network)
	if network.IsValid() {
		c.byNetwork[network] = append(c.byNetwork[network], row)
	}
	c.byAddress = nil
}

// filter holds the rows of a column that may match one search entry.
type filter struct {
	column  *column
	network netip.Prefix // invalid unless the entry is an IP address or a network
	same    [][]int      // a list of rows for each spelling of the client
	inside  []int
}

// filterFor builds the filter for an entry, given both as typed and as folded by `ignore_case`.
func (c *column) filterFor(typed, folded rules.Entry) filter {
	f := filter{column: c, network: networkOf(typed.Value)}
	spellings := spellingsOf(typed)
	if folded != typed {
		spellings = append(spellings, spellingsOf(folded)...)
	}
	for _, client := range enclosingPrefixes(f.network) {
		f.same = append(f.same, c.byNetwork[client])
		if len(c.hidden) > 0 {
			spellings = append(spellings, client.String())
		}
	}
	if f.network.IsSingleIP() && f.network.Addr().Is4() {
		spellings = append(spellings, "::ffff:"+f.network.Addr().String())
	}
	for _, value := range spellings {
		f.same = append(f.same, c.byDigest[digestOf(value)])
	}
	if IsNetwork(typed.Value) {
		f.inside = c.rowsStartingIn(f.network)
	}
	return f
}

// rowsStartingIn returns the rows whose first address is in a network.
func (c *column) rowsStartingIn(network netip.Prefix) []int {
	compare := func(row int, addr netip.Addr) int { return c.networks[row].Addr().Compare(addr) }
	if c.byAddress == nil {
		for row := range c.networks {
			c.byAddress = append(c.byAddress, row)
		}
		slices.SortFunc(c.byAddress, func(a, b int) int { return compare(a, c.networks[b].Addr()) })
	}
	start, _ := slices.BinarySearchFunc(c.byAddress, network.Addr(), compare)
	end := start
	for end < len(c.byAddress) && network.Contains(c.networks[c.byAddress[end]].Addr()) {
		end++
	}
	return c.byAddress[start:end]
}

// size returns a cheap upper bound on len(f.rows()).
func (f filter) size() int {
	n := len(f.inside)
	for _, rows := range f.same {
		n += len(rows)
	}
	return n
}

func (f filter) rows() []int {
	all := append(slices.Concat(f.same...), f.inside...)
	slices.Sort(all)
	return slices.Compact(all)
}

// matchKind ranks how well a ban's value matches a search value. Lower is better.
type matchKind uint8

const (
	sameClient matchKind = iota
	insideNetwork
	otherClient
)

func (f filter) compare(row int) matchKind {
	for _, rows := range f.same {
		if _, found := slices.BinarySearch(rows, row); found {
			return sameClient
		}
	}
	banned := f.column.networks[row]
	if f.network.Contains(banned.Addr()) && banned.Bits() >= f.network.Bits() {
		return insideNetwork
	}
	return otherClient
}

// IsNetwork reports whether a value names more than one address.
func IsNetwork(value string) bool {
	network := networkOf(value)
	return network.IsValid() && !network.IsSingleIP()
}

// networkOf parses an IP address or a network, and unmaps IPv4-mapped ones. Other values yield an invalid prefix.
func networkOf(value string) netip.Prefix {
	const mappingBits = 96
	network, ok := normal.ParseNetwork(value)
	switch {
	case !ok:
		return netip.Prefix{}
	case network.Addr().Is4In6():
		return netip.PrefixFrom(network.Addr().Unmap(), network.Bits()-mappingBits)
	}
	return network
}

// enclosingPrefixes returns every prefix under which an agent or a gateway might count network. All must be tried,
// because the coordinators know neither `ipv6_prefix_length` nor Envoy's masks.
func enclosingPrefixes(network netip.Prefix) (all []netip.Prefix) {
	widest := widestIPv6Client
	if network.Addr().Is4() {
		widest = widestIPv4Client
	}
	for bits := widest; bits <= network.Bits(); bits++ {
		all = append(all, netip.PrefixFrom(network.Addr(), bits).Masked())
	}
	return all
}

// spellingsOf returns the values under which a ban on e alone may be stored, such as a normalized path.
func spellingsOf(e rules.Entry) (values []string) {
	keys, _ := rules.UnblockKeys("any", []rules.Entry{e}) // an empty value has none
	for _, k := range keys {
		if _, entries, err := rules.BlockedBy(k); err == nil && rules.IsBan(k) {
			values = append(values, entries[0].Value)
		}
	}
	return values
}

func digestOf(value string) string {
	if digest := rules.DigestIn(value); digest != "" {
		return digest
	}
	return rules.Digest(value)
}
