package enforce

// Mode says whether a request is checked, charged, or both. These are the quota modes of Envoy's protocol. A request
// that settles, reserves or waits must have the zero Mode.
type Mode uint8

// The modes.
const (
	// CheckAndConsume charges the cost if it fits.
	CheckAndConsume Mode = iota
	// CheckOnly says whether the cost would fit, and charges nothing. It may wait for a lease or an allowance.
	CheckOnly
	// ConsumeOnly charges a late cost, whatever `costs` says. The answer is a denial if that was more than was left.
	ConsumeOnly
)
