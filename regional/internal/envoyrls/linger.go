package envoyrls

import (
	"context"
	"time"

	rls "github.com/envoyproxy/go-control-plane/envoy/service/ratelimit/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/tap"
)

// If an agent pauses for longer than a gateway's timeout, it then reads a request together with its cancellation, and
// gRPC usually discards the message. But that may be the cost of a call that was served. So gRPC gets a context that
// ends a little after the caller's, which lets the handler read what has arrived. A request that the screen has
// recognized as a check is spared this cost.

// lingerFor is how long after a cancellation a message can be read. A handler waits that long if there is none.
const lingerFor = time.Second

// lingering is the context in which gRPC reads a request.
type lingering struct {
	context.Context // the caller's
	done            chan struct{}
	stop            func() bool
}

type lingeringKey struct{}

// linger is a tap that gives each rate limit request a lingering context.
func linger(ctx context.Context, info *tap.Info) (context.Context, error) {
	if info.FullMethodName != rls.RateLimitService_ShouldRateLimit_FullMethodName {
		return ctx, nil
	}
	l := &lingering{Context: ctx, done: make(chan struct{})}
	l.stop = context.AfterFunc(ctx, func() {
		time.AfterFunc(lingerFor, func() { close(l.done) })
	})
	return l, nil
}

// stopLingering returns the caller's own context, for a handler that has read its message. isGone says that
// the caller was gone by then.
func stopLingering(ctx context.Context) (caller context.Context, isGone bool) {
	l, ok := ctx.Value(lingeringKey{}).(*lingering)
	if !ok {
		return ctx, ctx.Err() != nil
	}
	isGone = !l.stop()
	return grpc.NewContextWithServerTransportStream(l.Context, grpc.ServerTransportStreamFromContext(ctx)), isGone
}

func (l *lingering) Done() <-chan struct{} { return l.done }

func (l *lingering) Err() error {
	select {
	case <-l.done:
		return l.Context.Err()
	default:
		return nil
	}
}

func (l *lingering) Value(key any) any {
	if key == (lingeringKey{}) {
		return l
	}
	return l.Context.Value(key)
}
