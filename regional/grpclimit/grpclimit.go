// Package grpclimit limits the calls of a gRPC server in its own process.
//
//	limit, err := grpclimit.New(grpclimit.Config{
//		Decide: agent.Decide, Domain: "api", OnFailure: caller.Deny,
//		Descriptors: [][]grpclimit.Key{{grpclimit.Bearer("token", caller.Refuse), grpclimit.Method("method")}},
//	})
//	…
//	grpc.NewServer(grpc.ChainUnaryInterceptor(limit.Unary), grpc.ChainStreamInterceptor(limit.Stream))
//
// It answers like an agent's /v1/check, with the means of gRPC: every reply has the X-RateLimit
// fields and the IETF pair as header metadata, and a denied call ends with RESOURCE_EXHAUSTED and
// has Retry-After, too. It also answers INVALID_ARGUMENT if a call lacks a value by which it is
// counted (see caller.Missing), and UNAVAILABLE if nothing was decided (see caller.OnFailure).
//
// If a shaped limit admits a call, the interceptor holds it back until its turn has come, and then
// passes it on. If the call is cancelled before that, it is charged but not served.
package grpclimit

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/regional/caller"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/headers"
	"github.com/quorate/quorate/regional/internal/problem"
	"github.com/quorate/quorate/regional/internal/webgate"
)

// Config says how calls are counted.
type Config struct {
	// Decide makes the decisions: Agent.Decide.
	Decide func(ctx context.Context, r enforce.Request) (enforce.Decision, error)
	// Domain is the domain of the rules.
	Domain string
	// Descriptors are the descriptors of a call: all of them are charged, or none. Each is a list of
	// keys in the order of the rules.
	Descriptors [][]Key
	// Exclude has methods that pass uncounted, like "/shop.Orders/Ping", or "/shop.Status/*" for a whole service. gRPC's
	// health checks always pass, because a probe has no token, and a busy server must not fail it.
	Exclude []string
	// Cost returns the cost of a call; 0 charges nothing. Nil means 1.
	Cost func(c Call) uint64
	// OnFailure says what to do with a call if nothing was decided. There is no default.
	OnFailure caller.OnFailure
	// MaxDelay is how long a call may be held back for shaped limits. It never waits beyond the
	// deadline of its context. If its turn comes later, it is answered RESOURCE_EXHAUSTED with
	// Retry-After instead, and charged nothing. If burst/rate of a limit is longer than MaxDelay,
	// each decision asks the region's store twice. Default caller.DefaultMaxDelay, 10 s.
	MaxDelay time.Duration
	// Headers of replies, see headers.Style.OrFull.
	Headers headers.Style
	// Explain lets clients ask with the metadata x-ratelimit-explain for the reasons of an answer.
	// This shows them the rules.
	Explain bool
	// Logger gets a line when calls begin to be answered without a decision, with the reason, and one
	// when that ends. Nil means no log.
	Logger *slog.Logger
}

// Interceptor limits the calls of a server. It is safe for concurrent use.
type Interceptor struct {
	gate     *caller.Gate[Call]
	style    headers.Style
	explain  bool
	excluded webgate.Paths
}

// healthChecks matches the methods of gRPC's health service.
const healthChecks = "/grpc.health.v1.Health/*"

// New returns the interceptor. The error is caller.ErrConfig and has all problems.
func New(cfg Config) (*Interceptor, error) {
	gate, err := caller.New(caller.Config[Call]{
		Decide: cfg.Decide, Domain: cfg.Domain, Descriptors: cfg.Descriptors, Cost: cfg.Cost,
		OnFailure: cfg.OnFailure, MaxDelay: cfg.MaxDelay, Logger: cfg.Logger,
	})
	excluded := append(webgate.Paths{healthChecks}, cfg.Exclude...)
	if bad, isBad := excluded.FirstInvalid(); isBad {
		err = errors.Join(err, fmt.Errorf("%w: cannot exclude %q: use a method like /shop.Orders/Ping, or /shop.Status/*",
			caller.ErrConfig, bad))
	}
	if err != nil {
		return nil, err
	}
	return &Interceptor{gate: gate, style: cfg.Headers.OrFull(), explain: cfg.Explain, excluded: excluded}, nil
}

// Unary is a grpc.UnaryServerInterceptor.
func (i *Interceptor) Unary(ctx context.Context, req any, info *grpc.UnaryServerInfo, handler grpc.UnaryHandler) (any, error) {
	err := i.admit(ctx, info.FullMethod, func(md metadata.MD) error { return grpc.SetHeader(ctx, md) })
	if err != nil {
		return nil, err
	}
	return handler(ctx, req)
}

// Stream is a grpc.StreamServerInterceptor. A stream counts once, when it begins, however many
// messages it has.
func (i *Interceptor) Stream(srv any, stream grpc.ServerStream, info *grpc.StreamServerInfo, handler grpc.StreamHandler) error {
	if err := i.admit(stream.Context(), info.FullMethod, stream.SetHeader); err != nil {
		return err
	}
	return handler(srv, stream)
}

// admit returns nil if the call may be served, otherwise the status that ends it.
func (i *Interceptor) admit(ctx context.Context, method string, set func(metadata.MD) error) error {
	if i.excluded.Matches(method) {
		return nil
	}
	call := Call{Context: ctx, Method: method}
	d, err := i.gate.Ask(ctx, call)
	if err != nil {
		return fail(err)
	}
	style := i.style
	if asked := metadata.ValueFromIncomingContext(ctx, headers.Explain); i.explain && len(asked) > 0 {
		style.Explain = style.Explain || headers.Asked(asked[0])
	}
	if hs := headers.Render(d, style, time.Now()); len(hs) > 0 {
		md := make(metadata.MD, len(hs))
		for _, h := range hs {
			md.Set(h.Name, h.Value)
		}
		if err := set(md); err != nil {
			return status.Errorf(codes.Internal, "set rate limit headers: %v", err)
		}
	}
	if d.Over {
		return status.Error(codes.ResourceExhausted, "rate limit: "+problem.Denied(d).Detail)
	}
	return nil
}

// fail returns the status of a call without a decision.
func fail(err error) error {
	var refused *caller.RefusedError
	switch {
	case errors.As(err, &refused):
		return status.Error(codes.InvalidArgument, err.Error())
	case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		return status.FromContextError(err).Err()
	}
	return status.Error(codes.Unavailable, "the rate limit cannot be checked now")
}
