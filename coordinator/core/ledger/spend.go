package ledger

import "github.com/quorate/quorate/coordinator/quota"

// Spend pays a remote charge: it takes the cost of one request from the pool of a token bucket or, from
// quota.ServingVersion on, of a window. The slots of a sliding window return after one window. Spend opens the account
// if there is none.
type Spend struct {
	// Region and Session are those of the request. Session is 0 if its agent decides without the region's store.
	Region  string
	Session quota.SessionID
	Key     quota.Key
	Tokens  quota.Tokens
}

func (op Spend) apply(l *Ledger) error {
	if err := l.Allows(remoteChargeVersion); err != nil {
		return err
	}
	if err := op.checkSender(l); err != nil {
		return err
	}
	a := l.Account(op.Key)
	opened := a == nil
	if opened && l.inUse() {
		a = l.accounts.open(op.Key, l.accounts.splits.of(op.Key), l.now())
	}
	if err := op.check(l, a, opened); err != nil {
		return err
	}
	if opened {
		a.owner = op.Region
		l.accounts.add(a)
		l.accounts.count(a)
	}
	l.accounts.change(a, l.now(), func() {
		a.makeRoomForReturn()
		a.level -= op.Tokens
	})
	return nil
}

// checkSender returns an error unless the request comes from a region's live session. From quota.OutageVersion on, a
// registered region may also pay without a session, for agents whose store is unavailable.
func (op Spend) checkSender(l *Ledger) error {
	if op.Session == 0 && paysWithoutSession(l.Version()) && l.Region(op.Region) != nil {
		return nil
	}
	_, err := l.live(op.Region, op.Session)
	return err
}

// check returns why the pool cannot pay. opened says that the account is new.
func (op Spend) check(l *Ledger, a *Account, opened bool) error {
	switch {
	case a == nil || a.Orphaned():
		return ErrNoRule
	case op.Tokens <= 0, a.split.algorithm != (bucketPool{}) && !paysForWindows(l.Version()):
		return ErrInvalid
	case !l.IsSettled(a) && (op.Session != 0 || !l.PaysDuringEdit(a)):
		return ErrInFlight
	case opened && l.Full(op.Region, opened):
		return ErrFull
	case op.Tokens > a.Level(l.clock):
		return ErrCredit
	}
	return nil
}

// PaysDuringEdit reports whether an account's pool pays for charges without a session although an edit is under way. A
// region cannot adopt one while its store is down, so it would last for the whole outage. The account must have the
// newest limit, which a lowered one becomes only when all connected regions have it.
func (l *Ledger) PaysDuringEdit(a *Account) bool {
	if !paysDuringEdits(l.Version()) || l.isOwed(a) {
		return false
	}
	_, newest := l.Current().leasedLimitOf(a.Key)
	return newest != nil && newest.Capacity == *a.Capacity()
}

// isOwed reports whether regions owe an account's pool capacity or tokens.
func (l *Ledger) isOwed(a *Account) bool {
	pool := a.Pool()
	return pool.Rate.Tokens < 0 || pool.Burst < 0 || a.Level(l.clock) < 0
}

// IsSettled reports whether no edit of an account's limit is under way: it is the same in all configurations that
// regions may be using, and they owe the pool neither capacity nor tokens.
func (l *Ledger) IsSettled(a *Account) bool {
	if a.Orphaned() || l.isOwed(a) {
		return false
	}
	if len(l.configs) == 1 {
		return true
	}
	for _, c := range l.configs {
		_, limit := c.leasedLimitOf(a.Key)
		if !c.isInitial() && (limit == nil || !sameLimit(&limit.Limit, &a.split.Limit)) {
			return false
		}
	}
	return true
}

// ClockAt returns the ledger clock that a batch with this Term and At would find.
func (l *Ledger) ClockAt(term uint64, at quota.Micros) quota.Micros {
	if term != l.term {
		return l.clock
	}
	return l.clock + max(0, at-l.at)
}
