package uplink

import (
	"context"
	"log/slog"
	"math/rand/v2"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/transport/dns"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/regional/core/agentloop"
	"github.com/quorate/quorate/regional/core/lease"
	"github.com/quorate/quorate/regional/enforce"
)

// Store is what the loop needs of the region's store.
type Store interface{ agentloop.Store }

// Region takes what the coordinator says about the region as a whole.
type Region interface{ agentloop.Local }

// Demand counts what the region needs from the coordinator. It is safe for concurrent use.
type Demand interface{ agentloop.Demand }

// Activity says what this agent has decided, for people. Only the goroutine of Run calls it.
type Activity interface {
	// Collect returns what was decided since the last activity that was delivered, nil for nothing.
	Collect() *quota.Activity
	// Delivered says that the coordinator has got what Collect returned last.
	Delivered()
}

// Config sets up an Uplink.
type Config struct {
	Region, Agent string
	Coordinators  []string
	// Credentials of the connection; nil means no TLS.
	Credentials credentials.TransportCredentials
	Timing      quota.Timing
	// Leave bounds the last report at shutdown. Default 2 s. If it fails, one call of the store may follow.
	Leave time.Duration
	// StoreTimeout bounds one call of the store. Default 1 s.
	StoreTimeout time.Duration

	// Dial opens the connection to a coordinator; default is TCP. Clocks reads the machine's clocks;
	// default is ReadClocks. Tests with virtual time replace both.
	Dial   func(ctx context.Context, address string) (net.Conn, error)
	Clocks func() (mono, boot, realtime quota.Micros)
	// names is the system's cache, except in tests.
	names *dns.Cache

	Store Store
	// Owned is Store, if that records its cluster. It may be nil.
	Owned OwnedStore
	// StoreEnds says that the store ends with this process. Then the session ends, too.
	StoreEnds bool
	Local     Region
	Demand    Demand
	Activity  Activity // may be nil
	Budgets   *Budgets // nil if budgets stay on leases
	Blocks    Blocks   // may be nil
	// Changed gets a token when Demand has something new to report, or Local has another configuration. If it is nil,
	// the loop polls them.
	Changed <-chan struct{}
	// Offenders returns the times of the denials since its last call that count towards bans. It may be nil.
	Offenders func() map[quota.Offender][]time.Time
	// Offended gets a token when there are such denials. If it is nil, Offenders is polled.
	Offended <-chan struct{}
	// Obstacle returns why the usage in data of 0.1.0 is not moved to budgets yet, "" for no reason. It may be nil.
	Obstacle func() string
	// Eviction returns the policy by which the store may evict keys, "" for none. It may be nil.
	Eviction func() string
	// Overload returns quota.SyncRequest.Overload. It may be nil.
	Overload func() string
	// Fence is closed while Store is not the one with the region's session.
	Fence *agentloop.Fence
	// Time is kept to the cluster's time.
	Time *agentloop.Clock
	// ShadowMode is reported as quota.SyncRequest.ShadowMode.
	ShadowMode bool
	// ShadowDomains returns quota.SyncRequest.ShadowDomains. It may be nil.
	ShadowDomains func() []string
	// Settings are reported once on each stream.
	Settings map[string]string
	// UndeclaredCosts returns quota.SyncRequest.UndeclaredCosts. It may be nil.
	UndeclaredCosts func() []string
	// Access returns the same pointer until the report changes. It may be nil.
	Access func() *quoratev1.AccessReport
	// DryRun decides a request without charging it, as decider.Enforcer.Look does. It may be nil.
	DryRun func(context.Context, enforce.Request) (enforce.Decision, error)

	Logger     *slog.Logger
	Registerer prometheus.Registerer
}

// Uplink runs the sync loop. Its methods other than Run are safe for concurrent use.
type Uplink struct {
	Waiters
	cfg      Config
	metrics  *metrics
	rounds   *rounds // nil without Config.Budgets
	follower follower
	download download
	dryRuns  *dryRuns
	urgent   chan struct{} // holds one token
	prepared chan struct{} // holds a token when an adoption need not wait any longer
	status   atomic.Pointer[Status]

	// Only the goroutine of Run uses these fields.
	loop     *agentloop.Loop
	leader   *leader
	problems problemLog
	syncErr  error // of the last sync
}

// Status is what the loop knows, for people.
type Status struct {
	Phase       lease.Phase     `json:"phase"`
	Coordinator string          `json:"coordinator,omitempty"`
	Session     quota.SessionID `json:"session,omitempty"`
	Incarnation string          `json:"incarnation,omitempty"`
	Agents      int             `json:"agents,omitempty"`
	Problem     string          `json:"problem,omitempty"`
	// UnknownRegion says that the coordinators did not know the region when they last answered.
	UnknownRegion bool `json:"unknown_region,omitempty"`
	// NoRules says why the coordinators last answered that they have no rules for this region yet, or is empty.
	NoRules string `json:"no_rules,omitempty"`
	// CoordinatorProtocol is the newest cluster version that the coordinator knew when it last answered.
	CoordinatorProtocol quota.ClusterVersion `json:"coordinator_protocol,omitempty"`
}

// New returns a loop that is not running.
func New(cfg Config) *Uplink {
	if cfg.Credentials == nil {
		cfg.Credentials = insecure.NewCredentials()
	}
	if cfg.Leave <= 0 {
		cfg.Leave = 2 * time.Second
	}
	if cfg.StoreTimeout <= 0 {
		cfg.StoreTimeout = time.Second
	}
	if cfg.names == nil {
		cfg.names = dns.System()
	}
	if cfg.Clocks == nil {
		cfg.Clocks = ReadClocks
	}
	u := &Uplink{cfg: cfg, metrics: newMetrics(cfg.Registerer), urgent: make(chan struct{}, 1), problems: problemLog{log: cfg.Logger}}
	u.leader = &leader{u: u, endpoints: newEndpoints(cfg.Coordinators), spares: spares{}, began: time.Now()}
	u.download.due = make(chan struct{}, 1)
	u.prepared = make(chan struct{}, 1)
	u.rounds, u.follower.rerouted = newRounds(u), make(chan struct{}, 1)
	u.status.Store(&Status{Phase: lease.Connecting})
	u.loop = agentloop.New(agentloop.Config{
		Keeper: lease.Config{Region: cfg.Region, Agent: cfg.Agent, Timing: cfg.Timing, Rand: rand.Float64, Eager: true},
		Link:   u.leader, Store: cfg.Store, Local: cfg.Local, Demand: cfg.Demand, Events: u.events(),
		Prepare: u.rounds.prepare,
		Time:    cfg.Time, Fence: cfg.Fence,
		Clocks: u.readNow, WithTimeout: u.withStoreTimeout, StoreTimeout: cfg.StoreTimeout,
	})
	u.dryRuns = newDryRuns(&u.cfg)
	return u
}

// Urgent makes the loop report at once. It never blocks.
func (u *Uplink) Urgent() { signal(u.urgent) }

// Status returns what the loop knows now.
func (u *Uplink) Status() Status { return *u.status.Load() }

const (
	// poll is how often a loop without Config.Changed looks for changed usage, and for a new configuration.
	poll = 50 * time.Millisecond
	// maxSleep lets the loop find the usage of local-first rate limits before its report is due, a second later.
	maxSleep = time.Second
)

// Run syncs until ctx ends, then reports one last time that this agent leaves. It returns when all
// its goroutines have ended. Stop counting in Demand before ctx ends, so that the last report is
// complete.
func (u *Uplink) Run(ctx context.Context) error {
	defer u.dryRuns.wait()
	defer u.leader.Close(nil)
	var beside sync.WaitGroup
	beside.Go(func() { u.downloadConfigs(ctx) })
	if u.cfg.Dial == nil {
		beside.Go(func() { u.cfg.names.KeepFresh(ctx, func() []string { return u.cfg.Coordinators }) })
	}
	if u.cfg.Blocks != nil {
		beside.Go(func() { u.followBlocks(ctx) })
	}
	if u.cfg.Offenders != nil {
		beside.Go(func() { u.reportOffenders(ctx) })
	}
	if u.rounds != nil {
		beside.Go(func() { u.rounds.run(ctx) })
		beside.Go(func() { u.rounds.poll(ctx) })
		beside.Go(func() { u.rounds.inquire(ctx) })
	}
	for ctx.Err() == nil {
		wait := u.turn(ctx)
		u.publish()
		u.sleep(ctx, wait)
	}
	beside.Wait()
	u.leave(context.WithoutCancel(ctx))
	return nil
}

// turn steps the loop until it rests again, so through a whole sync if one is due. It returns when the next turn is due.
func (u *Uplink) turn(ctx context.Context) quota.Micros {
	for {
		wait := u.loop.Step(ctx)
		if u.loop.Resting() {
			return wait
		}
		if wait > 0 {
			u.sleep(ctx, wait)
		}
	}
}

// sleep returns after wait, or when the loop may have something to do before.
func (u *Uplink) sleep(ctx context.Context, wait quota.Micros) {
	longest := maxSleep
	if u.cfg.Changed == nil {
		longest = poll
	}
	timer := time.NewTimer(min(wait.Duration(), longest))
	defer timer.Stop()
	select {
	case <-ctx.Done():
	case <-timer.C:
	case <-u.leader.changed():
	case <-u.prepared:
	case <-u.cfg.Changed:
	case <-u.urgent:
		u.loop.Urgent()
	}
}

// leave sends the last report. It tries up to three times, because a redirect or a dead connection costs one attempt. The
// session goes on for some seconds, so the region keeps its leases if its only agent restarts.
func (u *Uplink) leave(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, u.cfg.Leave)
	defer cancel()
	// Budgets come first: a region that is being removed is gone when its session ends.
	half, cancelHalf := context.WithTimeout(ctx, u.cfg.Leave/2)
	defer cancelHalf()
	booked := u.rounds.leave(half)
	for range 3 {
		u.loop.Leave(u.cfg.StoreEnds)
		if u.turn(ctx); u.syncErr == nil || ctx.Err() != nil {
			break
		}
	}
	if !booked && !u.rounds.leave(ctx) { // the report may have found the leader
		u.cfg.Logger.Warn("stopped before all budgets were booked; " +
			"another agent will book the usage stored in the region's Redis")
		_ = u.rounds.SaveToStore(ctx) // logLoss names what is left
		u.rounds.logLoss()
	}
	u.publish()
	if u.syncErr != nil {
		u.cfg.Logger.Warn("stopped without notifying the coordinator, which will detect it within the session TTL",
			"err", u.syncErr)
	}
}

func (u *Uplink) readNow() lease.Clock {
	mono, boot, realtime := u.cfg.Clocks()
	return lease.Clock{Mono: mono, Boot: boot, Real: realtime}
}

// pause waits for d, or until ctx ends.
func pause(ctx context.Context, d quota.Micros) error {
	timer := time.NewTimer(d.Duration())
	defer timer.Stop()
	select {
	case <-timer.C:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
