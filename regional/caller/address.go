package caller

import (
	"errors"
	"fmt"
	"net/netip"
	"strings"

	"github.com/quorate/quorate/coordinator/rules/normal"
)

// AddressConfig says how to find the address of a client, and how much of it counts.
type AddressConfig struct {
	// Trusted are the proxies in front of the application, as networks (10.0.0.0/8) or single
	// addresses. Only they may say which client a call is from. Without any, the client is the peer
	// of the connection.
	Trusted []string
	// TrustSocket makes every peer on a Unix socket a trusted proxy.
	TrustSocket bool
	// Header is the header field in which the proxies send the client's address. It is a list: each
	// proxy appends the address of its own peer. Default X-Forwarded-For.
	Header string
	// IPv4Bits and IPv6Bits are how many bits of an address count. Defaults are 32, and 64, because a
	// client with IPv6 can use all addresses of its network.
	IPv4Bits, IPv6Bits int
}

// Addresses finds the addresses of clients. It is safe for concurrent use.
type Addresses struct {
	trusted []netip.Prefix
	socket  bool
	header  string
	v4, v6  int
}

// Errors of Addresses.
var (
	// ErrNoAddress: the address of the client is unknown, because the peer has none.
	ErrNoAddress = errors.New("the caller has no address")
	// ErrForwarded: a trusted proxy has sent an invalid address.
	ErrForwarded = errors.New("a trusted proxy did not forward the caller's address")
)

// maxHops bounds how many proxies are followed.
const maxHops = 32

// NewAddresses returns Addresses for cfg. The error is ErrConfig and has all problems.
func NewAddresses(cfg AddressConfig) (*Addresses, error) {
	a := &Addresses{socket: cfg.TrustSocket, header: cfg.Header, v4: cfg.IPv4Bits, v6: cfg.IPv6Bits}
	var problems []error
	for _, text := range cfg.Trusted {
		p, err := prefix(text)
		if err != nil {
			problems = append(problems, fmt.Errorf("%w: trusted proxy %q: %w", ErrConfig, text, err))
			continue
		}
		a.trusted = append(a.trusted, p)
	}
	if a.header == "" {
		a.header = "X-Forwarded-For"
	}
	for _, b := range []struct {
		name         string
		bits         *int
		usual, whole int
	}{{"IPv4", &a.v4, 32, 32}, {"IPv6", &a.v6, normal.IPv6Bits, 128}} {
		if *b.bits == 0 {
			*b.bits = b.usual
		}
		if *b.bits < 0 || *b.bits > b.whole {
			problems = append(problems, fmt.Errorf("%w: %d bits of an %s address, want 1 to %d", ErrConfig, *b.bits, b.name, b.whole))
		}
	}
	if err := errors.Join(problems...); err != nil {
		return nil, err
	}
	return a, nil
}

// prefix parses a network or a single address.
func prefix(text string) (netip.Prefix, error) {
	if !strings.Contains(text, "/") {
		addr, err := netip.ParseAddr(text)
		if err != nil || addr.Zone() != "" {
			return netip.Prefix{}, errors.New("want an address like 10.0.0.1 or a network like 10.0.0.0/8")
		}
		addr = addr.Unmap()
		return netip.PrefixFrom(addr, addr.BitLen()), nil
	}
	p, err := netip.ParsePrefix(text)
	switch {
	case err != nil:
		return p, errors.New("want an address like 10.0.0.1 or a network like 10.0.0.0/8")
	case p.Addr().Is4In6():
		return p, errors.New("write it as an IPv4 network")
	case p != p.Masked():
		return p, fmt.Errorf("host bits are set; the network is %s", p.Masked())
	}
	return p, nil
}

// Header returns the name of the header field that the proxies send.
func (a *Addresses) Header() string { return a.header }

// Client returns the address of a client. peer is the address of the connection, with or without a
// port. forwarded has the values of the header, in their order.
//
// If peer is no trusted proxy, it is the client. Otherwise the client is the last address in
// forwarded that is no trusted proxy: the client itself may have written everything before it. If
// all are trusted, it is the first one. The result has no zone. An IPv4 address that is mapped into
// IPv6 becomes IPv4.
func (a *Addresses) Client(peer string, forwarded []string) (netip.Addr, error) {
	at, ok := address(peer)
	switch {
	case ok && !a.trusts(at):
		return at, nil
	case !ok && !(a.socket && isSocket(peer)):
		return netip.Addr{}, ErrNoAddress
	}
	return a.behind(at, forwarded)
}

// Behind is Client if the peer is a trusted proxy, whatever its address. Without an address in
// forwarded, the error is ErrNoAddress.
func (a *Addresses) Behind(forwarded []string) (netip.Addr, error) {
	return a.behind(netip.Addr{}, forwarded)
}

// behind returns the client of a trusted proxy at the address at.
func (a *Addresses) behind(at netip.Addr, forwarded []string) (netip.Addr, error) {
	hops, ok := 0, false
	for i := len(forwarded) - 1; i >= 0; i-- {
		for rest, more := forwarded[i], true; more; {
			comma := strings.LastIndexByte(rest, ',')
			element := strings.Trim(rest[comma+1:], " \t")
			if more = comma >= 0; more {
				rest = rest[:comma]
			}
			if element == "" {
				continue // HTTP allows empty elements in lists
			}
			if at, ok = address(element); !ok {
				return netip.Addr{}, ErrForwarded
			}
			if !a.trusts(at) {
				return at, nil
			}
			if hops++; hops == maxHops {
				return netip.Addr{}, fmt.Errorf("%w: %d proxies in a row", ErrForwarded, hops)
			}
		}
	}
	if !at.IsValid() {
		return at, ErrNoAddress
	}
	return at, nil
}

// Value returns the part of an address that counts: all of it, or its network. A client behind NAT64 counts by its IPv4
// address.
func (a *Addresses) Value(addr netip.Addr) string { return normal.OfAddress(addr, a.v4, a.v6) }

// Whole returns the address itself if Value is its network, and otherwise "". Rules and blocks match by it.
func (a *Addresses) Whole(addr netip.Addr) string {
	if addr.Is4() && a.v4 == addr.BitLen() {
		return ""
	}
	whole := normal.OfAddress(addr, 32, 128)
	if whole == a.Value(addr) {
		return ""
	}
	return whole
}

// AddressKey returns the key for the address that client finds in a call. It is missing after ErrNoAddress. It is for
// quorate's own use.
func AddressKey[T any](name string, from *Addresses, missing Missing, client func(T) (netip.Addr, error)) Key[T] {
	value := func(call T) (string, error) {
		addr, err := client(call)
		switch {
		case errors.Is(err, ErrNoAddress):
			return "", nil
		case err != nil:
			return "", err
		}
		return from.Value(addr), nil
	}
	address := func(call T) string {
		addr, _ := client(call) // value has had the same result
		return from.Whole(addr)
	}
	return Key[T]{Name: name, Missing: missing, Form: normal.Address, Value: value, Address: address}
}

func (a *Addresses) trusts(addr netip.Addr) bool {
	for _, p := range a.trusted {
		if p.Contains(addr) {
			return true
		}
	}
	return false
}

// address parses the address of a peer, with or without a port.
func address(text string) (netip.Addr, bool) {
	addr, ok := normal.ParseAddress(text)
	return addr, ok && !addr.IsUnspecified()
}

// isSocket reports whether peer is the other end of a Unix socket, which usually has no name.
func isSocket(peer string) bool { return peer == "" || peer[0] == '@' || peer[0] == '/' }
