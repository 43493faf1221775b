package ledger

import "errors"

// What the ledger answers to an operation it refuses. A refusal changes nothing.
var (
	// ErrApplied refuses a whole batch: the ledger has applied this index before.
	ErrApplied = errors.New("entry was applied before")
	// ErrOldTerm refuses a whole batch: its leader has been deposed.
	ErrOldTerm = errors.New("batch of an older term")
	// ErrFounded: the cluster has an id already.
	ErrFounded = errors.New("cluster is founded already")
	// ErrUnknownRegion: the region is not registered.
	ErrUnknownRegion = errors.New("region is not registered")
	// ErrSession: the session is not the region's live one.
	ErrSession = errors.New("not the live session of the region")
	// ErrSessionLive: the region has a session.
	ErrSessionLive = errors.New("region has a live session")
	// ErrInFlight: the region has not confirmed an earlier assignment or configuration.
	ErrInFlight = errors.New("an earlier change is in flight")
	// ErrNotInFlight: there is no such assignment or offer in flight.
	ErrNotInFlight = errors.New("not in flight")
	// ErrNoLease: the region has no lease that it could release.
	ErrNoLease = errors.New("region has no lease of this key")
	// ErrEpoch: the proposal was made from an older state of the lease.
	ErrEpoch = errors.New("epoch has moved")
	// ErrNoRule: no rule of the newest configuration counts the key, or no region has rules yet.
	ErrNoRule = errors.New("no rule counts this key")
	// ErrBelowShare: the lease would be smaller than a standing share that cannot sleep.
	ErrBelowShare = errors.New("lease below the standing share")
	// ErrFull: there are too many accounts, or the region has more than its share of too many keys.
	ErrFull = errors.New("too many accounts")
	// ErrNoRoom: the pool has less capacity than the growth needs.
	ErrNoRoom = errors.New("pool has no room for the growth")
	// ErrCredit: the credit exceeds the pool's level or the growth of burst.
	ErrCredit = errors.New("credit exceeds level or growth")
	// ErrOverdrawn: some regions still have to give back what they use of others' shares.
	ErrOverdrawn = errors.New("leases are being recalled")
	// ErrInvalid: an amount is out of range, or a name is missing.
	ErrInvalid = errors.New("amount out of range, or a name is missing")
	// ErrNotIdle: a region has a lease of the account, or the pool is not full.
	ErrNotIdle = errors.New("account is in use")
	// ErrVersion: the version moved since the edit was prepared.
	ErrVersion = errors.New("version has moved")
	// ErrRules: the rule documents do not parse.
	ErrRules = errors.New("rule documents are invalid")
	// ErrNeedsUpgrade: the cluster version does not allow this yet.
	ErrNeedsUpgrade = errors.New("the cluster needs an upgrade first")
	// ErrKeyLimits: too many keys would have limits of their own.
	ErrKeyLimits = errors.New("there are too many limits for single keys: at most 1,000, resets included. Remove some with `quoratectl limits rm` (or from the backup), or give these keys a rule")
	// ErrOwnRates: too many customers would have rates of their own.
	ErrOwnRates = errors.New("there are too many custom rate limits: at most 20,000, with 2 MiB of keys in total. " +
		"Define a limit that many customers share as a plan in the rules, and remove it from them with --rate rule")
	// ErrAway: a region that is away keeps what others need for an edit.
	ErrAway = errors.New("a region is away")
	// ErrCircle: no region could adopt an edit before another one.
	ErrCircle = errors.New("the regions would wait for each other")
	// ErrNotDrained: the region may still be using its standing shares.
	ErrNotDrained = errors.New("not drained")
	// ErrUnknownOp: the operation is not one this version knows.
	ErrUnknownOp = errors.New("unknown operation")
)
