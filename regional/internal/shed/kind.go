package shed

import "github.com/quorate/quorate/regional/enforce"

// Kind is the priority of a request. A lower one is served first.
type Kind int

const (
	// Settlement is a settlement or a refund. It is never shed.
	Settlement Kind = iota
	// Cost is a request that reports an amount, such as LLM tokens, for work that may be done already. Shedding it would
	// leave that unbilled, so it is shed only if costs and settlements alone overload the agent.
	Cost
	// Check is any other request.
	Check
	kinds
)

func (k Kind) String() string { return [kinds]string{"settlement", "cost", "check"}[k] }

// KindOf returns the priority of a request.
func KindOf(r *enforce.Request) Kind {
	if r.Settle {
		return Settlement
	}
	kind := Check
	for i := range r.Descriptors {
		d := &r.Descriptors[i]
		if d.Refund {
			return Settlement
		}
		if reportsCost(r, d) {
			kind = Cost
		}
	}
	return kind
}

// reportsCost reports whether a descriptor states an actual cost. A reservation's estimate is none, and neither is
// the hits=1 that many callers send with every check.
func reportsCost(r *enforce.Request, d *enforce.Descriptor) bool {
	switch {
	case r.Reserves, r.Mode == enforce.CheckOnly:
		return false
	case r.Mode == enforce.ConsumeOnly:
		return true
	case d.Hits == nil:
		return r.Hits > 1
	case r.FromEnvoy:
		return *d.Hits > 0 // Envoy gives a descriptor hits only if it is configured to
	default:
		return *d.Hits > 1
	}
}
