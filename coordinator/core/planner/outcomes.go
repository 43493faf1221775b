package planner

import (
	"container/heap"
	"errors"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// closeOp takes the outcome of an operation on a region's session or configuration.
func (all regions) closeOp(now quota.Micros, op ledger.Op, err error, unknown bool) {
	switch op := op.(type) {
	case ledger.EndSession:
		if r := all[op.Region]; r != nil {
			r.endPending = false
		}
	case ledger.MarkSilent:
		// An operation that clears the mark does not close one that sets it.
		if r := all[op.Region]; r != nil && op.Silent {
			r.mark = markKnown
			if unknown {
				r.mark = markUnknown
			}
		}
	case ledger.Adopted:
		if r := all[op.Region]; r != nil {
			r.rollout.adopting = false
		}
		for _, r := range all {
			r.rollout.offerAt = now // there may be room now
		}
	case ledger.Scanned:
		if r := all[op.Region]; r != nil {
			r.scanner = scanner{} // if the ledger does not have the result, the region scans again
		}
	case ledger.Offer:
		if r := all[op.Region]; r != nil {
			r.rollout.offering, r.rollout.noRoom = false, errors.Is(err, ledger.ErrNoRoom)
			if err != nil || unknown {
				r.rollout.offerAt = now + offerAge
			} else {
				r.rollout.offeredAt = now
			}
		}
	}
}

// closeOp takes the outcome of an operation on a key.
func (b *schedule) closeOp(now quota.Micros, regions regions, op ledger.Op, err error, unknown bool) {
	switch op := op.(type) {
	case ledger.Confirm:
		if e := b.entries[op.Key]; e != nil && err == nil && !unknown {
			if d := e.demand(op.Region); d != nil {
				d.bucket.confirmedAt = now
			}
			if r := regions[op.Region]; r != nil {
				r.measureLag(now, op.Key)
			}
		}
	case ledger.Spend:
		if e := b.entries[op.Key]; e != nil && unknown {
			e.unsureUntil = now + unsureFor
		}
	case ledger.Assign:
		if e := b.entries[op.Key]; e != nil && unknown {
			e.unsureUntil = now + unsureFor
		}
		if e := b.entries[op.Key]; e != nil && err != nil {
			// The pool of a new account may not be full. Its level is known when the account exists.
			e.noCredit = errors.Is(err, ledger.ErrCredit)
			e.due = now + retryAge
		}
	}
}

// syncEntry updates a key's entry from the ledger after an operation, and queues it again.
func (b *schedule) syncEntry(now quota.Micros, l *ledger.Ledger, regions regions, op ledger.Op) {
	var k quota.Key
	switch op := op.(type) {
	case ledger.Assign:
		k = op.Key
	case ledger.Confirm:
		k = op.Key
	case ledger.Drop:
		k = op.Key
	default:
		return
	}
	e := b.entries[k]
	if e == nil || e.index >= 0 {
		return // an earlier operation of the round has done this
	}
	a := l.Account(k)
	for name, r := range regions {
		r.track(k, holdingOf(a, name))
	}
	if a != nil {
		e.noCredit = false
	}
	if e.due == never {
		e.due = now
	}
	heap.Push(&e.lane.queue, e)
}

// holdingOf returns the holding of a region, a zero one if it has none or the account is nil.
func holdingOf(a *ledger.Account, region string) (h ledger.Holding) {
	if a != nil {
		h, _ = a.Holding(region)
	}
	return h
}
