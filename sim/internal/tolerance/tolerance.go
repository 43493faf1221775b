// Package tolerance lists the deviations from an ideal central counter that the simulator's checkers accept. Each
// tolerance names the faults that it requires and the amount that it excuses, and its comment describes the case.
// docs/guarantees.md has those that users must know of.
//
// A checker applies a tolerance only to the key, region, time and amount of its cause, and tells the Log. The Log fails
// the run if the tolerance's faults are not recent, and measures how much was excused.
package tolerance

import (
	"math"

	"github.com/quorate/quorate/coordinator/quota"
)

const (
	// Recent is how long a fault excuses something after it has ended, unless the tolerance names another time.
	Recent = 10 * quota.Second
	// anyTime is for a fault that leaves a lasting state, such as a stranded account. The checker follows that state,
	// and applies the tolerance only while it holds.
	anyTime quota.Micros = math.MaxInt64
)

// Tolerance is one reason not to report a violation.
type Tolerance struct {
	Name string
	// Needs are the faults that must all have happened before it applies.
	Needs []Fault
	// Within is how long ago each of them may have ended. 0 stands for Recent.
	Within quota.Micros
	// Amount is the most that it excuses. The checker that applies it enforces this bound.
	Amount string
}

var all []*Tolerance

func add(t Tolerance) *Tolerance {
	all = append(all, &t)
	return &t
}

// All returns all tolerances. Read only.
func All() []*Tolerance { return all }
