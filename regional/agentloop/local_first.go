package agentloop

import (
	"context"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// useReporter is a Local whose decisions admit local-first rates, as those of a Region do. Each sync carries their use
// to the leader, and that use makes a sync due after a second.
type useReporter interface {
	// useDue returns how long the next sync may wait, never if there is nothing to report.
	useDue() quota.Micros
	reportUse(*quota.SyncRequest)
	hearUse(ctx context.Context, a *quota.UseAnswer, sent bucket.State) error
}

// noUse stands in for a Local that is no useReporter.
type noUse struct{}

func (noUse) useDue() quota.Micros                                          { return never }
func (noUse) reportUse(*quota.SyncRequest)                                  {}
func (noUse) hearUse(context.Context, *quota.UseAnswer, bucket.State) error { return nil }

func useReporterOf(l Local) useReporter {
	if r, ok := l.(useReporter); ok {
		return r
	}
	return noUse{}
}

func (r *Region) useDue() quota.Micros {
	if wait, ok := r.cfg.Enforcer.UseDue(r.cfg.Now()); ok {
		return quota.MicrosOf(wait)
	}
	return never
}

func (r *Region) reportUse(req *quota.SyncRequest) { r.cfg.Enforcer.ReportUse(r.cfg.Now(), req) }

func (r *Region) hearUse(ctx context.Context, a *quota.UseAnswer, sent bucket.State) error {
	return r.cfg.Enforcer.HearUse(ctx, r.cfg.Now(), a, sent)
}

// ripenUse makes a sync due if use has waited long enough, and else returns how long that takes.
func (l *Loop) ripenUse() quota.Micros {
	wait := l.use.useDue()
	if wait > 0 {
		return wait
	}
	l.outbox.due = true
	return never
}

// hearUse passes on what the answer to the open sync says about use.
func (l *Loop) hearUse(ctx context.Context, s *applying) {
	if s.message.Use == nil || s.open == nil || s.message.Seq != s.open.req.Seq {
		return
	}
	if err := l.timed(ctx, "store the use of other regions", func(ctx context.Context) error {
		return l.use.hearUse(ctx, s.message.Use, s.open.state)
	}); err != nil {
		l.problem(err)
	}
}
