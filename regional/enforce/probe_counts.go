package enforce

import "time"

// Some gateways learn a cost only after the work, such as the tokens of an LLM reply. They send a probe (a check of
// cost 0, a "look" in exported names) before the work, and the real cost afterwards. That cost is already spent, so it
// must be charged even if it exceeds the limit. Nothing on the wire marks it, so agents infer the pattern for each
// rule, by comparing its numbers of probes and charges (afterwards.go).
//
// A load balancer may send all probes to one agent and all charges to another. So agents add up these numbers in the
// region's store, at two moments:
//
//   - Before a probe is answered, if a notable part of the probes is unpublished. That holds for each of the first
//     ones, and later for one in about a hundred, or one a second.
//   - When an explicit cost is denied, and this agent's own numbers do not show it to be spent. While the region's
//     numbers do not either, the store is asked at most ten times a second.
//
// So apart from probes, no admitted request causes an extra call, nor does one without an explicit cost.

// ProbeCounts counts a rule's probes (Looks), and its requests with an explicit cost (Charges) since the first probe.
type ProbeCounts struct{ Looks, Charges int64 }

// ProbeCountsLife is how long a probe count lasts after its last probe. It must outlast the work between a probe and
// its charge.
const ProbeCountsLife = time.Hour

// MaxCountedCharges is the number of charges at which a probe count is halved, so that it follows a reconfigured
// gateway.
const MaxCountedCharges = 1000

// Add returns the sum of two probe counts. Both numbers are halved until there are fewer than 1000 charges.
func (t ProbeCounts) Add(more ProbeCounts) ProbeCounts {
	t.Looks, t.Charges = t.Looks+more.Looks, t.Charges+more.Charges
	for t.Charges >= MaxCountedCharges {
		t.Looks, t.Charges = t.Looks-t.Looks/2, t.Charges/2
	}
	return t
}

// Spent reports whether the rule's costs arrive after the work: there is at least one probe for every two charges. The
// margin allows for probes that other agents have not published yet.
func (t ProbeCounts) Spent() bool { return t.Looks > 0 && 2*t.Looks >= t.Charges }
