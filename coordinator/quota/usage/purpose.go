package usage

// Purpose says which part of a call's life a cost belongs to.
type Purpose uint8

// The purposes. The last three follow an earlier request, and so choose no plan.
const (
	// Admission is the cost of a request that asks to be served.
	Admission Purpose = iota
	// Reservation is an estimate, which a Settlement corrects later.
	Reservation
	// Adjustment is a late cost or a refund for a request that made no reservation.
	Adjustment
	// Settlement corrects a reservation.
	Settlement
	// FinalCost is a settlement that has the whole actual cost of its call. If it is in an abandoned store call, the
	// reporter completes the charge instead of refunding it, so the caller must not charge it again.
	FinalCost
)

// IsFollowUp reports whether a cost corrects an earlier request.
func (p Purpose) IsFollowUp() bool { return p >= Adjustment }

// IsReserved reports whether a cost is a reservation, or settles one.
func (p Purpose) IsReserved() bool { return p == Reservation || p >= Settlement }

// Treatment says how a budget takes a cost that needs no headroom, such as a late cost.
type Treatment uint8

// The treatments.
const (
	// Capped charges the cost up to Check.MaxUsed.
	Capped Treatment = iota
	// Uncapped charges the whole cost, whatever has been used.
	Uncapped
	// Metered is Uncapped for a key that has no limit, and so needs no allowance. Its Check.Need is always 0.
	Metered
)
