//go:build upgrade

package upgrade

import (
	"bytes"
	"errors"
	"io"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// slowScans is a proxy of a Redis that fails each search for the records of buckets, until the test ends that. It
// stands for a region whose Redis has so many keys that the search takes long.
type slowScans struct {
	listener net.Listener
	failed   atomic.Bool
	hasEnded atomic.Bool
}

func newSlowScans(t *testing.T, server *redistest.Server) *slowScans {
	t.Helper()
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { must(t, listener.Close()) })
	s := &slowScans{listener: listener}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go s.forward(t, client, server.Addr())
		}
	}()
	return s
}

func (s *slowScans) url() string { return "redis://" + s.listener.Addr().String() }

// forward returns when either side closes its connection, or the client searches.
func (s *slowScans) forward(t *testing.T, client net.Conn, address string) {
	defer client.Close()
	server, err := new(net.Dialer).DialContext(t.Context(), "tcp", address)
	if err != nil {
		return
	}
	defer server.Close()
	go func() { _, _ = io.Copy(client, server) }()
	_, _ = io.Copy(server, io.TeeReader(client, s))
}

// Write looks at the commands of a client, and fails at a search.
func (s *slowScans) Write(commands []byte) (int, error) {
	if s.hasEnded.Load() || !bytes.Contains(commands, []byte("*b:*\r\n")) {
		return len(commands), nil
	}
	s.failed.Store(true)
	return 0, io.ErrClosedPipe
}

// endAfterRetries fails the searches for longer than an edit of the rules takes to reach a region.
func (s *slowScans) endAfterRetries(t *testing.T) {
	harness.Await(t, "the region searches for its usage", func() error {
		if !s.failed.Load() {
			return errors.New("not yet")
		}
		return nil
	})
	time.Sleep(5 * time.Second)
	s.hasEnded.Store(true)
}
