package lease

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
)

// The agents' clocks decide which window it is (rules.Window). The rest of the protocol does not
// trust these clocks. The bucket of a fixed window never refills. So the clocks only decide whether a
// bucket without a record counts as unused.
const (
	// Skew is the largest allowed difference between two agents' clocks. If it is larger, the store
	// may forget a bucket that a slow agent still uses, or an agent may take a bucket for unused
	// that a fast agent has used.
	Skew = 60 * quota.Second
	// lastsStep rounds up the lifetime of records: a store makes one call for all buckets with the
	// same lifetime.
	lastsStep = 10 * quota.Second
)

// StandingIn returns the standing share of key in window w. l is the limit of this adoption's Set
// that counts key. wall is the agent's clock, in Unix time, and now a time on the store's clock that
// is not later than the same moment.
//
// The bucket of a fixed window never refills. Without a record it is one of these:
//
//   - Full: nobody in this region has used it, and the share was as large when the window began.
//     Nobody else has these tokens, because the coordinator has left them out of every account of
//     the window.
//   - As full as a smaller share, or empty without one: nobody has used it, but the share has grown
//     since the window began. Others may have spent the tokens by which it grew.
//   - Empty: it may have been used, and the record lost.
//
// A used bucket has a record until its window is over, unless the store loses its data. So the
// bucket is full if its window began more than Skew after the present incarnation began and the
// share last grew. If a store is lost, this costs the shares of the current windows, but no later
// ones.
//
// A window that is over is empty: its record may be forgotten. So is one that a reset has renamed, because older
// agents note only the growth of its new name.
func (a *Adoption) StandingIn(w rules.Window, key quota.Key, l *rules.Limit, now, wall quota.Micros) bucket.Standing {
	if l.Whole {
		st := a.whole(l)
		st.Lasts = lasts(w, wall)
		return st
	}
	if a.ahead {
		return a.smaller(key, l)
	}
	known, ok := a.limits[l]
	if !ok {
		known.share = l.StandingShare(a.Region, a.Shares)
	}
	a = a.viewOf(key)
	st := bucket.Standing{Capacity: known.share, Since: a.since, Lasts: lasts(w, wall)}
	lost := a.lost
	before, grown, counted := a.before(key)
	// A window that began after since is full. One that began after start has the share before.
	since, start := max(a.since, lost), max(grown.At, lost)
	if counted && covers(before, st.Capacity) {
		if since = start; covers(st.Capacity, before) {
			st.Since = start // the share is as old as the one before
		}
	}
	began := now - (wall - w.Start)
	later := func(than quota.Micros) bool { return than == 0 || began >= than+Skew }
	switch {
	case wall >= w.End, l.Renamed(key) != key:
	case later(since):
		st.Base = known.share.Burst
	case a.isPardoned(since):
		st.Base = known.share.Burst // nobody has spent the tokens by which the share has grown
	case a.prev == nil:
		if lost == 0 {
			st.Base = known.share.Burst // the region's first rules
		}
	case !counted:
		if a.next && later(lost) {
			st.Base = known.share.Burst // no rule counted the key before, and no record of this window was lost
		}
	case later(start):
		st.Base = min(known.share.Burst, before.Burst)
	case grown.At > lost:
		st.Base = min(known.share.Burst, grown.tokens(before))
	}
	return st
}

// lasts is how long a record is needed: until no agent's clock can be in the window.
func lasts(w rules.Window, wall quota.Micros) quota.Micros {
	left := max(0, w.End-wall) + Skew
	return (left + lastsStep - 1) / lastsStep * lastsStep
}

// StandingAt is StandingOf for keys of any kind, fixed windows included, and without the temporary limits that have
// ended. See StandingIn for now and wall.
func (a *Adoption) StandingAt(key quota.Key, now, wall quota.Micros) bucket.Standing {
	_, l := a.Set.At(wall).LimitOf(key)
	w := rules.WindowOf(key)
	switch {
	case w.IsZero():
		return a.standingOf(key, l, now)
	case l == nil:
		return bucket.Standing{Since: a.since, Lasts: lasts(w, wall)}
	}
	return a.StandingIn(w, key, l, now, wall)
}
