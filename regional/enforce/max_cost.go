package enforce

import (
	"fmt"

	"github.com/quorate/quorate/coordinator/quota"
)

// MaxCost is the largest cost of a descriptor, in hits. A larger one is a mistake of the caller, such as an unsigned
// -1, and must not reach an invoice.
const MaxCost = uint64(quota.MaxTokens / quota.Token)

// ErrCost means that a cost, a refund or an estimate is above MaxCost. Nothing is charged.
var ErrCost = fmt.Errorf("the cost is too large: the maximum is %d hits", MaxCost)

// LargerCosts ends an error about a cost above MaxCost. It is for quorate's own use.
const LargerCosts = "for more, count in larger units, like kilobytes for bytes, or split the cost"

// CheckCost returns ErrCost if hits is above MaxCost.
func CheckCost(hits uint64) error {
	if hits > MaxCost {
		return fmt.Errorf("%w, but it is %d; %s", ErrCost, hits, LargerCosts)
	}
	return nil
}
