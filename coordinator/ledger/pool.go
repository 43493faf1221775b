package ledger

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// pool is the arithmetic of an account's pool. It has no state of its own: it works on the fields of the account.
type pool interface {
	// level returns the tokens that regions can get, and overflow those for which the pool has no room. Both only read.
	level(a *Account, clock quota.Micros) quota.Tokens
	overflow(a *Account, now moment) quota.Tokens
	// full reports whether a new account would have no more tokens than this one, which has no leases (I7).
	full(a *Account, clock quota.Micros) bool
	// adopt gives the account e.next, and the pool the tokens that this brings or takes (I3).
	adopt(a *Account, e splitChange)
}

// algorithm is a pool that regions can have leases of. It is all that the ledger knows about a way to count.
type algorithm interface {
	pool
	// unseenPool returns the pool of an account that stands for unseen keys. idSuffix ends the name of that account.
	unseenPool() pool
	idSuffix(per quota.Micros) string
	// begin fills a new account. inherit then takes from it what the unseen keys, u, may have spent.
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

// splitChange is what an edit, or a step of its rollout, means for one account.
type splitChange struct {
	was, next *split
	now       moment
	// used is false if the configuration is new. Then no region can have adopted shares that have become smaller, so
	// their tokens are not spent.
	used bool
	// version is the cluster version.
	version quota.ClusterVersion
}

// freed returns the tokens that the standing shares of unseen keys lose, and that are certainly not spent.
func (e splitChange) freed() quota.Tokens {
	if e.used {
		return 0
	}
	return max(0, e.was.Sum.Burst-e.next.Sum.Burst-max(0, e.next.Excess-e.was.Excess)) // regions that are away use the rest
}
