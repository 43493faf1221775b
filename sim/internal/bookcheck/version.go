package bookcheck

import "github.com/quorate/quorate/coordinator/quota"

// capsRefunds reports whether a refund is capped at the period's usage, instead of leaving a negative charge.
func capsRefunds(v quota.ClusterVersion) bool { return v >= quota.InvoiceVersion }

// datesEarlierCharges reports whether the books date the charges that precede a key's first period.
func datesEarlierCharges(v quota.ClusterVersion) bool { return v >= quota.FailoverVersion }

// booksEarlyRefundsFirst reports whether a refund that predates its batch's charges is booked before them.
func booksEarlyRefundsFirst(v quota.ClusterVersion) bool { return v >= quota.ResilienceVersion }

// CapsEveryKey reports whether a batch caps all allowances of its line that do not fit, whatever the planner proposes.
func CapsEveryKey(v quota.ClusterVersion) bool { return v >= quota.StrictVersion }

// CoversLateUsage reports whether late usage of a local-first budget first uses what its own periods had left.
func CoversLateUsage(v quota.ClusterVersion) bool { return v >= quota.StrictVersion }

// followsPlans reports whether the edit of a plan reaches the accounts of a shared counter without a request.
func followsPlans(v quota.ClusterVersion) bool { return v >= quota.StrictVersion }
