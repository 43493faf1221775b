package lease

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
)

// began is when the region's knowledge of its sliding windows begins: when it adopted the
// configuration, or lost its store later. These shares never sleep, so nothing else matters.
func (a *Adoption) began() quota.Micros {
	return max(a.since, a.lost)
}

// standingSliding is Standing for a sliding window. Slots that may have been in use count as in use
// for one window. That is so if the share has grown and others had the new slots, or if the region
// has lost its store.
func (a *Adoption) standingSliding(key quota.Key, l *rules.Limit, share quota.Capacity, full bool) bucket.Standing {
	st := bucket.Standing{Capacity: share, Base: share.Burst, Since: a.began(), Sliding: true}
	switch {
	case full: // a slot that was in use then is free by now
		st.Since = 0
		return st
	case share.Burst == 0:
		// An older record is right as it is. But if the store has lost the record, slots of an earlier share
		// may be in use, see bucket.ApplyAsk.
		st.Since = a.lost
		return st
	}
	lost := a.lost
	before, grown, counted := a.before(key)
	start, left := max(grown.At, lost), quota.Tokens(0)
	if grown.At > lost || start == 0 {
		left = min(share.Burst, grown.tokens(before))
	}
	st.Since = a.since
	switch {
	case a.prev == nil && lost > 0:
		st.Base = 0
	case !counted && a.prev != nil && !a.next:
		st.Base = 0 // versions in between may have counted it
	case !counted:
		// Nobody used the key before a rule counted it, except a region that has lost its store.
		if lost > 0 && a.since < lost+l.Window {
			st.Base = 0
		}
	case before.Burst >= share.Burst:
		st.Since, st.Base = start, left
	case start > 0 && a.since < start+l.Window:
		st.Base = left
	default:
		st.Base = before.Burst
	}
	if lost > st.Since {
		st.Since, st.Base = lost, 0
	}
	return st
}

// reducedTo returns the standing share of a sliding window with the smaller capacity of an expired raise, if share is
// one. All slots of the configured share that may be in use still count, because a record logs them only once.
func reducedTo(share quota.Capacity, st bucket.Standing) bucket.Standing {
	if share.Burst < st.Burst {
		st.Configured = st.Burst
		st.Burst = share.Burst
	}
	return st
}

// Uncounted is the standing share of a key that no known rule counts: nothing. The key says whether
// it is a sliding window, so that its record is read as one.
func Uncounted(key quota.Key, since quota.Micros) bucket.Standing {
	st := bucket.Standing{Since: since}
	if d, err := rules.DecodeKey(key); err == nil && d.Sliding > 0 {
		st.Sliding, st.Rate.Per = true, d.Sliding
	}
	return st
}
