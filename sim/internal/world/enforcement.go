package world

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/draw"
)

// troubleLasts is how long a region's reports may go uncounted after a fault has ended.
const troubleLasts = 8 * quota.Second

// trouble says that the region's reports may not be counted, for a time and then for troubleLasts.
func (r *region) trouble(d quota.Micros) {
	r.excuses.troubledUntil = max(r.excuses.troubledUntil, r.w.loop.Now()+d+troubleLasts)
}

func (w *World) troubleAll(d quota.Micros) {
	for _, r := range w.regions {
		r.trouble(d)
	}
}

// isCounted reports whether the leader must count in time what the region admits of a local_first rate.
func (r *region) isCounted() bool {
	w, f := r.w, &r.w.faults
	const slow = 400 * millisecond
	isLossy := f.Network.Loss+f.Network.Late+f.LostReplies > 0 || f.Network.Jitter+f.Log.CommitJitter > slow
	if isLossy || w.lost || r.down || r.loyal != nil || r.excuses.isCut || w.loop.Now() < r.excuses.troubledUntil {
		return false
	}
	return w.session(r) != nil && !r.decidesBefore(w.truth.Current().Version)
}

// checkNoWait checks that a request does not wait for the coordinators if its region has the whole limit.
func (w *World) checkNoWait(r *region, d *enforce.Decision) {
	for _, s := range d.Statuses {
		if s.Rule == nil || s.Limit == nil || !s.Limit.Whole || len(s.Rule.Limits) > 1 {
			return
		}
	}
	if d.Waited && len(d.Statuses) > 0 {
		w.violate("Denials", "a request in %s has waited, although its rate is %v", r.name, d.Statuses[0].Limit.Enforcement)
	}
}

// checkNoDenial checks that, without faults, a region with the whole limit denies nothing to a customer whom one
// central bucket denies nothing.
func (w *World) checkNoDenial(k int) {
	t, key := w.audit.keys[k], w.keys[k]
	if !key.limit.Whole || !w.has(draw.Calm) || key.first.InFixedWindows() || t.ideal.Admitted() < t.offered {
		return
	}
	w.count("customers below a limit that each region has whole")
	if t.denied > 0 {
		w.violate("Denials", "%v tokens of %s were denied, which is %v", t.denied, key.key, key.first.Enforcement)
	}
}

func (k *key) isLocalFirst() bool { return k.first.Enforcement == rules.EnforcementLocalFirst }
