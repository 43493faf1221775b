package keepalive

import (
	"net"

	"golang.org/x/sys/unix"
)

// limitRetransmission sets TCP_USER_TIMEOUT, because the kernel sends no keepalive probes while data is unacknowledged.
// On error, the system's default remains.
func limitRetransmission(conn *net.TCPConn) {
	socket, err := conn.SyscallConn()
	if err != nil {
		return
	}
	_ = socket.Control(func(fd uintptr) {
		_ = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, int(Timeout.Milliseconds()))
	})
}
