// Package adminapi serves the gRPC services that operators and billing systems call: Admin, Cluster, Leadership,
// Backups, HeldRules, Resets, Blocks, Accounts, Customers, Periods and Erasures. Every change is a line in the audit
// log. Package grpcserver has checked the caller's role before a method runs.
package adminapi

import (
	"log/slog"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/coordinator/identity/callercerts"
	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/internal/rpc/agentapi"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Config has what the operators' services need. Only Versions, Books and SourcedRules may be nil. See
// grpcserver.Config for the fields that it has too.
type Config struct {
	Versions rpc.Versions
	Books    rpc.Books
	Clock    rpc.Clock
	Callers  rpc.Callers
	// CallerCerts has the certificates that this node has seen.
	CallerCerts *callercerts.Tracker

	Development  bool
	Rules        string
	SourcedRules SourcedRules

	AuditLogger *slog.Logger
	Registerer  prometheus.Registerer
}

// Service has the operators' services of one node.
type Service struct {
	cfg        Config
	node       rpc.Node
	callers    rpc.Callers
	billing    *billing.Service
	lastBackup prometheus.Gauge

	streams   *agentapi.Streams
	feed      *agentapi.BlockFeed
	offenders *agentapi.Offenders

	// shadowEdit is held from reading the shadow switches until their change is committed. Otherwise two regions that
	// go live at once would each give the other a copy of the switch for all regions.
	shadowEdit sync.Mutex
}

// New returns the services, and registers their metrics. They show what agents have reported, and send them questions.
func New(cfg Config, node rpc.Node, agents *agentapi.Service) *Service {
	s := &Service{
		cfg: cfg, node: node, callers: cfg.Callers,
		streams: agents.Streams, feed: agents.BlockFeed, offenders: agents.Offenders,
	}
	s.billing = billing.New(billingLeader{s})
	s.lastBackup = prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "quorate_backup_timestamp_seconds",
		Help: "Unix timestamp of the last backup taken from this node; 0 if there was none since it started. " +
			"Use the maximum across all nodes.",
	})
	cfg.Registerer.MustRegister(s.lastBackup)
	return s
}

// Register adds the services to a gRPC server.
func (s *Service) Register(server grpc.ServiceRegistrar) {
	quoratev1.RegisterAdminServer(server, adminService{Service: s})
	quoratev1.RegisterClusterServer(server, clusterService{Service: s})
	quoratev1.RegisterLeadershipServer(server, leadershipService{Service: s})
	quoratev1.RegisterBackupsServer(server, backupsService{Service: s})
	quoratev1.RegisterAccountsServer(server, customersService{Service: s})
	quoratev1.RegisterCustomersServer(server, customersService{Service: s})
	quoratev1.RegisterPeriodsServer(server, customersService{Service: s})
	quoratev1.RegisterErasuresServer(server, erasuresService{Service: s})
	quoratev1.RegisterHeldRulesServer(server, heldRulesService{Service: s})
	quoratev1.RegisterResetsServer(server, resetsService{Service: s})
	quoratev1.RegisterBlocksServer(server, blocksService{Service: s})
	quoratev1.RegisterShadowServer(server, shadowService{Service: s})
}
