package planner

import "github.com/quorate/quorate/coordinator/quota"

const never = quota.Micros(1<<62 - 1)

const (
	// maxOps bounds the operations of one round, and maxPlans the keys that it plans.
	maxOps, maxPlans = 4096, 16_384

	// routeAge is how long after its last message an agent is preferred as the receiver of an
	// assignment, and how long a region that does not answer an assignment counts as reachable.
	routeAge = 2 * quota.Second
	// resendAge is how long answers do not repeat an assignment that was sent to the same agent,
	// because its confirmation is probably on its way. It is longer while confirmations take long, so
	// that repetitions do not add to the load.
	resendAge = quota.Second / 4
	// retryAge is how long a key with a refused operation is not planned.
	retryAge = quota.Second / 20
	// offerAge is how long a configuration is not offered again after the ledger has refused it.
	offerAge = quota.Second
	// supersedeAge is how long a region may take to adopt a configuration before it is offered a newer
	// one.
	supersedeAge = 3 * quota.Second
	// shortAge is how soon a key is planned again while a region lacks something.
	shortAge = quota.Second / 5
	// unreportedAge is how long after the last report of a key a region has stopped using it.
	// Regions report only keys that they use.
	unreportedAge = quota.Second
	// forgetAge is how long after the last report the account of a fixed window is dropped, and a region's
	// demand for other keys forgotten.
	forgetAge = 600 * quota.Second
	// recallAge is how long a region may take to answer the recall of an overdrawn account.
	recallAge = 20 * quota.Second
	// storeAwayAge is how long shares of a region are not put to sleep after an agent did not reach
	// the store, and after a session began. Without the store, agents serve shares from memory.
	storeAwayAge = 2 * quota.Second
)

// reconnectTime returns how long agents may take to connect to a new leader: twice their longest
// backoff (package lease).
func reconnectTime(t quota.Timing) quota.Micros { return quota.MicrosOf(t.TTL) / 4 }

// renewalAge returns how long a connected region may send nothing while it is idle. Its agents
// renew the session after half of the TTL.
func renewalAge(t quota.Timing) quota.Micros { return quota.MicrosOf(t.TTL) * 2 / 3 }
