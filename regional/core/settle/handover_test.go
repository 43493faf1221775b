package settle

import (
	"errors"
	"strconv"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// connect lets an agent hand settlements to the coordinators.
func (r *region) connect(s *Settler) {
	s.cfg.MayHandOver = func() bool { return true }
	s.cfg.HandOver = func(all []usage.Deferred) {
		for _, d := range all {
			r.kept[d.ID] = d
		}
	}
}

func TestASettlementOutlastsALongOutage(t *testing.T) {
	for seed := range uint64(40) {
		r := newRegion(seed)
		r.loses = 1
		var now quota.Micros
		s := r.agent()
		plan := s.cfg.Plan
		s.cfg.Plan = cannotPlan
		s.cfg.Now = func() quota.Micros { return now }
		isConnected := seed%2 == 0
		if isConnected {
			r.connect(s)
		}
		_, _ = s.Settle(t.Context(), "id", job("a", 5))
		for ; now < usage.KeepDeferred-MaxDeferral; now += MaxDeferral {
			s.Retry(t.Context())
			if now == 3*MaxDeferral { // the store answers one round
				r.offer(t, s)
			}
		}
		s.cfg.Plan = plan
		if isConnected {
			s = r.agent() // the first one has crashed
		}
		r.loses = 0
		r.offer(t, s)
		s.Retry(t.Context())
		if len(r.applied) != 1 || len(r.kept) != 0 {
			t.Errorf("seed %d: it is settled %d times, and %d are still kept", seed, len(r.applied), len(r.kept))
		}
	}
}

func TestASettlementExpiresAfterADay(t *testing.T) {
	r := newRegion(1)
	r.loses = 1
	s := r.agent()
	s.cfg.Plan = cannotPlan
	_, _ = s.Settle(t.Context(), "id", job("a", 5))
	later := s.cfg.Now() + usage.KeepDeferred + 1
	s.cfg.Now = func() quota.Micros { return later }
	r.loses = 0
	if dropped, _ := s.Retry(t.Context()); dropped != 1 || s.bytes != 0 || len(r.applied) != 0 {
		t.Errorf("%d are dropped and %d settled, and %d bytes wait", dropped, len(r.applied), s.bytes)
	}
}

func TestAQueueThatFillsGoesToTheCoordinators(t *testing.T) {
	r := newRegion(1)
	r.loses = 1
	s := r.agent()
	plan := s.cfg.Plan
	s.cfg.Plan = cannotPlan
	r.connect(s)
	const settlements = 40
	large := strings.Repeat("x", maxDeferredBytes/4/32) // fewer than 32 fit
	for i := range settlements {
		if _, err := s.Settle(t.Context(), strconv.Itoa(i), job(large, 5)); !errors.Is(err, ErrDeferred) {
			t.Fatalf("settlement %d: %v", i, err)
		}
		s.Retry(t.Context())
	}
	r.loses = 0
	s.cfg.Plan = plan
	s.Retry(t.Context())
	r.offer(t, s)
	s.Retry(t.Context())
	if len(r.applied) != settlements {
		t.Errorf("%d of %d are settled", len(r.applied), settlements)
	}
}
