package harness

import (
	"net"
	"os"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quorate/quorate/regional/redisbucket/redistest"
	"github.com/quorate/quorate/sim/live/netproxy"
)

// Address returns a loopback address that is reserved until the test ends, also while its server restarts.
func Address(t testing.TB) string {
	t.Helper()
	port, err := redistest.HoldPort()
	Must(t, err)
	t.Cleanup(port.Release)
	return port.Addr()
}

// portsTried keeps parallel tests from getting the same port.
var portsTried atomic.Int64

// FreePort returns a port that is free on all interfaces, for a server that cannot listen on an Address.
func FreePort(t testing.TB) string {
	t.Helper()
	// From port 32,768 on, the system gives ports to connections, and could take this one before the server has it.
	const first, count = 5000, 1000
	for range count {
		port := strconv.Itoa(first + (os.Getpid()+int(portsTried.Add(1)))%count)
		if l, err := net.Listen("tcp", ":"+port); err == nil {
			_ = l.Close()
			return port
		}
	}
	t.Fatalf("none of %d ports from %d on is free", count, first)
	return ""
}

// Link returns a proxy that puts an address a round trip away. The test can cut and heal it.
func Link(t testing.TB, target string, roundTrip time.Duration) *netproxy.Link {
	t.Helper()
	oneWay := netproxy.Delay{Min: roundTrip / 2, Max: roundTrip / 2}
	link, err := netproxy.Listen(netproxy.Config{Target: target, Delay: oneWay})
	Must(t, err)
	t.Cleanup(link.Close)
	return link
}
