package envoyrls

import (
	"context"
	"net"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/tap"

	"github.com/quorate/quorate/regional/internal/shed"
)

// What an overloaded agent spends on refusals is missing for decisions, and most of the cost of a request is gRPC's.
// So a request is shed at the first of three places that can do it:
//
//	TLS ──► screen ──► gRPC reads the headers ──► tap ──► a goroutine reads the message ──► Config.Decide
//
//   - The screen finds the message in the read buffer, and so tells a check from a reported cost. If the headers only
//     repeat earlier ones, as a gateway's do, it answers by itself, for next to nothing.
//   - Headers with something new, like a trace id, must reach gRPC's decoder. Then the tap refuses the request, for a
//     third of the cost of a decision. If that happens often, the screen turns header compression off: see headerTable.
//   - A request whose message has not come with its headers goes on to Config.Decide.

// shedStatus is not UNAVAILABLE, which clients and gateways retry.
var shedStatus = status.New(codes.ResourceExhausted, shed.ErrOverloaded.Error())

// sheddingOptions returns the options of a server that sheds load.
func sheddingOptions(q admissionQueue, creds credentials.TransportCredentials) []grpc.ServerOption {
	return []grpc.ServerOption{
		grpc.Creds(screeningCredentials{TransportCredentials: creds, queue: q}),
		grpc.ReadBufferSize(0), // the screen has the buffer
		grpc.InTapHandle(bouncer{q}.tap),
	}
}

// screeningCredentials put a screen between TLS and gRPC.
type screeningCredentials struct {
	credentials.TransportCredentials
	queue admissionQueue
}

func (c screeningCredentials) ServerHandshake(raw net.Conn) (net.Conn, credentials.AuthInfo, error) {
	conn, info, err := c.TransportCredentials.ServerHandshake(raw)
	if err != nil {
		return nil, nil, err
	}
	return newScreen(conn, c.queue), info, nil
}

// bouncer has the tap.
type bouncer struct{ queue admissionQueue }

// tap is called by the goroutine that reads a connection, right after a request's headers.
func (b bouncer) tap(ctx context.Context, info *tap.Info) (context.Context, error) {
	from, ok := peer.FromContext(ctx)
	if !ok {
		return linger(ctx, info)
	}
	addr, ok := from.LocalAddr.(screenAddr)
	if !ok || !addr.screen.hasKind {
		return linger(ctx, info)
	}
	if addr.screen.forTap && b.queue.Refuses(addr.screen.kind) {
		return ctx, shedStatus.Err()
	}
	if addr.screen.kind == shed.Check { // it may be lost with its caller
		return ctx, nil
	}
	return linger(ctx, info)
}
