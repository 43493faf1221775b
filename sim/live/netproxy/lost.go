package netproxy

import (
	"fmt"
	"maps"
	"slices"
)

// HangUp closes all connections in order, as a server does with idle ones.
func (l *Link) HangUp() {
	for _, c := range l.open() {
		_ = c.client.Close() // it may have ended
	}
}

// DropPackets loses all open connections, as if the target's machine had died and another had taken its address. Their
// dialing sides get no further packet. After Cut, the kernel would still acknowledge their data and keepalive probes.
// New connections work. It needs Linux.
func (l *Link) DropPackets() error {
	for _, c := range l.open() {
		if err := c.lose(); err != nil {
			return fmt.Errorf("drop packets: %w", err)
		}
	}
	return nil
}

func (l *Link) open() []*conn {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Collect(maps.Keys(l.conns))
}
