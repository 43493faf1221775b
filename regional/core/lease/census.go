package lease

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// A census tells a region which keys may have spent the tokens that edits have moved. For all other keys, it voids the
// growth of the standing shares before the region's scan: a bucket without a record is full, as under rules that were
// never edited.
//
// Censuses are only in the agent's memory, and agents of one region need not have the same. One that lacks a census
// assumes fewer tokens, which is safe.

// pardon is what one census means for an adoption.
type pardon struct {
	used quota.KeyFilter
	// view is the adoption as it is for the keys that are not in used.
	view *Adoption
}

// MustName reports whether a scan that begins at some time has to name a key that has a record: see disruption.
func (a *Adoption) MustName(key quota.Key, now quota.Micros) bool {
	_, l := a.Set.LimitOf(key)
	if l == nil {
		return true
	}
	known, isOfRule := a.limits[l]
	return a.isCensused(l) && (!isOfRule || now < known.disrupted.Until)
}

// SharesSince returns when the region's standing shares last changed or lost their tokens, on the store's clock.
func (a *Adoption) SharesSince() quota.Micros { return max(a.since, a.emptyAt) }

// With returns a copy of the adoption that follows these censuses, which are oldest first. It ignores those of another
// incarnation, whose clock may have been different.
func (a *Adoption) With(censuses []quota.Census) *Adoption {
	plain := *a
	plain.pardons = nil
	next := plain
	for _, c := range slices.Backward(censuses) {
		if c.Incarnation != a.Incarnation {
			continue
		}
		view := plain
		view.fullAt = c.Since
		if view.emptyAt <= c.Since {
			view.lost = 0
			view.emptyAt = 0
		}
		next.pardons = append(next.pardons, pardon{c.Used, &view})
	}
	return &next
}

// viewOf returns the adoption by the latest census that has found a key unused, or a itself if none has.
func (a *Adoption) viewOf(key quota.Key) *Adoption {
	if len(a.pardons) == 0 {
		return a
	}
	fingerprint := quota.FingerprintOf(key)
	for _, p := range a.pardons {
		if !p.used.Has(fingerprint) {
			return p.view
		}
	}
	return a
}

// isPardoned reports whether a census has voided a change of the standing shares at some time.
func (a *Adoption) isPardoned(at quota.Micros) bool { return a.fullAt > 0 && at <= a.fullAt }
