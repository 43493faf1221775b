package rpc

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/strikes"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// offenders counts strikes (denials that lead to a ban) while this node is the leader.
type offenders struct {
	started time.Time

	mu      sync.Mutex
	term    uint64 // the Raft term that counter belongs to
	counter *strikes.Counter
}

func newOffenders() *offenders { return &offenders{started: time.Now(), counter: strikes.New()} }

func (o *offenders) now() time.Duration { return time.Since(o.started) }

// withCounter calls fn with the lock held.
func (o *offenders) withCounter(fn func(now time.Duration, c *strikes.Counter)) {
	o.mu.Lock()
	defer o.mu.Unlock()
	fn(o.now(), o.counter)
}

// advanceTerm discards the strikes of earlier terms, because another leader may have pardoned them.
func (o *offenders) advanceTerm(term uint64) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if term > o.term {
		o.term = term
		o.counter = strikes.New()
	}
}

// pardon resets the strikes of the matching keys.
func (o *offenders) pardon(includes func(quota.Key) bool) {
	o.withCounter(func(now time.Duration, c *strikes.Counter) { c.Pardon(now, includes) })
}

type bansService struct {
	quoratev1.UnimplementedBansServer
	*Server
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
	if err := s.isAgent(ctx, agentID{sender.GetRegion(), sender.GetAgent()}); err != nil {
		return nil, err
	}
	var set *rules.Set
	var cluster string
	var term uint64
	err := s.node.Read(ctx, func(v View) {
		set = v.Ledger.Current().Rules()
		cluster = v.Ledger.Cluster()
		term = v.Ledger.Term()
	})
	if err != nil {
		return nil, s.toStatus(err)
	}
	if sender.GetCluster() != cluster {
		return nil, s.toStatus(fmt.Errorf("%w: this is cluster %s, not %q", ErrSender, cluster, sender.GetCluster()))
	}
	s.offenders.advanceTerm(term)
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
