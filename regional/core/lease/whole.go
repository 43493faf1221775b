package lease

import (
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
)

// whole returns the standing share of a limit that is not divided among the regions: each has all of it, as with
// per_region. No other region can have its tokens, so a bucket without a record is full, whatever was edited or lost.
func (a *Adoption) whole(l *rules.Limit) bucket.Standing {
	st := bucket.Standing{Capacity: l.Capacity, Base: l.Burst, Sliding: l.Window > 0, Whole: true}
	if a.ahead {
		st.Config = a.Version
	}
	return st
}
