package dns

import (
	"context"
	"net"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/resolver"
)

// resolveEvery is the least time between two lookups for one gRPC connection. Calls wait that long for a first answer,
// and then fail with an error that names DNS.
const resolveEvery = time.Second

// GRPC makes a gRPC client resolve names through the cache. Unlike a dialer, this keeps HTTPS_PROXY working.
func (c *Cache) GRPC() grpc.DialOption { return grpc.WithResolvers(builder{c}) }

// builder takes the place of gRPC's own resolver for targets of the form NAME:PORT.
type builder struct{ cache *Cache }

func (builder) Scheme() string { return "dns" }

func (b builder) Build(t resolver.Target, to resolver.ClientConn, o resolver.BuildOptions) (resolver.Resolver, error) {
	host, port, err := net.SplitHostPort(t.Endpoint())
	ownNameServer := t.URL.Host != ""
	if err != nil || !isName(host) || ownNameServer {
		return resolver.Get("dns").Build(t, to, o)
	}
	ctx, cancel := context.WithCancel(context.Background())
	w := &watcher{cache: b.cache, host: host, port: port, to: to, again: make(chan struct{}, 1), stop: cancel}
	go w.run(ctx) // until Close
	return w, nil
}

// watcher resolves the target of one gRPC connection.
type watcher struct {
	cache      *Cache
	host, port string
	to         resolver.ClientConn
	again      chan struct{} // holds one token
	stop       context.CancelFunc
}

func (w *watcher) ResolveNow(resolver.ResolveNowOptions) {
	select {
	case w.again <- struct{}{}:
	default:
	}
}

func (w *watcher) Close() { w.stop() }

func (w *watcher) run(ctx context.Context) {
	for ctx.Err() == nil {
		turn, cancel := context.WithTimeout(ctx, resolveEvery)
		err := w.update(turn)
		<-turn.Done()
		cancel()
		if err != nil {
			continue
		}
		select {
		case <-w.again:
		case <-ctx.Done():
		}
	}
}

func (w *watcher) update(ctx context.Context) error {
	ips, err := w.cache.resolve(ctx, w.host)
	if err != nil {
		w.to.ReportError(err)
		return err
	}
	var state resolver.State
	for _, ip := range ips {
		state.Addresses = append(state.Addresses, resolver.Address{Addr: net.JoinHostPort(ip, w.port)})
	}
	return w.to.UpdateState(state)
}
