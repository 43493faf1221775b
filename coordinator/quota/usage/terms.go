package usage

import (
	"math"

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
func (t Terms) Total(burst quota.Tokens) quota.Tokens { return Add(t.Included(burst), t.Balance) }

// AbovePlan returns the part of some booked usage that does not count against Total. Usage above the plan takes nothing
// of a balance: a plan of 100, usage of 150 and a balance of 30 leave 30. It is for quorate's own use.
func (t Terms) AbovePlan(burst, booked quota.Tokens) quota.Tokens {
	if t.Balance <= 0 {
		return 0
	}
	return max(0, booked-t.Included(burst))
}

// Included is Total without the balance.
func (t Terms) Included(burst quota.Tokens) quota.Tokens {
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
	HintSteps     = 200
	UnbookedParts = 400
)

// NearsItsEnd reports whether so little is left of a limit that each charge matters.
func NearsItsEnd(left, total quota.Tokens) bool { return left <= total/10 }

// This file defines, validates and applies the changes that a billing system can make to a customer's record. Top-ups
// and renewals carry an idempotency id, so that a retried call counts once.

// MaxLimit is the largest limit of a record, as of a rule.
const MaxLimit = math.MaxUint32 * quota.Token

// RoundDown rounds down to whole tokens.
func RoundDown(n quota.Tokens) quota.Tokens { return n - n%quota.Token }

// KeepDeferred is how long the books keep a settlement. Later a store may have forgotten that it was made.
const KeepDeferred = 24 * 3600 * quota.Second

// SweepClaim is the answer to an agent that wants to sweep.
type SweepClaim struct {
	// Granted says that the sweep Begun is the caller's.
	Granted bool
	// Begun is the number of the latest sweep, which began Age ago.
	Begun uint64
	Age   quota.Micros
	// Finished is the number of the latest sweep that has ended well, or 0. Everything is booked that the lines in Booked
	// held when it began.
	Finished uint64
	Booked   Set
}

// Spending is what a region has spent of a key between two times.
type Spending struct {
	From, To quota.Micros
	Tokens   quota.Tokens
}

// InSecondBefore returns the part that was spent in the second before now, if it was spent evenly.
func (s Spending) InSecondBefore(now quota.Micros) quota.Tokens {
	start := now - quota.Second
	switch {
	case s.To <= start:
		return 0
	case s.From >= start:
		return s.Tokens
	}
	part := float64(s.To-start) / float64(s.To-s.From)
	return RoundDown(quota.Tokens(part * float64(s.Tokens)))
}

// ClockSlack is how far the leader's clock may be ahead of those of the agents.
const ClockSlack = 60 * quota.Second
