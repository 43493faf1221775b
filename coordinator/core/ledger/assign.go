package ledger

import "github.com/quorate/quorate/coordinator/quota"

func (op Assign) apply(l *Ledger) error {
	r, err := l.live(op.Region, op.Session)
	if err != nil {
		return err
	}
	if op.Lease.Rate.Tokens < 0 || op.Lease.Burst < 0 || op.Credit < 0 ||
		op.Lease.Rate.Tokens > quota.MaxTokens || op.Lease.Burst > quota.MaxTokens {
		return ErrInvalid
	}
	a := l.Account(op.Key)
	opened := a == nil
	if opened && l.inUse() {
		a = l.accounts.open(op.Key, l.accounts.splits.of(op.Key), l.now())
	}
	if a == nil {
		return ErrNoRule
	}
	if op.Release {
		op.Lease = a.Share(op.Region)
	}
	if err := op.check(l, r, a, opened); err != nil {
		return err
	}
	if opened {
		l.accounts.add(a)
	}
	r.Session.Epochs++
	l.accounts.change(a, l.now(), func() { a.send(op, r.Session.Epochs) })
	return nil
}

// check returns why an assignment is refused (I1, I2, I4). opened says that the account is new.
func (op Assign) check(l *Ledger, r *Region, a *Account, opened bool) error {
	t, share := &l.accounts, a.Share(op.Region)
	h, held := a.Holding(op.Region)
	growth, pool := op.Lease.Sub(a.Reserved(op.Region)), a.Pool()
	switch {
	case h.Flight != nil:
		return ErrInFlight
	case h.Epoch != op.Prev:
		return ErrEpoch
	case op.Release && !held:
		return ErrNoLease
	case op.Lease.Rate.Per != a.split.Limit.Rate.Per:
		return ErrInvalid
	case !a.Sleeps() && !op.Lease.Covers(share):
		return ErrBelowShare
	case opened && t.full(), !share.Covers(op.Lease) && !a.CountsFor(op.Region) && t.fullFor(op.Region):
		return ErrFull
	case growth.Rate.Tokens > max(pool.Rate.Tokens, 0) || growth.Burst > max(pool.Burst, 0):
		return ErrNoRoom
	case op.Release && l.wakesLentShare(a, r):
		return ErrNoRoom
	case op.Credit > 0 && (op.Credit > growth.Burst || op.Credit > a.Level(l.clock)):
		return ErrCredit
	}
	return a.split.algorithm.check(a, r, op, growth.Burst)
}

// wakesLentShare reports whether releasing a lease would put a region back on a standing share that is still lent to
// others, so that it would be in use twice. A region that has missed a lower limit falls back to its share of the old
// limit, which is more than the pool reserves for it: see usable.
func (l *Ledger) wakesLentShare(a *Account, r *Region) bool {
	if !guardsLentShares(l.Version()) || !a.Sleeps() || !a.Overdrawn() {
		return false
	}
	oldShare, _ := a.split.counts.usable(r, a.split.Limit.Capacity, l.limits, l.version)
	return !a.Reserved(r.Name).Max(a.Share(r.Name)).Covers(oldShare)
}

func (op Confirm) apply(l *Ledger) error {
	r, err := l.live(op.Region, op.Session)
	if err != nil {
		return err
	}
	if op.Surrendered < 0 || op.InUse < 0 {
		return ErrInvalid
	}
	a := l.Account(op.Key)
	if a == nil {
		return ErrNotInFlight
	}
	h := a.holding(op.Region)
	if h == nil || h.Flight == nil || h.Epoch != op.Epoch {
		return ErrNotInFlight
	}
	l.accounts.change(a, l.now(), func() { a.split.algorithm.confirm(a, h, op, r.Session.Counters()) })
	return nil
}
