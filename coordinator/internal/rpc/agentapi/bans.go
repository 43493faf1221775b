package agentapi

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/core/strikes"
	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Offenders counts strikes (denials that lead to a ban) while this node is the leader.
type Offenders struct {
	started time.Time

	mu      sync.Mutex
	term    uint64 // the Raft term that counter belongs to
	counter *strikes.Counter
}

func newOffenders() *Offenders { return &Offenders{started: time.Now(), counter: strikes.New()} }

func (o *Offenders) now() time.Duration { return time.Since(o.started) }

// withCounter calls fn with the lock held.
func (o *Offenders) withCounter(fn func(now time.Duration, c *strikes.Counter)) {
	o.mu.Lock()
	defer o.mu.Unlock()
	fn(o.now(), o.counter)
}

// enterTerm discards the strikes of earlier terms, because another leader may have pardoned them.
func (o *Offenders) enterTerm(term uint64) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if term > o.term {
		o.term = term
		o.counter = strikes.New()
	}
}

// Pardon resets the strikes of the matching keys.
func (o *Offenders) Pardon(includes func(quota.Key) bool) {
	o.withCounter(func(now time.Duration, c *strikes.Counter) { c.Pardon(now, includes) })
}

type bansService struct {
	quoratev1.UnimplementedBansServer
	node      rpc.Node
	callers   rpc.Callers
	offenders *Offenders
}

// ReadBanClock implements quoratev1.BansServer.
func (s bansService) ReadBanClock(
	context.Context, *quoratev1.ReadBanClockRequest,
) (*quoratev1.ReadBanClockResponse, error) {
	return &quoratev1.ReadBanClockResponse{NowMs: s.offenders.now().Milliseconds()}, nil
}

// ReportOffenders implements quoratev1.BansServer.
func (s bansService) ReportOffenders(
	ctx context.Context, req *quoratev1.ReportOffendersRequest,
) (*quoratev1.ReportOffendersResponse, error) {
	sender := req.GetSender()
	if err := s.callers.CheckAgent(ctx, sender.GetRegion(), sender.GetAgent()); err != nil {
		return nil, err
	}
	var set *rules.Set
	var cluster string
	var term uint64
	err := s.node.Read(ctx, func(v rpc.View) {
		set = v.Ledger.Current().Rules()
		cluster = v.Ledger.Cluster()
		term = v.Ledger.Term()
	})
	if err != nil {
		return nil, rpc.ToStatus(s.node, err)
	}
	if sender.GetCluster() != cluster {
		return nil, rpc.ToStatus(s.node,
			fmt.Errorf("%w: this is cluster %s, not %q", rpc.ErrSender, cluster, sender.GetCluster()))
	}
	s.offenders.enterTerm(term)
	limits := banningLimits(set)
	for _, m := range req.GetOffenders() {
		// The agent's rules may differ from the leader's, which are authoritative.
		if l, canBan := limits[limitName{string(m.GetRule()), string(m.GetLimit())}]; canBan {
			s.count(l, m)
		}
	}
	return &quoratev1.ReportOffendersResponse{}, nil
}

// count records an offender's denials. It ignores a key that the limit could not have denied.
func (s bansService) count(l banningLimit, m *quoratev1.Offender) {
	key := quota.Key(m.GetKey())
	if !l.rule.CanBan(key) {
		return
	}
	o := quota.Offender{Key: key, Rule: l.rule.ID, Limit: l.Name, Shadow: m.GetShadow() || l.rule.Shadow}
	s.offenders.withCounter(func(now time.Duration, c *strikes.Counter) {
		for _, ms := range m.GetDeniedAtMs() {
			c.Add(now, o, *l.Ban, time.Duration(ms)*time.Millisecond)
		}
	})
}

// limitName identifies a limit by its rule's ID and its own name.
type limitName struct{ rule, limit string }

// banningLimit is a limit that has `ban`.
type banningLimit struct {
	*rules.Limit
	rule *rules.Rule
}

func banningLimits(set *rules.Set) map[limitName]banningLimit {
	all := map[limitName]banningLimit{}
	for _, r := range set.Rules() {
		for i := range r.Limits {
			if l := &r.Limits[i]; l.Ban != nil {
				all[limitName{r.ID, l.Name}] = banningLimit{l, r}
			}
		}
	}
	return all
}

const (
	// maxBans is how many bans can be in effect. They do not count towards ledger.MaxBlocks.
	maxBans = 10_000
	// banInterval is how often bans are committed. They are batched because every change makes each agent rebuild its
	// block index.
	banInterval = time.Second
	// banTimeout is the timeout for committing one round of bans.
	banTimeout = 5 * time.Second
)

// banLoop commits the bans that are due.
type banLoop struct {
	node      rpc.Node
	clock     rpc.Clock
	log       *slog.Logger
	offenders *Offenders
	feed      *BlockFeed
	metrics   metrics
}

// StartBanning starts a loop that commits bans as they become due. stop waits for the loop to exit.
func (s *Service) StartBanning() (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var loop sync.WaitGroup
	loop.Go(func() {
		tick := time.NewTicker(banInterval)
		defer tick.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
				s.bans.banDue(ctx)
			}
		}
	})
	return func() {
		cancel()
		loop.Wait()
	}
}

// banDue commits the bans that are due, with one Raft log entry per limit.
func (s banLoop) banDue(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, banTimeout)
	defer cancel()
	due, blocks := s.takeDue(ctx)
	if len(due) == 0 {
		return
	}
	now, err := s.clock.Now(ctx)
	if err != nil {
		s.dismiss(due)
		return
	}
	start, err := s.clock.Start(ctx)
	if err != nil {
		s.dismiss(due)
		return
	}
	plan := planBans(due, blocks, start) // a ban that has ended for the agents must not prevent the next one
	s.dismiss(plan.alreadyBanned)
	s.dismiss(plan.refused)
	if n := len(plan.refused); n > 0 {
		s.metrics.bansRefused.Add(float64(n))
		s.log.Warn("the maximum number of bans is reached; the rate limits still apply", "clients", n, "bans", maxBans)
	}
	var commits sync.WaitGroup
	for _, batch := range plan.batches {
		commits.Go(func() { s.ban(ctx, batch, banOp(batch, now, start)) })
	}
	commits.Wait()
}

// takeDue returns the verdicts that are due, and the current blocks. It takes the verdicts after the leadership check,
// so that a pardon during the check is honoured.
func (s banLoop) takeDue(ctx context.Context) (due []strikes.Verdict, blocks ledger.Blocks) {
	var hasDue bool
	s.offenders.withCounter(func(_ time.Duration, c *strikes.Counter) { hasDue = c.HasDue() })
	if !hasDue {
		return nil, blocks
	}
	err := s.node.Read(ctx, func(v rpc.View) { blocks = v.Ledger.Blocks() })
	s.offenders.withCounter(func(_ time.Duration, c *strikes.Counter) { due = c.TakeDue() })
	if err != nil { // this node is no longer the leader
		s.dismiss(due)
		return nil, blocks
	}
	return due, blocks
}

// dismiss resets the strikes for verdicts that are not committed.
func (s banLoop) dismiss(verdicts []strikes.Verdict) {
	s.offenders.withCounter(func(now time.Duration, c *strikes.Counter) {
		for _, v := range verdicts {
			c.Restart(now, v.Offender)
		}
	})
}

// banPlan sorts verdicts by outcome.
type banPlan struct {
	// batches groups the verdicts to commit by all their fields except Key.
	batches                map[strikes.Verdict][]strikes.Verdict
	alreadyBanned, refused []strikes.Verdict
}

// planBans decides which verdicts to commit. It never changes an active ban, and the first verdict for a key wins.
func planBans(due []strikes.Verdict, blocks ledger.Blocks, now quota.Micros) banPlan {
	banned := map[quota.Key]bool{}
	for b := range blocks.At(now) {
		if rules.IsBan(b.Key) {
			banned[b.Key] = true
		}
	}
	plan := banPlan{batches: map[strikes.Verdict][]strikes.Verdict{}}
	for _, v := range due {
		group := v
		group.Key = ""
		switch {
		case v.Shadow:
			plan.batches[group] = append(plan.batches[group], v)
		case banned[v.Key]:
			plan.alreadyBanned = append(plan.alreadyBanned, v)
		case len(banned) >= maxBans:
			plan.refused = append(plan.refused, v)
		default:
			banned[v.Key] = true
			plan.batches[group] = append(plan.batches[group], v)
		}
	}
	return plan
}

// ban commits a batch of verdicts that differ only in their keys. In shadow mode it only logs them.
func (s banLoop) ban(ctx context.Context, batch []strikes.Verdict, op ledger.SetBlocks) {
	rule := billing.OneLine(batch[0].Rule)
	log := s.log.With("rule", rule, "for", batch[0].Ban.For.String())
	if batch[0].Shadow {
		s.metrics.bans.WithLabelValues(rule, "shadow").Add(float64(len(batch)))
		logEach(log, "clients would be banned without shadow mode", op.Add)
		return
	}
	err := s.node.Edit(ctx, op, func(rpc.View, ledger.Result) {})
	s.feed.Announce() // even after an error, because the edit may have been committed
	if err != nil {
		s.dismiss(batch)
		log.Warn("clients may not have been banned; their strikes are reset", "keys", rpc.FirstKeys(op.Add), "error", err)
		return
	}
	s.metrics.bans.WithLabelValues(rule, "enforced").Add(float64(len(batch)))
	logEach(log, "clients are banned", op.Add)
}

// logEach logs all keys, over as many lines as needed. In shadow mode the log is the only record of them.
func logEach(log *slog.Logger, message string, keys []quota.Key) {
	for chunk := range slices.Chunk(keys, rpc.LoggedKeys) {
		log.Info(message, "keys", rpc.FirstKeys(chunk))
	}
}

// BanAuthor is the Origin.Who of a rule's bans.
func BanAuthor(ruleID string) string { return billing.OneLine("rule " + ruleID) }

// banOp returns the operation for bans that begin at start. now is the confirmed time.
func banOp(batch []strikes.Verdict, now, start quota.Micros) ledger.SetBlocks {
	first := batch[0]
	reason := "banned " + first.Ban.String()
	if first.Limit != "" {
		reason += ", by the limit " + first.Limit
	}
	op := ledger.SetBlocks{
		Now:   now,
		Until: int64((start + quota.MicrosOf(first.Ban.For)) / quota.Second),
		Origin: ledger.Origin{
			Time: rpc.WallClock(), Who: BanAuthor(first.Rule), Proven: true, Message: billing.OneLine(reason),
		},
	}
	for _, v := range batch {
		op.Add = append(op.Add, v.Key)
	}
	return op
}
