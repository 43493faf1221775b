package quota

import "time"

// StoreReport is what an agent knows of the Redis that it uses. Except for RefusesEviction, it is for people.
type StoreReport struct {
	// Server tells two Redis servers apart, also if one has a copy of the other's data. It is empty if it is unknown.
	Server string
	// Foreign is the other cluster that has claimed the Redis, empty for none.
	Foreign string
	// Dropped is how long ago the agent last dropped charges that may not be booked, and 0 if it has not lately.
	Dropped time.Duration
	// NeedsScan says that Redis may hold keys of former customers, and refuses the SCAN that would find them.
	NeedsScan bool
	// NoPersistence is set if a Redis server says that appendonly is off.
	NoPersistence bool
	// RefusesEviction is set if a Redis server evicts keys when it is full, and the agent's settings do not allow that.
	// The leader then opens no session for a region that has never had one.
	RefusesEviction bool
	// Fenced is set while the agent does not use its Redis, because another one has the region's session.
	Fenced bool
}

// EvictionAdvice ends the messages that refuse a Redis for its maxmemory-policy.
const EvictionAdvice = "a client whose counter is evicted gets a fresh limit: " +
	"set maxmemory-policy noeviction on all its servers, or accept that with redis_allow_eviction"
