package envoyrls

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/reflection"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/headers"
	"github.com/quorate/quorate/regional/internal/shed"
)

// HealthService is the service's name in gRPC health checks. The empty name works, too.
const HealthService = "ratelimit"

// Decide makes the decision on a request and puts it into d, whose memory it uses again. It keeps no
// reference to the request.
type Decide func(ctx context.Context, r enforce.Request, d *enforce.Decision) error

// Config sets up a Server. Zero fields take their defaults.
type Config struct {
	Decide Decide
	// Queue is the admission control that Decide goes through, nil for none. Only an agent has one.
	Queue *shed.AdmissionQueue
	// Headers are added to replies; the zero style adds none.
	Headers headers.Style
	// Metadata adds the rules that decided, and why, as dynamic metadata.
	Metadata bool
	// Logger and Registerer are told of fields that this release does not know. They may be nil.
	Logger     *slog.Logger
	Registerer prometheus.Registerer
	// Reflection lets tools list the services.
	Reflection bool
	// TLS is the TLS configuration of the listener, nil for no TLS.
	TLS *tls.Config
	// MaxConcurrentStreams bounds the requests in flight on one connection. Default 1024: an Envoy
	// uses few connections for all its requests, and some requests may wait for a lease.
	MaxConcurrentStreams uint32
	// MaxConnectionAge makes clients reconnect, so that they spread over new agents. Requests in
	// flight then have MaxConnectionGrace to end. Defaults 10 min and 30 s.
	MaxConnectionAge, MaxConnectionGrace time.Duration
}

// workers is the number of goroutines that serve requests one after the other, so that their stacks
// need not grow again. While all are busy, a request gets a new goroutine. From 128 on the stacks
// cost more than they save.
const workers = 32

// The windows of flow control, in bytes. They are fixed, because gRPC would measure them with a ping after each
// request on a quiet connection. A larger request gets a larger window when it is read.
const streamWindow, connectionWindow = 64 << 10, 4 << 20

// maxRequest is the largest request in bytes. A larger one would pass uncounted. An Envoy takes 60 KiB of
// header fields from a client, and 8 MiB at most. A request can have the same field several times.
const maxRequest = 64 << 20

// Server is the gRPC server of one agent.
type Server struct {
	cfg     Config
	grpc    *grpc.Server
	health  *health.Server
	calls   sync.Pool
	unknown *unknownFields
}

// New returns a server that is not serving yet, and not healthy. It must be stopped.
func New(cfg Config) *Server {
	if cfg.MaxConcurrentStreams == 0 {
		cfg.MaxConcurrentStreams = 1024
	}
	if cfg.MaxConnectionAge == 0 {
		cfg.MaxConnectionAge = 10 * time.Minute
	}
	if cfg.MaxConnectionGrace == 0 {
		cfg.MaxConnectionGrace = 30 * time.Second
	}
	opts := []grpc.ServerOption{
		grpc.ForceServerCodecV2(newCodec()),
		grpc.MaxRecvMsgSize(maxRequest),
		grpc.MaxConcurrentStreams(cfg.MaxConcurrentStreams),
		grpc.ConnectionTimeout(10 * time.Second),
		grpc.NumStreamWorkers(workers),
		grpc.StaticStreamWindowSize(streamWindow), grpc.StaticConnWindowSize(connectionWindow),
		grpc.WaitForHandlers(true), // so that nothing decides after Stop has returned
		grpc.KeepaliveParams(keepalive.ServerParameters{
			MaxConnectionAge: cfg.MaxConnectionAge, MaxConnectionAgeGrace: cfg.MaxConnectionGrace,
			Time: 30 * time.Second, Timeout: 10 * time.Second,
		}),
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: 10 * time.Second, PermitWithoutStream: true}),
	}
	creds := insecure.NewCredentials()
	if cfg.TLS != nil {
		creds = credentials.NewTLS(cfg.TLS)
	}
	if cfg.Queue != nil {
		opts = append(opts, sheddingOptions(cfg.Queue, creds)...)
	} else {
		opts = append(opts, grpc.Creds(creds), grpc.InTapHandle(linger))
	}
	s := &Server{cfg: cfg, grpc: grpc.NewServer(opts...), health: health.NewServer()}
	s.unknown = newUnknownFields(cfg.Logger, cfg.Registerer)
	s.calls.New = func() any { return new(call) }
	s.grpc.RegisterService(service(), s)
	healthpb.RegisterHealthServer(s.grpc, s.health)
	if cfg.Reflection {
		reflection.Register(s.grpc)
	}
	s.SetServing(false)
	return s
}

// SetServing sets the status for health checks.
func (s *Server) SetServing(ok bool) {
	st := healthpb.HealthCheckResponse_NOT_SERVING
	if ok {
		st = healthpb.HealthCheckResponse_SERVING
	}
	s.health.SetServingStatus("", st)
	s.health.SetServingStatus(HealthService, st)
}

// Serve answers on l until Stop; it closes l.
func (s *Server) Serve(l net.Listener) error {
	if err := s.grpc.Serve(l); err != nil && !errors.Is(err, grpc.ErrServerStopped) {
		return fmt.Errorf("serve gRPC on %s: %w", l.Addr(), err)
	}
	return nil
}

// Stop answers requests in flight until ctx ends, then cuts the others off.
func (s *Server) Stop(ctx context.Context) {
	s.SetServing(false)
	done := make(chan struct{})
	go func() { // ends when the server has stopped, which Stop forces below
		defer close(done)
		s.grpc.GracefulStop()
	}()
	select {
	case <-done:
	case <-ctx.Done():
		s.grpc.Stop()
		<-done
	}
}

// toStatus turns an error into a status code. It is Unknown, as clients of envoyproxy/ratelimit expect, with these
// exceptions: the caller has gone, the request was shed, it has too many descriptors or too large a cost, it has a
// limit that envoyproxy/ratelimit could not count, either, its quota mode is invalid, or the caller may not give tokens
// back.
func toStatus(ctx context.Context, err error) error {
	switch {
	case ctx.Err() != nil:
		return status.FromContextError(ctx.Err()).Err()
	case errors.Is(err, context.DeadlineExceeded):
		return status.FromContextError(err).Err()
	case errors.Is(err, shed.ErrOverloaded):
		return shedStatus.Err()
	case errors.Is(err, rules.ErrOverride), errors.Is(err, enforce.ErrTooManyDescriptors),
		errors.Is(err, enforce.ErrCost), errors.Is(err, ErrQuotaMode):
		return status.Error(codes.InvalidArgument, err.Error())
	case errors.Is(err, enforce.ErrGiveBack):
		return status.Error(codes.PermissionDenied, err.Error())
	}
	return status.Error(codes.Unknown, err.Error())
}
