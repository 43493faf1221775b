package uplink

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/lease"
)

// Store is what the loop needs of the region's store. Every call returns by the deadline of its
// context. The errors of package bucket mean that nothing was changed. After any other error the
// outcome is unknown.
type Store interface {
	State(ctx context.Context) (bucket.State, error)
	// Replaced returns the incarnation that this process itself saw end at its configured address
	// before the current one began, empty if it saw none.
	Replaced() string
	Renew(ctx context.Context, incarnation string, session quota.SessionID, deadline, trust quota.Micros) error
	MarkFirst(ctx context.Context, incarnation string) error
	Drop(ctx context.Context, session quota.SessionID) error
	// Apply applies assignments, each once, and returns an answer for each one that is applied. The
	// error joins the reasons why others are not.
	Apply(ctx context.Context, incarnation string, asks []bucket.ApplyAsk) ([]quota.Applied, error)
}

// Region takes what the coordinator says about the region as a whole.
type Region interface {
	// Adopt makes c the region's configuration, in the store and for decisions.
	// An error means that it was not adopted; the coordinator will offer it again.
	Adopt(ctx context.Context, incarnation string, c quota.Config) error
	// Config returns the version of the configuration that decisions use, 0 without one.
	Config() uint64
	// Standing returns the standing share of a key under the adopted configuration, and the level of
	// its bucket if that has no record in this incarnation. A key that no rule counts has no share.
	// now is a time on the store's clock that has passed in this incarnation.
	Standing(incarnation string, k quota.Key, now quota.Micros) bucket.Standing
	// Saw takes the region's state, as it was read or has been renewed since, and the number of its
	// agents that are alive (0: not known).
	Saw(s bucket.State, agents int)
	// Away returns what is known of sleeping standing shares, and the newest known version of the
	// configuration; ok is false while the store answers. Asleep and Ahead take what the coordinator answers.
	// Ahead must not store the configuration: the region may not adopt it yet.
	Away() (known quota.Asleep, config uint64, ok bool)
	Asleep(quota.Asleep)
	Ahead(quota.Config) error
	// Elsewhere takes the tokens that keys have outside of the region.
	Elsewhere([]quota.Elsewhere)
	// Levels returns what the region has left of some keys, without those that no rule counts.
	Levels(context.Context, []quota.Key) ([]quota.Level, error)
}

// Demand counts what the region needs from the coordinator. It is safe for concurrent use.
type Demand interface {
	Changed() int
	Collect(now quota.Micros) []quota.Usage
	Return([]quota.Usage)
}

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
	// Leave bounds the last report at shutdown. Default 2 s.
	Leave time.Duration
	// StoreTimeout bounds one call of the store. Default 1 s.
	StoreTimeout time.Duration

	// Dial opens the connection to a coordinator; default is TCP. Clocks reads the machine's clocks;
	// default is ReadClocks. Tests with virtual time replace both.
	Dial   func(ctx context.Context, address string) (net.Conn, error)
	Clocks func() (mono, boot, realtime quota.Micros)

	Store Store
	// StoreEnds says that the store ends with this process. Then the session ends, too.
	StoreEnds bool
	Local     Region
	Demand    Demand
	Activity  Activity // may be nil
	Budgets   *Budgets // nil if budgets stay on leases
	Blocks    Blocks   // may be nil
	// Obstacle returns why the cluster should not get budgets yet, "" for no reason. It may be nil.
	Obstacle func() string

	Logger     *slog.Logger
	Registerer prometheus.Registerer
}

// Uplink is the sync loop. Its methods other than Run are safe for concurrent use.
type Uplink struct {
	Waiters
	cfg      Config
	keeper   *lease.Keeper
	metrics  *metrics
	rounds   *rounds // nil without Config.Budgets
	follower follower
	began    time.Time
	urgent   chan struct{} // holds one token
	status   atomic.Pointer[Status]

	// Only the goroutine of Run uses these fields.
	link           *link
	endpoints      endpoints
	applied        map[quota.Key]quota.Applied
	confirm        bool          // a sync is due, to confirm something or to ask for it again
	hasUrgent      bool          // some key needs the coordinator now
	newlyApplied   bool          // something was applied since the last message
	confirmAt      quota.Micros  // when to set confirm, on the monotonic clock; 0 for never
	reportedBeside []quota.Usage // reported beside the open sync, until that is answered
	seen           bucket.State  // as read for the last sync
	config         uint64        // the configuration that decisions used when last seen
	loggedAt       time.Time     // when a problem was last logged
	unlogged       int           // problems since then that were not logged
	others         []string      // the texts of some of them
	last           Status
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
	// NoRules says why the coordinators had no rules when they last answered. It is empty if they had some.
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
	if cfg.Clocks == nil {
		cfg.Clocks = ReadClocks
	}
	u := &Uplink{
		cfg: cfg, metrics: newMetrics(cfg.Registerer), began: time.Now(),
		keeper:    lease.New(lease.Config{Region: cfg.Region, Agent: cfg.Agent, Timing: cfg.Timing, Rand: rand.Float64}),
		urgent:    make(chan struct{}, 1),
		endpoints: newEndpoints(cfg.Coordinators),
		applied:   make(map[quota.Key]quota.Applied),
		last:      Status{Phase: lease.Connecting},
	}
	u.rounds, u.follower.rerouted = newRounds(u), make(chan struct{}, 1)
	u.status.Store(&Status{Phase: lease.Connecting})
	cfg.Demand.Collect(u.readNow().Mono) // the first report is about the time from now on
	return u
}

// Urgent makes the loop report at once. It never blocks.
func (u *Uplink) Urgent() {
	select {
	case u.urgent <- struct{}{}:
	default:
	}
}

// Status returns what the loop knows now.
func (u *Uplink) Status() Status { return *u.status.Load() }

// poll is how often the loop looks for changed usage. The keeper decides when to report it.
const poll = 50 * time.Millisecond

// Run syncs until ctx ends, then reports one last time that this agent leaves. It returns when all
// its goroutines have ended. Stop counting in Demand before ctx ends, so that the last report is
// complete.
func (u *Uplink) Run(ctx context.Context) error {
	defer u.disconnect()
	var beside sync.WaitGroup
	if u.cfg.Blocks != nil {
		beside.Go(func() { u.followBlocks(ctx) })
	}
	if u.rounds != nil {
		beside.Go(func() { u.rounds.run(ctx) })
		beside.Go(func() { u.rounds.poll(ctx) })
	}
	timer := time.NewTimer(0)
	defer timer.Stop()
	for ctx.Err() == nil {
		now := u.readNow()
		u.follow()
		if u.confirmAt > 0 && now.Mono >= u.confirmAt {
			u.confirmAt, u.confirm = 0, true // the answer repeats what was not confirmed
		}
		wait := u.keeper.NextSync(now, lease.Pending{
			Usage: u.cfg.Demand.Changed() > 0, Urgent: u.hasUrgent, Applied: u.confirm,
		}).Duration()
		if wait == 0 {
			_ = u.sync(ctx) // the schedule and the log have its error already
			u.observe()
			continue
		}
		timer.Reset(min(wait, poll))
		select {
		case <-ctx.Done():
		case <-timer.C:
		case <-u.urgent:
			u.hasUrgent = true
		case <-u.linkWake():
			u.pushed(ctx)
		}
		u.observe()
	}
	beside.Wait()
	u.leave(context.WithoutCancel(ctx))
	return nil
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
	u.keeper.Leave(u.readNow(), u.cfg.StoreEnds)
	var err error
	for range 3 {
		if err = u.sync(ctx); err == nil || ctx.Err() != nil {
			break
		}
	}
	if !booked && !u.rounds.leave(ctx) { // the report may have found the leader
		u.cfg.Logger.Warn("left before all budgets were booked; another agent books what the region's Redis has")
	}
	u.observe()
	if err != nil {
		u.cfg.Logger.Warn("left without telling the coordinator; it notices by itself within the session's TTL", "err", err)
	}
}

// linkWake is ready when the link has a message or has ended. Without a link it is nil, so never.
func (u *Uplink) linkWake() <-chan struct{} {
	if u.link == nil {
		return nil
	}
	return u.link.wake
}

// pushed handles one message that arrives between two syncs: a push, or the end of the stream. More
// messages wake the loop again, but a sync that is due goes first: a slow store must not delay the
// renewal of the session.
func (u *Uplink) pushed(ctx context.Context) {
	m, lost, err := u.link.take()
	u.confirm = u.confirm || lost
	if err != nil {
		u.broken(err)
		return
	}
	if m == nil {
		return
	}
	if err := u.answer(ctx, *m); err != nil && !errors.Is(err, lease.ErrNotAsked) {
		u.problem(err)
	}
}

// broken closes the link because of err.
func (u *Uplink) broken(err error) {
	u.disconnect()
	if to := redirected(err); to != "" {
		u.endpoints.leader = to
		u.keeper.Redirected(u.readNow())
		return
	}
	if strings.Contains(err.Error(), "max_age") { // coordinators end old connections
		u.keeper.Redirected(u.readNow())
		return
	}
	u.keeper.Failed(u.readNow())
	u.problem(err)
}

func (u *Uplink) disconnect() {
	if u.link != nil {
		u.rounds.disconnected()
		u.follower.route.Store(nil)
		u.link.close()
		u.link = nil
	}
}

// connected returns the link, and opens one if there is none.
func (u *Uplink) connected(ctx context.Context) (*link, error) {
	if u.link != nil {
		return u.link, nil
	}
	l, err := u.connect(ctx, u.endpoints.next())
	if err != nil {
		return nil, err
	}
	u.link = l
	return l, nil
}

// logInterval is the least time between two log lines about problems. While the coordinator is away
// every attempt fails, with another text for each node.
const logInterval = 10 * time.Second

// maxOthers is how many different problems the next line also has. Each coordinator may have another one.
const maxOthers = 4

func (u *Uplink) problem(err error) {
	if errors.Is(err, context.Canceled) {
		return
	}
	u.last.Problem = err.Error()
	if time.Since(u.loggedAt) < logInterval {
		if u.unlogged++; !slices.Contains(u.others, err.Error()) && len(u.others) < maxOthers {
			u.others = append(u.others, err.Error())
		}
		return
	}
	u.cfg.Logger.Warn("cannot renew the session of the region", "err", err, "phase", string(u.last.Phase), "more_since_last_line", u.unlogged, "among_them", u.others)
	u.loggedAt, u.unlogged, u.others = time.Now(), 0, nil
}

// observe publishes the phase and logs when it changes.
func (u *Uplink) observe() {
	now := u.last
	now.Phase = u.keeper.Phase(u.readNow())
	now.Coordinator = ""
	if u.link != nil {
		now.Coordinator = u.link.endpoint
	}
	if now.Phase != u.last.Phase {
		u.cfg.Logger.Info("session "+string(now.Phase), "was", u.last.Phase, "session", uint64(now.Session),
			"coordinator", now.Coordinator, "agents", now.Agents)
		if now.Phase == lease.Connected {
			u.loggedAt = time.Time{} // the next problem is news
		}
		u.metrics.phase(now.Phase)
	}
	u.last = now
	if now != *u.status.Load() {
		u.status.Store(&now)
	}
}

func (u *Uplink) readNow() lease.Clock {
	mono, boot, realtime := u.cfg.Clocks()
	return lease.Clock{Mono: mono, Boot: boot, Real: realtime}
}

// timed runs f with the store's timeout.
func (u *Uplink) timed(ctx context.Context, verb string, f func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, u.cfg.StoreTimeout)
	defer cancel()
	if err := f(ctx); err != nil {
		return fmt.Errorf("%s: %w", verb, err)
	}
	return nil
}
