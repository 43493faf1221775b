// Package bubbletest runs tests of several nodes in virtual time, inside a bubble of testing/synctest.
//
// In real time, a busy machine can delay a heartbeat until the leader steps down. In a bubble, time passes only
// while all goroutines wait. So a leader leads until the test stops it, and waiting for an election costs nothing.
//
// A goroutine that waits for a socket would stop that time. Listen and Dial therefore connect in memory inside a
// bubble, and over TCP outside. So the same helpers serve both kinds of test.
// A goroutine that waits for a mutex stops time, too: a test hangs if the holder of that mutex waits for a message.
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
		// Time stops when the test ends. So wait for what ends only with its own timeout.
		t.Cleanup(func() { time.Sleep(2 * time.Minute) })
		test(t)
	})
}

// Subtest is t.Run with Run.
func Subtest(t *testing.T, name string, test func(*testing.T)) {
	t.Helper()
	t.Run(name, func(t *testing.T) { Run(t, test) })
}

// inBubble reports whether the caller's time is virtual, which begins with the year 2000.
func inBubble() bool { return time.Now().Year() == 2000 }

// listeners has the *listener of each address. Tests that run at once must use different addresses, as with TCP.
var listeners sync.Map

// Listen is net.Listen. In a bubble, the address must have an IP address and a port.
func Listen(network, address string) (net.Listener, error) {
	if !inBubble() {
		return net.Listen(network, address)
	}
	at, err := net.ResolveTCPAddr(network, address)
	if err != nil {
		return nil, err
	}
	l := &listener{at: at, calls: make(chan net.Conn), closed: make(chan struct{})}
	if _, taken := listeners.LoadOrStore(at.String(), l); taken {
		return nil, fmt.Errorf("listen on %s: %w", address, syscall.EADDRINUSE)
	}
	return l, nil
}

// Dial connects to what Listen has opened.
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
	case l.calls <- server:
		return client, nil
	case <-l.closed:
	case <-ctx.Done():
	}
	return nil, errors.Join(refused, client.Close(), server.Close())
}

// DialTimeout is Dial in the form of net.DialTimeout.
func DialTimeout(_, address string, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return Dial(ctx, address)
}

type listener struct {
	at     net.Addr
	calls  chan net.Conn
	closed chan struct{}
}

func (l *listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.calls:
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *listener) Close() error {
	if listeners.CompareAndDelete(l.at.String(), l) { // only the first call does
		close(l.closed)
	}
	return nil
}

func (l *listener) Addr() net.Addr { return l.at }
