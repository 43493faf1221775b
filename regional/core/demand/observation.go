package demand

import (
	"sync/atomic"

	"github.com/quorate/quorate/coordinator/quota"
)

// Observation is one decision over one bucket, as the store answered it.
type Observation struct {
	Key  quota.Key
	Cost quota.Tokens // below 0 for refunds
	// Owed is the part of Cost that the bucket need not hold.
	Owed     quota.Tokens
	Admitted bool
	// Waits says that the request waits for a lease. Waited says that it was observed before, with
	// Waits. It counts as one arrival: as admitted while it waits, and then by its decision.
	Waits, Waited bool
	// Enough says that the bucket had enough, and another limit of the request denied. Without Waited that is no
	// arrival. It only says that the cost still needs its room.
	Enough bool
	Level  quota.Tokens // after the decision
	Burst  quota.Tokens // of the capacity in force
	Epoch  quota.Epoch  // of the lease in force, 0 without one
	At     quota.Micros // the store's clock at the decision, 0 if unknown
	// Blind says that the store did not answer: Level, Burst and Epoch are unknown.
	Blind bool
	// Patient says that the request could make a remote charge. ChargedRemotely says that the key has lately made or
	// paid one.
	Patient, ChargedRemotely bool
	// PaidElsewhere says that a remote charge has paid for the admitted request, or will repay it.
	PaidElsewhere bool
	// Place, if set, saves looking up a key that is observed often.
	Place *Place
}

// isHeldUp reports whether the request has lacked nothing of this bucket, and still has not passed.
func (o *Observation) isHeldUp() bool { return o.Enough && !o.Waited }

// Place is where a tracker keeps a key. The first observation with a zero Place sets it. A Place
// belongs to one key and one tracker, and is safe for concurrent use.
type Place struct{ at atomic.Pointer[entry] }
