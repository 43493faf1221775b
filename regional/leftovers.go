package regional

import (
	"context"
	"time"

	"github.com/quorate/quorate/regional/redisbucket"
)

const (
	// leftoversEvery is long enough for all lines to finish a resync, so that one scan serves them all.
	leftoversEvery = 5 * time.Second
	// leftoversRetry is the pause once the failures are reported, and so probably last.
	leftoversRetry = 30 * time.Second
)

// deleteLeftovers keeps the region's Redis free of the hints of former customers, until ctx ends.
func (a *Agent) deleteLeftovers(ctx context.Context) {
	store, isRedis := a.store.(*redisbucket.Store)
	if !isRedis {
		return
	}
	wait := leftoversEvery
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(wait):
		}
		wait = leftoversEvery
		if err := store.DeleteLeftovers(ctx); err != nil {
			a.log.Debug("failed to delete the keys of former customers; retrying", "err", err)
		}
		if store.Report().NeedsScan {
			wait = leftoversRetry
		}
	}
}
