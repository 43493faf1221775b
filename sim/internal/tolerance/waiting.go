package tolerance

import "github.com/quorate/quorate/coordinator/quota"

// TooLarge lets a call wait forever if it costs more than a sliding window's limit less the other regions' shares.
var TooLarge = add(Tolerance{
	// Sliding windows do not lend their standing shares. standing_share: 0 frees them.
	Name:   "a call needs the shares of other regions",
	Needs:  noFault,
	Amount: "the wait of a call that costs more than a sliding window has beside the other regions' shares",
})

// NoOrder is a call that starves under a fixed window. Each window is a new key, so no queue order carries over.
var NoOrder = Finding{Name: "callers race for each fixed window"}

const (
	// LateLease is the extra wait allowed for leases to follow demand, beyond the refill time.
	LateLease = 10 * quota.Second
	// LateTurn is the extra wait allowed for another region's turn, which holds a small burst for ten seconds.
	LateTurn = 15 * quota.Second
)
