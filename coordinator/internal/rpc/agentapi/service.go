// Package agentapi serves the gRPC services that agents call: Lease, ConfigChunks, Budget, BlockFeed and Bans.
//
//	agent ─ Sync ─▶ one request at a time ─▶ Node.Sync ─▶ answer
//	        ◀─────── pushes, newest per key ◀── Streams.Push
//
// Every request of a stream is answered within a deadline, or the stream ends. So the agent
// knows that no late answer can come. If an agent reads too slowly, it gets only the newest
// assignments. If its queue is full, assignments are dropped, and the next answer repeats them.
//
// The node and package adminapi reach the agents through Streams, BlockFeed and Offenders.
package agentapi

import (
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/internal/rpc/agentapi/internal/rounds"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Config has what the agents' services need. Only Versions and Books may be nil. See grpcserver.Config for the fields.
type Config struct {
	Versions rpc.Versions
	Books    rpc.Books
	Clock    rpc.Clock
	Callers  rpc.Callers

	AnswerTimeout, SendTimeout time.Duration

	Logger     *slog.Logger
	Registerer prometheus.Registerer
}

// Service has the agents' services of one node.
type Service struct {
	Streams   *Streams
	BlockFeed *BlockFeed
	Offenders *Offenders

	cfg     Config
	node    rpc.Node
	metrics metrics
	bans    banLoop
}

// New returns the services, and registers their metrics.
func New(cfg Config, node rpc.Node) *Service {
	s := &Service{Offenders: newOffenders(), cfg: cfg, node: node, metrics: newMetrics(cfg.Registerer)}
	s.Streams = newStreams(s.metrics.dropped)
	s.BlockFeed = newBlockFeed(s.Streams)
	s.bans = banLoop{
		node: node, clock: cfg.Clock, log: cfg.Logger, offenders: s.Offenders, feed: s.BlockFeed, metrics: s.metrics,
	}
	cfg.Registerer.MustRegister(s.Streams.openGauge(), s.Streams.splitGauge())
	return s
}

// Register adds the services to a gRPC server.
func (s *Service) Register(server grpc.ServiceRegistrar) {
	node := s.node
	callers := s.cfg.Callers
	chunks := new(configChunks)
	quoratev1.RegisterLeaseServer(server, leaseService{
		node: node, versions: s.cfg.Versions, callers: callers, streams: s.Streams, chunks: chunks, metrics: s.metrics,
		answerTimeout: s.cfg.AnswerTimeout, sendTimeout: s.cfg.SendTimeout,
	})
	quoratev1.RegisterConfigChunksServer(server, chunks)
	quoratev1.RegisterBudgetServer(server, budgetService{
		node: node, books: s.cfg.Books, callers: callers, classLists: new(rounds.ClassLists),
	})
	quoratev1.RegisterBlockFeedServer(server, blockFeedService{node: node, callers: callers, feed: s.BlockFeed})
	quoratev1.RegisterBansServer(server, bansService{node: node, callers: callers, offenders: s.Offenders})
}

// Stop ends the long polls of BlockFeed and all Sync streams with rpc.ErrNotLeader.
func (s *Service) Stop() {
	s.BlockFeed.stop()
	s.Streams.End(rpc.ErrNotLeader)
}
