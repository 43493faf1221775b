// Package grpcserver is the coordinator's gRPC port. It serves packages agentapi and adminapi, health checks and
// reflection. With TLS, a call reaches them only if the caller's role (roles.go) and scope (scope.go) allow it.
package grpcserver

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"path"
	"runtime/debug"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/health"
	healthv1 "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/reflection"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/identity"
	"github.com/quorate/quorate/coordinator/identity/callercerts"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/internal/rpc/adminapi"
	"github.com/quorate/quorate/coordinator/internal/rpc/agentapi"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const (
	// maxRecvBytes bounds one request. A rule edit may be as large as a log entry.
	maxRecvBytes = 16 << 20
	// maxHeaderBytes bounds the headers of a request.
	maxHeaderBytes = 16 << 10
	// connectionTimeout bounds the handshake of a connection. Stop waits for handshakes.
	connectionTimeout = 3 * time.Second
)

// Config has the settings of a Server.
type Config struct {
	// AnswerTimeout bounds the answer to a sync. Default 1.5 s: agents ignore
	// answers older than 2 s.
	AnswerTimeout time.Duration
	// SendTimeout is how long sending a message may take. Then the stream ends. Default 5 s.
	SendTimeout time.Duration
	// Reflection lets gRPC tools list the services.
	Reflection bool
	// TLS, when set, makes the server use TLS. It must verify the certificates of clients. They say
	// who calls, and so what the caller may do. Without TLS everybody may do everything.
	TLS *tls.Config
	// Revoked lists the callers that are refused. It needs TLS.
	Revoked *identity.Revocations
	// AuditLogger gets administrative changes and backups. The default is Logger.
	AuditLogger *slog.Logger
	// Versions is needed to refuse agents that are too old, and for the Cluster service. Without it the cluster
	// stays at the first version.
	Versions rpc.Versions
	// Books is needed for the Budget service.
	Books rpc.Books
	// Clock dates the changes that cannot be undone. The default is the machine's wall clock.
	Clock rpc.Clock
	// Development tells `quoratectl doctor` that the cluster is not meant to survive a failure.
	Development bool
	// Rules names the source that the rules come from, "" if operators apply them.
	Rules string
	// SourcedRules is that source, nil without one.
	SourcedRules adminapi.SourcedRules
	Logger       *slog.Logger
	Registerer   prometheus.Registerer
}

// Server serves the services of one node.
type Server struct {
	// Agents and Admin are the services of agents and of operators.
	Agents *agentapi.Service
	Admin  *adminapi.Service

	cfg         Config
	grpc        *grpc.Server
	health      *health.Server
	callers     rpc.Callers
	callerCerts *callercerts.Tracker
}

// New returns a server that does not listen yet.
func New(cfg Config, node rpc.Node) *Server {
	if cfg.AnswerTimeout == 0 {
		cfg.AnswerTimeout = 1500 * time.Millisecond
	}
	if cfg.SendTimeout == 0 {
		cfg.SendTimeout = 5 * time.Second
	}
	if cfg.Clock == nil {
		cfg.Clock = rpc.SystemClock{}
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	if cfg.AuditLogger == nil {
		cfg.AuditLogger = cfg.Logger
	}
	if cfg.Registerer == nil {
		cfg.Registerer = prometheus.NewRegistry()
	}
	s := &Server{cfg: cfg, health: health.NewServer(), callerCerts: callercerts.NewTracker(cfg.Revoked)}
	cfg.Registerer.MustRegister(s.callerCerts)
	options := []grpc.ServerOption{
		grpc.MaxRecvMsgSize(maxRecvBytes),
		grpc.ForceServerCodecV2(newCountingCodec()),
		grpc.MaxHeaderListSize(maxHeaderBytes),
		grpc.MaxConcurrentStreams(128),
		grpc.ConnectionTimeout(connectionTimeout),
		// Pings more often than this are answered with GOAWAY.
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: 10 * time.Second, PermitWithoutStream: true}),
		grpc.KeepaliveParams(keepalive.ServerParameters{
			Time: 15 * time.Second, Timeout: 5 * time.Second,
			MaxConnectionAge: 10 * time.Minute, MaxConnectionAgeGrace: 30 * time.Second,
		}),
	}
	if cfg.TLS != nil {
		s.callers.TLS = true
		if own, err := identity.Own(cfg.TLS); err == nil { // without a domain, nobody may call anything
			s.callers.TrustDomain = own.Domain
		}
		options = append(options, grpc.Creds(credentials.NewTLS(cfg.TLS)))
		options = append(options, s.roleCheck()...)
	}
	s.grpc = grpc.NewServer(append(options, grpc.ChainUnaryInterceptor(s.survive, refuseOversized, readDigests(node)))...)
	s.addServices(node)
	healthv1.RegisterHealthServer(s.grpc, s.health)
	if cfg.Reflection {
		reflection.Register(s.grpc)
	}
	s.Serving(false, false)
	return s
}

// addServices gives the services of agents and of operators what each of them needs.
func (s *Server) addServices(node rpc.Node) {
	cfg := s.cfg
	s.Agents = agentapi.New(agentapi.Config{
		Versions: cfg.Versions, Books: cfg.Books, Clock: cfg.Clock, Callers: s.callers,
		AnswerTimeout: cfg.AnswerTimeout, SendTimeout: cfg.SendTimeout,
		Logger: cfg.Logger, Registerer: cfg.Registerer,
	}, node)
	s.Agents.Register(s.grpc)
	s.Admin = adminapi.New(adminapi.Config{
		Versions: cfg.Versions, Books: cfg.Books, Clock: cfg.Clock, Callers: s.callers, CallerCerts: s.callerCerts,
		Development: cfg.Development, Rules: cfg.Rules, SourcedRules: cfg.SourcedRules,
		AuditLogger: cfg.AuditLogger, Registerer: cfg.Registerer,
	}, node, s.Agents)
	s.Admin.Register(s.grpc)
}

// survive keeps a mistake in one answer from stopping the node.
func (s *Server) survive(ctx context.Context, req any, info *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (resp any, err error) {
	defer func() {
		if r := recover(); r != nil {
			s.cfg.Logger.Error("a call failed because of a bug in quorate; please report it", "method", info.FullMethod,
				"panic", r, "stack", string(debug.Stack()))
			err = status.Errorf(codes.Internal, "%s failed because of a bug in quorate; see this node's log for details",
				path.Base(info.FullMethod))
		}
	}()
	return handle(ctx, req)
}

// Serve answers, and commits bans, until Stop.
func (s *Server) Serve(l net.Listener) error {
	stopBanning := s.Agents.StartBanning()
	defer stopBanning()
	if err := s.grpc.Serve(l); err != nil && !errors.Is(err, grpc.ErrServerStopped) {
		return fmt.Errorf("serve gRPC: %w", err)
	}
	return nil
}

// Serving sets the answers of the health service. The node ("") and the Admin service serve if the
// node is ready, and the Lease service if the node also leads.
func (s *Server) Serving(ready, leading bool) {
	of := func(ok bool) healthv1.HealthCheckResponse_ServingStatus {
		if ok {
			return healthv1.HealthCheckResponse_SERVING
		}
		return healthv1.HealthCheckResponse_NOT_SERVING
	}
	s.health.SetServingStatus("", of(ready))
	s.health.SetServingStatus(quoratev1.Admin_ServiceDesc.ServiceName, of(ready))
	s.health.SetServingStatus(quoratev1.Lease_ServiceDesc.ServiceName, of(ready && leading))
}

// ObserveCaller records the verified certificate of a call at another port of this node, so that NodeStatus and the
// metrics can warn of its expiry.
func (s *Server) ObserveCaller(state tls.ConnectionState) {
	if _, err := identity.Peer(state, s.callers.TrustDomain); err == nil {
		s.callerCerts.Observe(identity.Chain(state))
	}
}

// Stop ends all streams with ErrNotLeader and answers the requests that have arrived. It returns when
// everything has stopped, or after the deadline and connectionTimeout.
func (s *Server) Stop(deadline time.Duration) {
	s.health.Shutdown()
	s.Agents.Stop()
	late := time.AfterFunc(deadline, s.grpc.Stop)
	defer late.Stop()
	s.grpc.GracefulStop()
}
