package settle

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

// copyingAgent returns a connected settler that refunds early. Its clock advances by copyAfter with each reading.
func (r *region) copyingAgent(earlyRefunds *int) *Settler {
	s := r.agent()
	r.connect(s)
	var now quota.Micros
	s.cfg.Now = func() quota.Micros {
		now += copyAfter
		return now
	}
	s.cfg.Wall = func() quota.Micros { return r.wall }
	s.cfg.MayCopy = func() bool { return true }
	plan := s.cfg.Plan
	s.cfg.Plan = func(req enforce.Request, partitions int) (Plan, error) {
		if r.rand.Float64() < r.loses/2 { // it has charges in memory
			return cannotPlan(req, partitions)
		}
		return plan(req, partitions)
	}
	s.cfg.RefundRates = func(enforce.Request) bool {
		*earlyRefunds++
		return true
	}
	return s
}

func budgetRefund() enforce.Request {
	req := job("a", 5)
	req.Descriptors[0].Refund = true
	req.Accounts = []enforce.Account{{Key: "d|job=a"}}
	return req
}

func TestACopiedSettlementSurvivesAKill(t *testing.T) {
	for seed := range uint64(20) {
		r := newRegion(seed)
		r.loses = 1
		killed := r.copyingAgent(new(int))
		killed.cfg.Plan = cannotPlan
		_, _ = killed.Settle(t.Context(), "id", budgetRefund())
		_, _ = killed.Settle(t.Context(), "only a rate limit", job("b", 5))
		killed.Retry(t.Context())
		killed.Retry(t.Context())
		if len(r.kept) != 1 {
			t.Fatalf("seed %d: the coordinators have %d copies, want 1", seed, len(r.kept))
		}
		r.loses = 0
		r.wall += adoptCopyAfter
		next := r.copyingAgent(new(int))
		r.offer(t, next)
		next.Retry(t.Context())
		if len(r.applied) != 1 || len(r.kept) != 0 {
			t.Errorf("seed %d: it is settled %d times, and %d are still kept", seed, len(r.applied), len(r.kept))
		}
	}
}

func TestAFailoverOfASlowStoreRepeatsNoSettlement(t *testing.T) {
	r := newRegion(1)
	r.loses = 1
	first, second := r.copyingAgent(new(int)), r.copyingAgent(new(int))
	_, _ = first.Settle(t.Context(), "id", budgetRefund())
	first.Retry(t.Context())
	if len(r.kept) != 1 {
		t.Fatalf("the coordinators have %d copies, want 1", len(r.kept))
	}
	r.wall += adoptCopyAfter
	r.offer(t, second)
	second.Retry(t.Context())

	r.loses = 0
	first.Retry(t.Context())
	r.failOver()
	r.pass(t, first, second)
	if len(r.applied) != 1 {
		t.Errorf("it is settled %d times", len(r.applied))
	}
}

func TestACopyFromAWrongClockIsAdopted(t *testing.T) {
	r := newRegion(1)
	r.loses = 1
	r.wall += 3600 * quota.Second
	killed := r.copyingAgent(new(int))
	killed.cfg.Plan = cannotPlan
	_, _ = killed.Settle(t.Context(), "id", budgetRefund())
	killed.Retry(t.Context())

	r.loses = 0
	next := r.agent()
	r.offer(t, next)
	next.Retry(t.Context())
	if len(r.applied) != 1 {
		t.Errorf("it is settled %d times", len(r.applied))
	}
}

func TestASettlementAndItsCopiesRefundOnce(t *testing.T) {
	for seed := range uint64(500) {
		r := newRegion(seed)
		r.loses = 0.7
		rates, budgets := 0, 0
		agents := []*Settler{r.copyingAgent(&rates), r.copyingAgent(&rates), r.copyingAgent(&rates)}
		_, _ = agents[0].Settle(t.Context(), "id", budgetRefund())
		mayStop := seed%2 == 0
		for step := range 30 {
			r.wall += adoptCopyAfter
			i := r.rand.IntN(len(agents))
			if step >= 24 {
				r.loses = 0
				i = step % len(agents)
			}
			switch action := r.rand.IntN(6); {
			case action == 0:
				_, _ = agents[i].Settle(t.Context(), "id", budgetRefund())
			case action == 1 && mayStop && r.loses > 0:
				agents[i].cfg.HandOver(agents[i].Leave())
			}
			r.offer(t, agents[i])
			if _, refusals := agents[i].Retry(t.Context()); len(refusals) > 0 {
				t.Fatalf("seed %d: %v", seed, refusals)
			}
		}
		for _, req := range r.applied {
			budgets += len(req.Accounts)
			if !req.Descriptors[0].Refund {
				rates--
			} else if !req.RatesRefunded {
				rates++
			}
		}
		// An agent that has stopped cannot reverse its early refund.
		if budgets != 1 || !mayStop && rates != 1 || len(r.kept) != 0 {
			t.Errorf("seed %d: %d refunds of the budget, %d of the rate limit, %d kept", seed, budgets, rates, len(r.kept))
		}
	}
}
