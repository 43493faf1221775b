package decider

import (
	"context"
	"errors"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/decider/internal/outage"
	"github.com/quorate/quorate/regional/core/decider/internal/remotecharge"
	"github.com/quorate/quorate/regional/enforce"
)

// This file connects remote charges to the sync loop, and pays those of other regions. remote_charge.go has the stage
// that makes them.

// RemoteConfig sets up remote charges. All fields are required, and no function may block. It is for quorate's own use.
type RemoteConfig struct {
	// Process differs between any two agent processes.
	Process uint64
	// Now reads the monotonic clock of decisions.
	Now func() time.Duration
	// TimeLeft returns the time until the caller's deadline. It is called only if ctx has one.
	TimeLeft func(ctx context.Context) time.Duration
	// Send has Remote.Unsent called soon, and Pay has Remote.Pay called soon.
	Send, Pay func()
	// Count is told how each charge has ended: "paid", "denied", "declined" or "unanswered". It is "lost" for a payment
	// that has admitted no request, and "paid_for_other" for one that this region has made. A hit that
	// is admitted without the store before its payment is a "credit", which later is "repaid" or "waived".
	Count func(id quota.ChargeID, outcome string)
}

// Remote is an enforcer's remote charges. It is safe for concurrent use, and for quorate's own use.
type Remote struct {
	cfg       RemoteConfig
	e         *Enforcer
	client    *remotecharge.Client
	inbox     remotecharge.Inbox
	reserves  remotecharge.Reserves
	risks     remotecharge.Risks
	ahead     remotecharge.LeasesAhead
	unpaid    *remotecharge.UnpaidHits
	approvals *remotecharge.Approvals
	// spent has the keys that have denied a request, and had too few tokens in all regions together.
	spent remotecharge.KeyTimes
	// These have the keys of denied charges without a session, by whether the region's own tally was asked.
	deniedByTally, deniedByOthers remotecharge.KeyTimes
	// threats has those of them that have then denied their request.
	threats remotecharge.KeyTimes
}

// Remote returns the enforcer's remote charges, nil without Config.Remote.
func (e *Enforcer) Remote() *Remote { return e.remote }

func newRemote(e *Enforcer, cfg *RemoteConfig) *Remote {
	if cfg == nil {
		return nil
	}
	client := remotecharge.NewClient(cfg.Process)
	return &Remote{
		cfg: *cfg, e: e, client: client,
		unpaid:    remotecharge.NewUnpaidHits(e.cfg.MaxLocalKeys, client),
		approvals: remotecharge.NewApprovals(e.cfg.MaxLocalKeys),
	}
}

// SetUp says whether the leader can be reached. If not, requests make no charges.
func (r *Remote) SetUp(isUp bool) { r.client.SetUp(isUp) }

// Unsent returns the charges and results for the leader, each once.
func (r *Remote) Unsent() quota.RemoteCharges {
	r.unpaid.Repay(r.cfg.Now(), repayer{r})
	charges := r.client.Unsent(r.cfg.Now())
	for i := range charges {
		c := &charges[i]
		mayBeStranded := c.StoreFailed || c.Purpose != quota.ForRequest
		c.StoreFailed = mayBeStranded && r.e.outage.State(r.cfg.Now()) != outage.Healthy
	}
	return quota.RemoteCharges{Charges: charges, Results: r.inbox.Unsent()}
}

// Receive takes a message of the leader. It calls wake with the Wait.Keys of the requests that have their result.
func (r *Remote) Receive(m quota.RemoteCharges, wake func(quota.Key)) {
	for _, res := range m.Results {
		if res.Outcome == quota.ChargeDebited {
			r.noteApproval(res.ID)
			r.cfg.Count(res.ID, "paid_for_other")
			continue
		}
		c := r.client.Answer(res)
		if c == nil {
			if res.Outcome == quota.ChargePaid {
				r.cfg.Count(res.ID, "lost")
			}
			continue
		}
		if res.Outcome == quota.ChargeApproved {
			r.noteApproval(res.ID)
		}
		wake(c.Signal())
	}
	if len(m.Charges) > 0 {
		r.inbox.Add(r.cfg.Now(), m.Charges)
		r.cfg.Pay()
	}
}

// Pay decides the charges that other regions have sent, and returns when none is left. Only one call may run at a time.
func (r *Remote) Pay(ctx context.Context) {
	defer r.cfg.Send() // Next may have declined some
	for ctx.Err() == nil {
		c, ok := r.inbox.Next(r.cfg.Now())
		if !ok {
			return
		}
		r.inbox.Answer(r.pay(ctx, c))
		r.cfg.Send()
	}
}

// pay takes the cost from the region's bucket, unless that would touch its reserve. No policy and no fallback pays.
func (r *Remote) pay(ctx context.Context, c quota.RemoteCharge) quota.ChargeResult {
	id := c.ID
	s := r.e.snap.Load()
	if !r.mayPay(s, c) {
		return quota.ChargeResult{ID: id, Outcome: quota.ChargeDeclined}
	}
	use := remotecharge.Use{Now: r.cfg.Now(), Key: id.Key, Limit: c.Limit}
	clocks := r.e.clocks(s)
	ask := bucket.Ask{Key: id.Key, Standing: s.StandingAt(id.Key, clocks.Store, clocks.Wall), Mode: bucket.ModeDeny}
	reserve := r.reserves.ForCharge(use, ask.Standing.Burst, r.e.agents())
	if reserve > 0 {
		probe := r.take(ctx, s, id, ask)
		if probe.Bucket.Level-id.Cost < reserve {
			probe.Bucket.Reserve = reserve
			return probe
		}
	}
	ask.Cost = id.Cost
	res := r.take(ctx, s, id, ask)
	if res.Outcome == quota.ChargePaid {
		r.reserves.Paid(use, id.Cost)
		r.cfg.Count(id, "paid_for_other")
	}
	res.Bucket.Reserve = r.reserves.ForCharge(use, ask.Standing.Burst, r.e.agents())
	return res
}

// mayPay reports whether a charge is for this session, and for a limit that the store enforces as the sender knows it.
func (r *Remote) mayPay(s *snapshot, c quota.RemoteCharge) bool {
	if s == nil || s.borrowed || s.Unknown {
		return false
	}
	if r.e.outage.Down() || r.e.outage.IsCatchingUp(r.cfg.Now()) {
		return false
	}
	if debt := r.e.outage.DebtOf(c.ID.Key); debt.Local || debt.Unsent {
		return false
	}
	_, limit := s.Set.LimitOf(c.ID.Key)
	if limit == nil || !isStrictRate(limit) || limit.Capacity != c.Limit {
		return false
	}
	return c.ID.Session == r.e.view.Load().Region.Session
}

// take sends one ask to the store. A probe is never ChargePaid.
func (r *Remote) take(ctx context.Context, s *snapshot, id quota.ChargeID, ask bucket.Ask) quota.ChargeResult {
	take := enforce.Take{Incarnation: s.Incarnation, Config: s.Version, Asks: []bucket.Ask{ask}, Patient: true}
	res, err := r.e.callStore(ctx, take)
	if err != nil && ask.Cost > 0 && !errors.Is(err, enforce.ErrStale) {
		r.cfg.Count(id, "unanswered") // the store may have charged it
	}
	if err != nil || res.Verdicts[0].Holding == bucket.Denied {
		return quota.ChargeResult{ID: id, Outcome: quota.ChargeDeclined}
	}
	outcome := quota.ChargeDenied
	if res.Admitted && ask.Cost > 0 {
		outcome = quota.ChargePaid
	}
	return quota.ChargeResult{ID: id, Outcome: outcome, Bucket: stateOf(&res.Verdicts[0], res.Now)}
}

func stateOf(v *bucket.Verdict, at quota.Micros) quota.BucketState {
	return quota.BucketState{Level: v.Level, Burst: v.Capacity.Burst, Epoch: v.Epoch, At: at}
}

// isStrictRate reports whether a limit is a rate limit that the regions divide.
func isStrictRate(l *rules.Limit) bool { return !l.Whole && (isBucket(l) || isWindow(l)) }

// isWindow reports whether a limit is a rate limit with a fixed or sliding window.
func isWindow(l *rules.Limit) bool { return (l.Window > 0 || l.InFixedWindows()) && !l.IsBudget() }

// isStrictBucket reports whether a limit is a token bucket that the regions divide.
func isStrictBucket(l *rules.Limit) bool { return !l.Whole && isBucket(l) }

// isBucket reports whether a limit is a rate limit with a token or leaky bucket.
func isBucket(l *rules.Limit) bool {
	return l.Window == 0 && !l.InFixedWindows() && l.Rate.Tokens > 0 && !l.IsBudget()
}
