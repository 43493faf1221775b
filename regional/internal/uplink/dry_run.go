package uplink

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/quorate/quorate/coordinator/quota/protoconv"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/regional/enforce"
)

// maxDryRuns bounds the dry runs in progress. Further ones get no answer, so the leader shows the region as unknown.
const maxDryRuns = 64

// dryRuns answers the leader's dry runs. Each has its own goroutine, which ends with its stream at the latest, so that
// a slow store delays neither the stream's reader nor the loop that renews the session.
type dryRuns struct {
	look        func(context.Context, enforce.Request) (enforce.Decision, error)
	sendTimeout time.Duration
	running     errgroup.Group
}

func newDryRuns(cfg *Config) *dryRuns {
	d := &dryRuns{look: cfg.DryRun, sendTimeout: cfg.Timing.Answer}
	d.running.SetLimit(maxDryRuns)
	return d
}

// start answers a dry run in the background. It never blocks.
func (d *dryRuns) start(l *link, m *quoratev1.DryRun) {
	d.running.TryGo(func() error {
		answer, err := d.answer(l.stream.Context(), m)
		if err != nil {
			why := validText("its agent cannot decide: " + err.Error())
			answer = &quoratev1.DryRunAnswer{Verdict: &quoratev1.Verdict{Unknown: why}}
		}
		answer.Id = m.GetId()
		stuck := time.AfterFunc(d.sendTimeout, l.cancel)
		defer stuck.Stop()
		return l.write(&quoratev1.SyncRequest{DryRunAnswer: answer})
	})
}

// wait returns when all dry runs have ended. Their streams must be closed.
func (d *dryRuns) wait() {
	_ = d.running.Wait() // the reader has reported the broken stream
}

func (d *dryRuns) answer(ctx context.Context, m *quoratev1.DryRun) (*quoratev1.DryRunAnswer, error) {
	if d.look == nil {
		return nil, errors.ErrUnsupported
	}
	req := enforce.Request{Domain: string(m.GetDomain())}
	for _, one := range append([]*quoratev1.DryRun{m}, m.GetFurther()...) {
		run, err := toDryRun(req.Domain, one)
		if err != nil {
			return nil, err
		}
		descriptor := enforce.Descriptor{Entries: run.Entries, Digests: run.Digests, Override: run.Override, DryRun: run}
		req.Descriptors = append(req.Descriptors, descriptor)
	}
	decision, err := d.look(ctx, req)
	if err != nil {
		return nil, err
	}
	return answerOf(&decision), nil
}

// toDryRun converts one descriptor.
func toDryRun(domain string, m *quoratev1.DryRun) (run *rules.DryRun, err error) {
	run = &rules.DryRun{Domain: domain}
	for _, e := range m.GetEntries() {
		if digest := e.GetDigest(); rules.DigestIn("="+digest) != digest {
			return nil, fmt.Errorf("%w: field dry_run.entries: %.40q is not a digest", protoconv.ErrMalformed, digest)
		}
		run.Entries = append(run.Entries, rules.Entry{Key: string(e.GetKey()), Value: string(e.GetValue())})
		run.Digests = append(run.Digests, e.GetDigest())
	}
	for _, e := range m.GetAliases() {
		run.Aliases = append(run.Aliases, rules.Entry{Key: string(e.GetKey()), Value: string(e.GetValue())})
	}
	if m.GetOverride() != "" {
		run.Override, err = rules.ParseOverride(m.GetOverride())
	}
	return run, err
}
