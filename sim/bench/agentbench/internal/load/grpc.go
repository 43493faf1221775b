package load

import (
	"context"
	"errors"
	"fmt"

	common "github.com/envoyproxy/go-control-plane/envoy/extensions/common/ratelimit/v3"
	rls "github.com/envoyproxy/go-control-plane/envoy/service/ratelimit/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

// connections is the number of gRPC connections. An Envoy has one for each worker.
const connections = 2

type grpcClient struct {
	conns   []*grpc.ClientConn
	clients []rls.RateLimitServiceClient
}

// GRPC returns a client of Envoy's rate limit service.
func GRPC(addr string) (Client, error) {
	g := new(grpcClient)
	for range connections {
		c, err := grpc.NewClient(addr, grpc.WithTransportCredentials(insecure.NewCredentials()))
		if err != nil {
			return nil, errors.Join(fmt.Errorf("connect to %s: %w", addr, err), g.Close())
		}
		g.conns = append(g.conns, c)
		g.clients = append(g.clients, rls.NewRateLimitServiceClient(c))
	}
	return g, nil
}

func (r Request) message() *rls.RateLimitRequest {
	m := &rls.RateLimitRequest{Domain: r.Domain}
	for _, e := range r.Entries {
		m.Descriptors = append(m.Descriptors, &common.RateLimitDescriptor{
			Entries: []*common.RateLimitDescriptor_Entry{{Key: e.Key, Value: e.Value}},
		})
	}
	return m
}

func (g *grpcClient) Ask(ctx context.Context, caller int, r Request) (Answer, error) {
	reply, err := g.clients[caller%len(g.clients)].ShouldRateLimit(ctx, r.message())
	if err != nil {
		return 0, err
	}
	limits := 0
	for _, s := range reply.GetStatuses() {
		if s.GetCurrentLimit() != nil {
			limits++
		}
	}
	switch code := reply.GetOverallCode(); {
	case code == rls.RateLimitResponse_OVER_LIMIT:
		return Denied, nil
	case code != rls.RateLimitResponse_OK:
		return 0, fmt.Errorf("the reply has the code %s", code)
	case limits < len(r.Entries):
		return Unlimited, nil
	default:
		return Admitted, nil
	}
}

func (g *grpcClient) Close() error {
	var errs []error
	for _, c := range g.conns {
		errs = append(errs, c.Close())
	}
	return errors.Join(errs...)
}
