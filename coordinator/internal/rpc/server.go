package rpc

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
	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/internal/rpc/internal/rounds"
	"github.com/quorate/quorate/coordinator/quota"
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
	Versions Versions
	// Books is needed for the Budget service.
	Books Books
	// Clock dates the changes that cannot be undone. The default is the machine's wall clock.
	Clock Clock
	// Development tells `quoratectl doctor` that the cluster is not meant to survive a failure.
	Development bool
	// Rules names the source that the rules come from, "" if operators apply them.
	Rules string
	// SourcedRules is that source, nil without one.
	SourcedRules SourcedRules
	Logger       *slog.Logger
	Registerer   prometheus.Registerer
}

// Server serves the services of one node.
type Server struct {
	cfg     Config
	node    Node
	domain  string // the trust domain of callers
	grpc    *grpc.Server
	health  *health.Server
	streams streams
	looks   looks
	feed    *blockFeed
	chunks  configChunks
	metrics metrics
	billing *billing.Service

	offenders   *offenders
	callerCerts *callercerts.Tracker
}

// New returns a server that does not listen yet.
func New(cfg Config, node Node) *Server {
	if cfg.AnswerTimeout == 0 {
		cfg.AnswerTimeout = 1500 * time.Millisecond
	}
	if cfg.SendTimeout == 0 {
		cfg.SendTimeout = 5 * time.Second
	}
	if cfg.Clock == nil {
		cfg.Clock = systemClock{}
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
	s := &Server{cfg: cfg, node: node, health: health.NewServer(), feed: newBlockFeed(), offenders: newOffenders()}
	s.streams = streams{open: map[*stream]bool{}, inRegion: map[string]int{}, byAgent: map[agentID]*stream{}}
	s.billing = billing.New(billingLeader{s})
	s.looks.open = map[*look]bool{}
	s.metrics = newMetrics(cfg.Registerer, func() float64 { return float64(s.streams.count()) })
	s.callerCerts = callercerts.NewTracker(cfg.Revoked)
	cfg.Registerer.MustRegister(s.streams.splitGauge(), s.callerCerts)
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
		if own, err := identity.Own(cfg.TLS); err == nil { // without a domain, nobody may call anything
			s.domain = own.Domain
		}
		options = append(options, grpc.Creds(credentials.NewTLS(cfg.TLS)))
		options = append(options, s.roleCheck()...)
	}
	s.grpc = grpc.NewServer(append(options, grpc.ChainUnaryInterceptor(s.survive, refuseOversized))...)
	quoratev1.RegisterLeaseServer(s.grpc, leaseService{Server: s})
	quoratev1.RegisterConfigChunksServer(s.grpc, &s.chunks)
	quoratev1.RegisterAdminServer(s.grpc, adminService{Server: s})
	quoratev1.RegisterClusterServer(s.grpc, clusterService{Server: s})
	quoratev1.RegisterLeadershipServer(s.grpc, leadershipService{Server: s})
	quoratev1.RegisterBudgetServer(s.grpc, budgetService{Server: s, classLists: new(rounds.ClassLists)})
	quoratev1.RegisterBackupsServer(s.grpc, backupsService{Server: s})
	quoratev1.RegisterAccountsServer(s.grpc, customersService{Server: s})
	quoratev1.RegisterCustomersServer(s.grpc, customersService{Server: s})
	quoratev1.RegisterPeriodsServer(s.grpc, customersService{Server: s})
	quoratev1.RegisterErasuresServer(s.grpc, erasuresService{Server: s})
	quoratev1.RegisterHeldRulesServer(s.grpc, heldRulesService{Server: s})
	quoratev1.RegisterResetsServer(s.grpc, resetsService{Server: s})
	quoratev1.RegisterBlocksServer(s.grpc, blocksService{Server: s})
	quoratev1.RegisterBlockFeedServer(s.grpc, blockFeedService{Server: s})
	quoratev1.RegisterBansServer(s.grpc, bansService{Server: s})
	healthv1.RegisterHealthServer(s.grpc, s.health)
	if cfg.Reflection {
		reflection.Register(s.grpc)
	}
	s.Serving(false, false)
	return s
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
	stopBanning := s.startBanning()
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

// Push queues a message for an agent, and never waits. An agent that is not connected gets the
// content with the answer to its next sync.
func (s *Server) Push(region, agent string, m quota.SyncResponse) {
	if n := s.streams.push(agentID{region, agent}, m); n > 0 {
		s.metrics.dropped.Add(float64(n))
	}
}

// EndStreams ends all Sync streams with an error. After ErrNotLeader, the agents try another node at
// once.
func (s *Server) EndStreams(err error) { s.streams.end(err) }

// Stop ends all streams with ErrNotLeader and answers the requests that have arrived. It returns when
// everything has stopped, or after the deadline and connectionTimeout.
func (s *Server) Stop(deadline time.Duration) {
	s.health.Shutdown()
	s.feed.stop()
	s.EndStreams(ErrNotLeader)
	late := time.AfterFunc(deadline, s.grpc.Stop)
	defer late.Stop()
	s.grpc.GracefulStop()
}

// ObserveCaller records the verified certificate of a call at another port of this node, so that NodeStatus and the
// metrics can warn of its expiry.
func (s *Server) ObserveCaller(state tls.ConnectionState) {
	if _, err := identity.Peer(state, s.domain); err == nil {
		s.callerCerts.Observe(identity.Chain(state))
	}
}
