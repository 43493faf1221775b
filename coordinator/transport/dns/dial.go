package dns

import (
	"cmp"
	"context"
	"net"
	"time"
)

// headStart is how long one address of a name is tried before the next one is tried beside it, as in RFC 8305.
const headStart = 250 * time.Millisecond

type dialFunc = func(ctx context.Context, network, address string) (net.Conn, error)

// Dialer returns a dial function that resolves the names of TCP addresses, and leaves the rest to dial.
func (c *Cache) Dialer(dial dialFunc) dialFunc {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		host, port, err := net.SplitHostPort(address)
		if network != "tcp" || err != nil || !isName(host) {
			return dial(ctx, network, address)
		}
		ips, err := c.resolve(ctx, host)
		if err != nil {
			return nil, &net.OpError{Op: "dial", Net: network, Err: err}
		}
		conn, err := dialAny(ctx, dial, ips, port)
		if err != nil {
			return nil, c.Explain(address, err)
		}
		return conn, nil
	}
}

// dialAny returns the first connection to one of the addresses, or the first error if all of them fail.
func dialAny(ctx context.Context, dial dialFunc, ips []string, port string) (net.Conn, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	connected := make(chan net.Conn)
	failed := make(chan error, len(ips))
	try := func(ip string) {
		conn, err := dial(ctx, "tcp", net.JoinHostPort(ip, port))
		if err != nil {
			failed <- err
			return
		}
		select {
		case connected <- conn:
		case <-ctx.Done():
			conn.Close()
			failed <- &net.OpError{Op: "dial", Net: "tcp", Err: ctx.Err()}
		}
	}
	var first error
	for left := len(ips); left > 0; {
		var next <-chan time.Time
		if len(ips) > 0 {
			next = time.After(min(headStart, partOfDeadline(ctx, len(ips))))
			go try(ips[0]) // ends with ctx
			ips = ips[1:]
		}
		select {
		case conn := <-connected:
			return conn, nil
		case err := <-failed:
			first = cmp.Or(first, err)
			left--
		case <-next:
		}
	}
	return nil, first
}
