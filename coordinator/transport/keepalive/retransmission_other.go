//go:build !linux

package keepalive

import "net"

// limitRetransmission does nothing, because only Linux has TCP_USER_TIMEOUT.
func limitRetransmission(*net.TCPConn) {}
