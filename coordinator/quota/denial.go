package quota

import "time"

// Denial is the requests that an agent has denied with one descriptor, for one reason. It is shown to people.
type Denial struct {
	// Key has the domain and the entries of the descriptor: see rules.Set.DescriptorKey.
	Key Key
	// Rule is the id of the rule, and Limit the name of its limit, which can be empty.
	Rule, Limit string
	Reason      string
	Count       int64
	// Age is how long before the message the last one was.
	Age time.Duration
}
