package decider

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/decider/internal/uses"
)

// Under a local-first rate limit, each region has a bucket with the whole limit, and decides without coordination. This
// file reconciles the regions afterwards: agents report their usage with each sync, and the leader's answer lowers
// their buckets. If two regions each admit 30 of a burst of 100, a bucket falls from 70 to about 40 once the answer to
// its report includes the other region's usage. If the other region then refunds its 30, the bucket gets them back.
//
// UseDue, ReportUse, HearUse and HearUseWithoutStore are for the sync loop, and only one goroutine may call them.

// recordUsage adds what an admitted ask has charged or refunded to the next report, if its limit is local-first.
// The holding bucket.Allowed means that a policy has failed open, so the ask has charged nothing.
func (e *Enforcer) recordUsage(now time.Duration, l *rules.Limit, a *bucket.Ask, v *bucket.Verdict) {
	if l.Enforcement != rules.EnforcementLocalFirst || v.Holding == bucket.Allowed {
		return
	}
	tokens := a.Cost - v.Uncharged
	if a.Cost < 0 {
		tokens = a.Cost + v.Uncharged
	}
	if tokens == 0 {
		return
	}
	fullAt := now + min(v.Full, bucket.MaxPeriod).Duration()
	use := uses.Use{Key: a.Key, Limit: l.Capacity, Tokens: tokens, Requests: 1, FullAt: fullAt}
	if crowded := e.useCounter.Add(now, use); crowded {
		e.cfg.Wake()
	}
}

// recordStepUsage calls recordUsage for each rate limit of an admitted step. verdicts is parallel to s.asks.
func (t *task) recordStepUsage(s *step, verdicts []bucket.Verdict) {
	rate := 0
	for _, it := range s.items {
		if !it.budget {
			t.e.recordUsage(t.now, it.limit, &s.asks[rate], &verdicts[rate])
			rate++
		}
	}
}

// UseDue returns how long the next ReportUse may wait. ok is false if there is nothing to report.
func (e *Enforcer) UseDue(now time.Duration) (wait time.Duration, ok bool) {
	return e.useReporter.Due(now)
}

// ReportUse adds the usage of local-first rate limits since the last sync to the next one.
func (e *Enforcer) ReportUse(now time.Duration, req *quota.SyncRequest) {
	req.Use = e.useReporter.Report(now)
	req.Uncounted = e.useReporter.UncountedShare(now)
}

// HearUse applies the leader's answer to the last ReportUse: it caps the buckets of keys that other regions have used.
// sent is the region's state when that sync was sent. Each cap applies as of then, so a delayed answer does not take
// away the refill since.
//
// An error gets no retry. The next answer about a key includes the same usage, and a lost refund only waits for the
// refill.
func (e *Enforcer) HearUse(ctx context.Context, now time.Duration, a *quota.UseAnswer, sent bucket.State) error {
	ceilings := e.useReporter.Receive(now, a)
	adoption := e.Adoption()
	if adoption == nil || adoption.Incarnation != sent.Incarnation {
		return nil
	}
	var charges []bucket.Charge
	for _, c := range ceilings {
		_, l := e.rulesNow(adoption).LimitOf(c.Key)
		if l == nil || l.Enforcement != rules.EnforcementLocalFirst || l.Capacity != c.Limit {
			continue // the key has another limit by now
		}
		ceiling := bucket.Ceiling{Level: c.Level, At: sent.Now}
		standing := adoption.Standing(c.Key, l, sent.Now)
		charges = append(charges, bucket.Charge{Key: c.Key, Tokens: -c.Refund, Standing: standing, Ceiling: ceiling})
	}
	for batch := range slices.Chunk(charges, chargeBatch) {
		if err := e.cfg.Store.Charge(ctx, sent.Incarnation, batch); err != nil {
			return fmt.Errorf("lower %d buckets by the use of other regions: %w", len(charges), err)
		}
	}
	return nil
}

// HearUseWithoutStore is HearUse for a sync that was sent at sentAt, while the store was unavailable. It caps the
// in-memory buckets of the keys whose limit the regions together have exceeded, or two regions without their stores
// would each admit the whole rate. Other keys keep their parts, because no refund would restore those.
func (e *Enforcer) HearUseWithoutStore(now time.Duration, a *quota.UseAnswer, sentAt time.Duration) {
	for _, c := range e.useReporter.ReceiveDebts(now, a) {
		e.outage.Denials.Note(sentAt, c.Key, &bucket.Verdict{Level: c.Level})
	}
}

// UseCounts returns how many requests under local-first rate limits the leader has counted globally, and how many were
// counted only in this region, because their report was dropped or lost.
func (e *Enforcer) UseCounts() (counted, uncounted int64) { return e.useCounter.Counts() }
