package regional

import (
	"context"
	"errors"
	"time"

	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/internal/blocklist"
	"github.com/quorate/quorate/regional/internal/telemetry"
)

// blocks are the agent's blocks, and their copy in the region's store.
type blocks struct {
	*blocklist.List
	store    blocklist.Store // keeps the region's copy
	timeout  time.Duration   // of one sync in the background
	observer *telemetry.Observer
}

// newBlocks needs the store, the enforcer and the observer.
func (a *Agent) newBlocks() *blocks {
	b := &blocks{store: a.store, observer: a.observer, timeout: a.cfg.storeTimeout()}
	b.List = blocklist.New(func(c blocklist.Contents) {
		a.enforcer.SetBlocks(c.Blocks)
		a.enforcer.SetShadowSwitches(a.cfg.Region, c.ShadowSwitches)
		a.observer.BlocksChanged(c.Count)
	})
	return b
}

// sync compares the blocks with their copy. Its error says that the store did not answer.
func (b *blocks) sync(ctx context.Context) error {
	err := b.Sync(ctx, b.store)
	if err == nil || errors.Is(err, enforce.ErrStoreDown) {
		return err
	}
	b.observer.BlocksUnreadable(err)
	return nil
}

// watchEvery is how often the blocks are compared with their copy without a reason.
const watchEvery = time.Second

// watch syncs after each change and every watchEvery, until ctx ends.
func (b *blocks) watch(ctx context.Context) {
	tick := time.NewTicker(watchEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-b.Changed():
		case <-tick.C:
		}
		once, cancel := context.WithTimeout(ctx, b.timeout)
		_ = b.sync(once) // the store logs that it is away
		cancel()
	}
}

// explainBlock fills in an explanation if its descriptor is blocked, and reports whether it is.
func (a *Agent) explainBlock(ctx context.Context, x *Explanation, d enforce.Descriptor) bool {
	looked, err := a.enforcer.Look(ctx, time.Since(a.start), enforce.Request{Domain: x.Domain, Descriptors: []enforce.Descriptor{d}})
	if err != nil || looked.Statuses[0].Reason != enforce.Blocked {
		return false
	}
	s := looked.Statuses[0]
	x.Rule, x.Over, x.Reason, x.Scope, x.Never, x.RetryUS = s.Rule.ID, true, s.Reason, s.Reason.Scope(), s.Never, s.Retry.Microseconds()
	x.Considered = append(x.Considered,
		"a block denies it before any rule applies; `quoratectl blocks` shows who set it and why")
	return true
}
