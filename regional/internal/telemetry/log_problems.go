package telemetry

import (
	"context"
	"errors"
	"time"

	"github.com/quorate/quorate/regional/enforce"
)

// StoreFailed logs why the store does not answer decisions, but not each time.
func (o *Observer) StoreFailed(err error) {
	if errors.Is(err, enforce.ErrStale) || errors.Is(err, context.Canceled) {
		return
	}
	if more, ok := o.failureLog.Sample(time.Now()); ok {
		o.log.Warn("a call to the region's Redis failed; each rule's on_store_failure applies", "err", err,
			"more_since_last_line", more)
	}
}

// SettlementsUnreadable logs why settlements that another agent has handed over are not applied, but not each time.
func (o *Observer) SettlementsUnreadable(err error) {
	if more, ok := o.failureLog.Sample(time.Now()); ok {
		o.log.Warn("cannot read settlements handed over by another agent", "err", err, "more_since_last_line", more)
	}
}

// BlocksUnreadable logs why some blocks in the store cannot be loaded, but not each time.
func (o *Observer) BlocksUnreadable(err error) {
	if more, ok := o.blocksLog.Sample(time.Now()); ok {
		o.log.Warn("cannot load some of the blocks in the region's Redis", "err", err, "more_since_last_line", more)
	}
}
