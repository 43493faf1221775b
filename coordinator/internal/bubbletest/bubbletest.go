// Package bubbletest runs multi-node tests in virtual time, inside a testing/synctest bubble.
//
// In real time, a busy machine can delay a heartbeat until the leader steps down. In a bubble, time advances only when
// all goroutines are blocked, so leadership is stable and waiting for an election is free.
//
// A goroutine blocked on a socket would stop the clock. Listen and Dial therefore use in-memory connections inside a
// bubble and TCP outside, so that both kinds of test can share helpers. Blocking on a mutex also stops the clock: a
// test hangs if the mutex's holder is waiting for a message.
package bubbletest

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// Run runs a test in a bubble, in parallel with other tests.
func Run(t *testing.T, test func(*testing.T)) {
	t.Helper()
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		// The clock stops when the test ends, so let pending timeouts fire first.
		t.Cleanup(func() { time.Sleep(2 * time.Minute) })
		test(t)
	})
}

// Subtest runs a subtest in its own bubble.
func Subtest(t *testing.T, name string, test func(*testing.T)) {
	t.Helper()
	t.Run(name, func(t *testing.T) { Run(t, test) })
}

// inBubble reports whether the caller is in a bubble, whose clock starts in the year 2000.
func inBubble() bool { return time.Now().Year() == 2000 }

// listeners maps addresses to *listener. As with TCP, concurrent tests must use different addresses.
var listeners sync.Map

// Listen is like net.Listen. In a bubble, address must include an IP address and a port.
func Listen(network, address string) (net.Listener, error) {
	if !inBubble() {
		return net.Listen(network, address)
	}
	addr, err := net.ResolveTCPAddr(network, address)
	if err != nil {
		return nil, err
	}
	l := &listener{addr: addr, incoming: make(chan net.Conn), closed: make(chan struct{})}
	if _, taken := listeners.LoadOrStore(addr.String(), l); taken {
		return nil, fmt.Errorf("listen on %s: %w", address, syscall.EADDRINUSE)
	}
	return l, nil
}

// Dial connects to a listener created by Listen.
func Dial(ctx context.Context, address string) (net.Conn, error) {
	if !inBubble() {
		return new(net.Dialer).DialContext(ctx, "tcp", address)
	}
	refused := &net.OpError{Op: "dial", Net: "tcp", Err: syscall.ECONNREFUSED}
	found, _ := listeners.Load(address)
	l, ok := found.(*listener)
	if !ok {
		return nil, refused
	}
	client, server := pipe()
	select {
	case l.incoming <- server:
		return client, nil
	case <-l.closed:
	case <-ctx.Done():
	}
	return nil, errors.Join(refused, client.Close(), server.Close())
}

// DialTimeout is like Dial, with the signature of net.DialTimeout.
func DialTimeout(_, address string, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return Dial(ctx, address)
}

type listener struct {
	addr     net.Addr
	incoming chan net.Conn
	closed   chan struct{}
}

func (l *listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.incoming:
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *listener) Close() error {
	if listeners.CompareAndDelete(l.addr.String(), l) { // succeeds only once
		close(l.closed)
	}
	return nil
}

func (l *listener) Addr() net.Addr { return l.addr }
