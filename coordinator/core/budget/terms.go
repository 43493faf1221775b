package budget

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Terms is the part of a customer's record that regions need to decide requests: custom limit, prepaid balance and
// billing date. It travels in hints. The zero value means that the rule applies unchanged.
type Terms struct {
	// Own is true if the customer has a custom limit. Then Limit and Burst replace the rule's.
	Own          bool
	Limit, Burst quota.Tokens
	Balance      quota.Tokens // never below 0
	Anchor       rules.Date
	// Period is the running billing period, if regions cannot derive it from the rule and Anchor. For a local-first budget
	// it is set whenever Anchor is. Ignore it once it has ended.
	Period rules.Window
}

// Total returns what a customer may use, under a rule with this burst.
func (t Terms) Total(burst quota.Tokens) quota.Tokens { return add(t.included(burst), t.Balance) }

// AbovePlan returns the part of some booked usage that does not count against Total. Usage above the plan takes nothing
// of a balance: a plan of 100, usage of 150 and a balance of 30 leave 30. It is for quorate's own use.
func (t Terms) AbovePlan(burst, booked quota.Tokens) quota.Tokens {
	if t.Balance <= 0 {
		return 0
	}
	return max(0, booked-t.included(burst))
}

// included is Total without the balance.
func (t Terms) included(burst quota.Tokens) quota.Tokens {
	if t.Own {
		return t.Burst
	}
	return burst
}

// These divisors of a limit trade the accuracy of the remaining quota that a region reports against traffic. A region
// knows its own charges at once, but those of others late. Of a limit of 100,000, the leader may leave 1/200, or 500,
// out of its hints, and each other region may put off reporting 1/400, or 250, for a second. In the last tenth of a
// limit, every booking is passed on.
const (
	hintSteps     = 200
	unbookedParts = 400
)

// nearsItsEnd reports whether so little is left of a limit that each charge matters.
func nearsItsEnd(left, total quota.Tokens) bool { return left <= total/10 }
