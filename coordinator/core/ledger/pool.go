package ledger

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// pool is the arithmetic of an account's pool: the part of the limit that no region holds, from which leases are
// granted. Implementations are stateless, and work on the fields of the account.
type pool interface {
	// level returns the tokens that regions can get now, and overflow those that do not fit into the pool (see Overflow).
	// Neither changes the account.
	level(a *Account, clock quota.Micros) quota.Tokens
	overflow(a *Account, now moment) quota.Tokens
	// full reports whether a new account would have no more tokens than this one, which has no leases (I7).
	full(a *Account, clock quota.Micros) bool
	// adopt switches the account to the split e.next, and adds or removes the tokens that this implies (I3).
	adopt(a *Account, e splitChange)
}

// algorithm is a pool from which regions can lease. It is all that the ledger knows about a rate limiting algorithm:
// token bucket, fixed window or sliding window.
type algorithm interface {
	pool
	// unseenPool returns the pool of an account that stands for keys without one (unseen keys). idSuffix ends the name of
	// that account.
	unseenPool() pool
	idSuffix(per quota.Micros) string
	// begin fills a new account. inherit then removes what its key may have spent while it was unseen, as u says.
	begin(a *Account)
	inherit(a, u *Account, now moment)

	// sleeps and overdrawn answer Account.Sleeps and Account.Overdrawn. inShare returns Holding.Began for a first lease.
	sleeps() bool
	overdrawn(a *Account) bool
	inShare(a *Account, region string) quota.Tokens
	// check may refuse an assignment that keeps I1 and I2. growth is that of the region's burst.
	check(a *Account, r *Region, op Assign, growth quota.Tokens) error
	// needsRoom reports whether a standing share can grow only into room that the pool has. delaysOffer reports
	// whether something is on its way to the region that must arrive before the newest configuration.
	needsRoom(a *Account, r *Region) bool
	delaysOffer(a *Account, r *Region) bool

	// advance brings the pool up to date before its leases change, and sets a.at. settle restores its invariant afterwards.
	advance(a *Account, now moment)
	settle(a *Account)
	// Between the two, confirm ends the assignment in flight, and endSession deals with the lease of a session that is over.
	// leaves says that the region was removed, and will have no other session.
	confirm(a *Account, h *Holding, op Confirm, incarnation string)
	endSession(a *Account, h *Holding, incarnation string, leaves bool)
}

// algorithmOf returns the algorithm of a key. No edit changes it: a limit that gets another algorithm gets other keys.
func algorithmOf(k quota.Key, limit quota.Limit) algorithm {
	switch {
	case limit.Window > 0:
		return slidingPool{}
	case !rules.WindowOf(k).IsZero():
		return fixedPool{}
	}
	return bucketPool{}
}

// splitChange is the change of one account's limit and standing shares, by an edit or by a step of its rollout.
type splitChange struct {
	was, next *split
	now       moment
	// used says that regions may have spent the tokens of shares that shrink. It is false for the edit itself, because no
	// region can have adopted the new configuration yet. A share that shrinks then was only reserved, or belongs to an
	// unavailable region (see share.Excess).
	used bool
	// version is the cluster version.
	version quota.ClusterVersion
}

// freed returns the tokens that the pool of unseen keys may take over from standing shares that shrink. These are only
// the tokens that are certainly not spent, so there are none if e.used.
func (e splitChange) freed() quota.Tokens {
	if e.used {
		return 0
	}
	return max(0, e.was.Sum.Burst-e.next.Sum.Burst-max(0, e.next.Excess-e.was.Excess)) // regions that are away use the rest
}
