package quota

import "time"

// DenialPause is the pause that ends a burst of denials. It is for quorate's own use.
const DenialPause = time.Minute

// Denial is the requests that an agent has denied with one descriptor, for one reason. It is shown to people.
type Denial struct {
	// Key has the domain and the entries of the descriptor: see rules.Set.DescriptorKey. Without it, the Denial stands
	// for those that the agent had no room to list: of the Rule, or of any if that is empty too.
	Key Key
	// Rule is the id of the rule, and Limit the name of its limit, which can be empty.
	Rule, Limit string
	Reason      string
	Count       int64
	// Age is how long before the message the last one was.
	Age time.Duration
	// Span is the time from the first one to the last one.
	Span time.Duration
}
