// Package keepalive detects connections that have died without notice, because the machine at the other end is gone, or
// a firewall has lost their state. By default, the system needs 15 minutes for that, or two hours if they are idle.
//
// Every connection that is kept open must work again within 30 seconds. The test of this package lists them.
package keepalive

import (
	"context"
	"net"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/keepalive"
)

// Timeout is how long a connection may go unanswered. It can take twice that to detect a loss, if a request is sent
// just before the probes of the idle connection would have given up.
const Timeout = 10 * time.Second

// Enable turns on TCP keepalive, which the other end's kernel answers, so that no server counts it as a request. On
// Linux, it also limits how long sent data may go unacknowledged. It does nothing to other connections than TCP.
func Enable(conn net.Conn) {
	tcp, ok := conn.(*net.TCPConn)
	if !ok {
		return
	}
	probes := net.KeepAliveConfig{Enable: true, Idle: Timeout / 2, Interval: Timeout / 10, Count: 5}
	_ = tcp.SetKeepAliveConfig(probes) // on error, the system's defaults remain
	limitRetransmission(tcp)
}

// Dial is [net.Dialer.DialContext], followed by Enable.
func Dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	Enable(conn)
	return conn, nil
}

// ToCoordinator makes a gRPC client ping a coordinator. Coordinators of all releases accept a ping every 10 seconds,
// but other servers close such a connection.
func ToCoordinator() grpc.DialOption {
	return grpc.WithKeepaliveParams(keepalive.ClientParameters{
		Time: 15 * time.Second, Timeout: 5 * time.Second, PermitWithoutStream: true,
	})
}

// ToOtherServer is for a gRPC server that is not ours, which by default accepts a ping only every 5 minutes. On Linux,
// gRPC also applies the pings' timeout to all data that it sends.
func ToOtherServer() grpc.DialOption {
	return grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 6 * time.Minute, Timeout: Timeout})
}
