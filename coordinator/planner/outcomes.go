package planner

import (
	"errors"

	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// Done takes the outcome of the operations of Next or Receive: one error for each, nil if it was
// applied. If errs itself is nil, the outcome is unknown. Then the next round reads the ledger, and
// proposes again what is missing.
func (t *Term) Done(now quota.Micros, l *ledger.Ledger, ops []ledger.Op, errs []error) {
	for i, op := range ops {
		var err error
		if errs != nil {
			err = errs[i]
		}
		t.closeOp(now, op, err, errs == nil)
	}
	t.observe(now, l)
	for _, op := range ops {
		t.syncEntry(now, l, op)
	}
}

// closeOp takes the outcome of one operation.
func (t *Term) closeOp(now quota.Micros, op ledger.Op, err error, unknown bool) {
	switch op := op.(type) {
	case ledger.EndSession:
		if r := t.regions[op.Region]; r != nil {
			r.endPending = false
		}
	case ledger.MarkSilent:
		// An operation that clears the mark does not close one that sets it.
		if r := t.regions[op.Region]; r != nil && op.Silent {
			r.marking, r.markUnknown = false, unknown
		}
	case ledger.Adopted:
		if r := t.regions[op.Region]; r != nil {
			r.adopting = false
		}
		for _, r := range t.regions {
			r.offerAt = now // there may be room now
		}
	case ledger.Offer:
		if r := t.regions[op.Region]; r != nil {
			r.offering, r.noRoom = false, errors.Is(err, ledger.ErrNoRoom)
			if err != nil || unknown {
				r.offerAt = now + offerAge
			} else {
				r.offeredAt = now
			}
		}
	case ledger.Confirm:
		if e := t.schedule.entries[op.Key]; e != nil && err == nil && !unknown {
			if d := e.demand(op.Region); d != nil {
				d.confirmedAt = now
			}
			if r := t.regions[op.Region]; r != nil {
				r.measureLag(now, op.Key)
			}
		}
	case ledger.Assign:
		if e := t.schedule.entries[op.Key]; e != nil && unknown {
			e.unsureUntil = now + unsureFor
		}
		if e := t.schedule.entries[op.Key]; e != nil && err != nil {
			// The pool of a new account may not be full. Its level is known when the account exists.
			e.noCredit = errors.Is(err, ledger.ErrCredit)
			e.due = now + retryAge
		}
	}
}

// syncEntry updates a key's entry from the ledger after an operation, and queues it again.
func (t *Term) syncEntry(now quota.Micros, l *ledger.Ledger, op ledger.Op) {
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
	e := t.schedule.entries[k]
	if e == nil || e.index >= 0 {
		return // an earlier operation of the round has done this
	}
	a := l.Account(k)
	for name, r := range t.regions {
		var h ledger.Holding
		held := false
		if a != nil {
			h, held = a.Holding(name)
		}
		r.track(k, h, held)
	}
	if a != nil {
		e.noCredit = false
	}
	due := now
	if e.due != never {
		due = e.due
	}
	t.schedule.requeue(e, due)
}
