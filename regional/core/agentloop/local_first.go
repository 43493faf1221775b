package agentloop

import (
	"context"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// Each region admits local-first rate limits from its own bucket, and must learn what the others have spent. So each
// sync carries this agent's usage to the leader, and the answer brings that of other regions. Unreported usage makes a
// sync due after a second.

// UsageDue implements Local.
func (r *Region) UsageDue() quota.Micros {
	if wait, ok := r.cfg.Enforcer.UseDue(r.cfg.Now()); ok {
		return quota.MicrosOf(wait)
	}
	return never
}

// ReportUsage implements Local.
func (r *Region) ReportUsage(req *quota.SyncRequest) { r.cfg.Enforcer.ReportUse(r.cfg.Now(), req) }

// ReceiveUsage implements Local.
func (r *Region) ReceiveUsage(ctx context.Context, a *quota.UseAnswer, sent bucket.State) error {
	return r.cfg.Enforcer.HearUse(ctx, r.cfg.Now(), a, sent)
}

// ReceiveUsageWithoutStore implements Local.
func (r *Region) ReceiveUsageWithoutStore(a *quota.UseAnswer, ago time.Duration) {
	now := r.cfg.Now()
	r.cfg.Enforcer.HearUseWithoutStore(now, a, now-ago)
}

// checkUsageTimer makes a sync due if unreported usage has waited long enough. Otherwise it returns the time until
// then.
func (l *Loop) checkUsageTimer() quota.Micros {
	wait := l.cfg.Local.UsageDue()
	if wait > 0 {
		return wait
	}
	l.outbox.due = true
	return never
}

// receiveUsage stores the usage of other regions, if the message is the answer to the open sync.
func (l *Loop) receiveUsage(ctx context.Context, s *applying) {
	if s.message.Use == nil || s.open == nil || s.message.Seq != s.open.req.Seq {
		return
	}
	if err := l.timed(ctx, "store the use of other regions", func(ctx context.Context) error {
		return l.cfg.Local.ReceiveUsage(ctx, s.message.Use, s.open.state)
	}); err != nil {
		l.problem(err)
	}
}
