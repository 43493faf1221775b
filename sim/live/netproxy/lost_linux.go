package netproxy

import (
	"context"
	"errors"
	"net"
	"time"

	"golang.org/x/sys/unix"
)

// lose ends the connection without telling the dialing side. A duplicate of the socket's descriptor keeps the kernel
// from sending a reset until the link is closed, and a socket filter drops all that arrives.
func (c *conn) lose() error {
	tcp, ok := c.client.(*net.TCPConn)
	if !ok {
		return errors.ErrUnsupported
	}
	held, err := tcp.File()
	if errors.Is(err, net.ErrClosed) {
		return nil
	}
	if err != nil {
		return err
	}
	c.link.running.Go(func() {
		<-c.link.ctx.Done()
		_ = held.Close() // nothing is written to it
	})
	_ = tcp.Close() // the pipes end, and reset the target
	socket, err := held.SyscallConn()
	if err != nil {
		return err
	}
	var failure error
	err = socket.Control(func(fd uintptr) { failure = silence(c.link.ctx, int(fd)) })
	return errors.Join(err, failure)
}

// silence makes a socket drop all packets, and send none.
func silence(ctx context.Context, fd int) error {
	if err := unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_KEEPALIVE, 0); err != nil {
		return err
	}
	if err := awaitAcknowledgement(ctx, fd); err != nil { // or it would retransmit
		return err
	}
	dropAll := unix.SockFprog{Len: 1, Filter: &unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K}}
	return unix.SetsockoptSockFprog(fd, unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &dropAll)
}

// awaitAcknowledgement waits until the other end has all that a socket has sent, or has ended the connection.
func awaitAcknowledgement(ctx context.Context, fd int) error {
	for {
		unacknowledged, err := unix.IoctlGetInt(fd, unix.SIOCOUTQ)
		if err != nil {
			return err
		}
		info, err := unix.GetsockoptTCPInfo(fd, unix.IPPROTO_TCP, unix.TCP_INFO)
		if err != nil {
			return err
		}
		if unacknowledged == 0 || info.State != unix.BPF_TCP_ESTABLISHED {
			return nil
		}
		if err := pause(ctx, 10*time.Millisecond); err != nil {
			return err
		}
	}
}
