package raftnode

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/internal/bubbletest"
)

func TestRecoverPassesOnlyHungNodesThatAreNamed(t *testing.T) {
	hangs := func(c net.Conn) { _, _ = io.Copy(io.Discard, c) }
	hangsUp := func(c net.Conn) { _, _ = c.Read(make([]byte, maxHello)) }
	wantsTLS := func(c net.Conn) { _ = tls.Server(c, &tls.Config{MinVersion: tls.VersionTLS13}).Handshake() }
	for _, tt := range []struct {
		reason string
		others func(net.Conn) // in the place of n2 and n3; nil if they run
		lost   string
		want   string // in the refusal
	}{
		{"both hang and are named", hangs, "n2 n3", ""},
		{"proxies without a backend", hangsUp, "n2 n3", ""},
		{"none is named", hangs, "", "add --lost n2,n3"},
		{"one is not named", hangs, "n2", "n3 accepts connections"},
		{"a typo", hangs, "n2 m3", `"m3", but the other members are [n2 n3]`},
		{"the survivor is named", hangs, "n1 n2 n3", `--lost names "n1"`},
		{"a majority answers", nil, "n2 n3", "Start this node as usual"},
		{"they run with TLS", wantsTLS, "n2 n3", "may be running, but cannot be queried"},
	} {
		t.Run(tt.reason, func(t *testing.T) {
			bubbletest.Run(t, func(t *testing.T) {
				c := newCluster(t, 3)
				c.propose("a")
				c.agree("[a]")
				survivor := c.members[0]
				c.stop(survivor)
				for _, m := range c.members[1:] {
					if tt.others != nil {
						c.stop(m)
						serveAt(t, m.cfg.Bind, tt.others)
					}
				}
				survivor.cfg.FSM = &list{}
				_, err := RecoverWithout(t.Context(), survivor.cfg, strings.Fields(tt.lost), false)
				if tt.want != "" {
					if !errors.Is(err, ErrRecover) || !strings.Contains(err.Error(), tt.want) {
						t.Errorf("have %v, want %q", err, tt.want)
					}
					return
				}
				if err != nil {
					t.Fatal(err)
				}
				c.start(survivor)
				c.propose("b")
			})
		})
	}
}

// serveAt handles the connections to an address until the test ends.
func serveAt(t *testing.T, address string, handle func(net.Conn)) {
	t.Helper()
	l, err := bubbletest.Listen("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go func() {
				defer c.Close()
				handle(c)
			}()
		}
	}()
}
