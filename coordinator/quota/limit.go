package quota

// Key is one counted identity in its injective encoding (see package rules):
// domain, descriptor keys and values, and the limit name where a descriptor has
// several limits. It is opaque here.
type Key string

// Limit is what one central token bucket for a key would be: at most
// Capacity.Burst + rate*W in any interval of length W.
type Limit struct {
	Capacity
	// Standing is the fraction of the limit that the regions have as standing shares, in parts per
	// million (0 … PPM).
	Standing int64
	// Alone takes the place of Standing while there is only one region, if it is larger.
	Alone int64
	// Weights overrides the weights of the share table for this limit, by region
	// (1 … MaxWeight, or 0 for no standing share); nil means no override.
	Weights map[string]int64
	// Window is the length of a sliding window, and 0 for other algorithms. A sliding window has no
	// rate. Its burst is how much is admitted in any window. A token is a slot, which is free again
	// one window after its use.
	Window Micros
	// Whole says that the limit is not divided: it is the standing share of each region, and there are no leases.
	Whole bool
}

// PPM is one whole, in parts per million.
const PPM = 1_000_000

// CountsTokens reports whether single tokens matter: a bucket takes long to fill, or few come in a second. Then the
// coordinators divide the tokens among the regions, and not only the rate.
func (l Limit) CountsTokens() bool {
	const long, few = 5 * Second, 20
	fill, ok := l.TimeTo(0, l.Burst)
	return !ok || fill >= long || l.Rate.PerSecond() <= few
}

// Steady returns the rate that a part of the limit admits in the long run. In a sliding window, that
// is its slots in each window.
func (l Limit) Steady(c Capacity) Rate {
	if l.Window > 0 {
		return Rate{Tokens: c.Burst, Per: l.Window}
	}
	return c.Rate
}

// KeyLimit is what a single key has instead of what its rule says: another number of requests, or a new
// name.
type KeyLimit struct {
	// Key names the limit if the rule has several. It has a window only for a reset.
	Key Key
	// Requests are allowed in each period. This has no effect while the rule has another period.
	Requests int64
	Per      Micros
	// Reset gives the key a new name, so that it begins with a full bucket: requests are counted under
	// the key with this number, which is that of the first configuration with the reset.
	// It is 0 for another number of requests.
	Reset uint64
	// Basis is the rule's number of requests when the key got a limit of its own, or 0 if the rule still has that. The
	// key's standing shares follow from it. The coordinators set it, from StrictVersion on.
	Basis uint32
	// Expiry is set only in the temporary limits of a Config.
	Expiry Expiry
}

// Expiry says when a temporary limit ends and what follows it, so that agents can end it without the leader.
type Expiry struct {
	// At is in seconds of Unix time, and 0 if the limit has no end.
	At int64 `json:"at"`
	// HasCustomRate says that the key then returns to CustomRequests, instead of its rule's number.
	HasCustomRate  bool   `json:"has_custom_rate,omitempty"`
	CustomRequests uint32 `json:"custom_requests,omitempty"`
}
