package ledger

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// Most edits change one limit among thousands. The other limits are steady: every configuration in use gives each
// region the same share of them, so no offer or adoption changes their splits. This file lets a rollout skip them. The
// upgrade to the journal also asks which limits are steady, so a node must find the same ones after a snapshot.

// membership is what the split of a steady limit depends on, besides the limit itself.
type membership struct {
	// sameWeights is true if all configurations in use have the same share table.
	sameWeights bool
	// encoded has the newest share table, and the regions whose shares the ledger reserves.
	encoded string
}

func (ro *roster) membership() *membership {
	weights := ro.current().Shares
	differs := func(c *Config) bool { return !c.isInitial() && !slices.Equal(c.Shares, weights) }
	b := appendList(nil, weights, appendShare)
	for _, r := range ro.regions {
		if r.Offered > 0 || !r.Late { // see startsFull
			b = appendText(b, r.Name)
		}
	}
	return &membership{sameWeights: !slices.ContainsFunc(ro.configs, differs), encoded: string(b)}
}

// isInitial reports whether c is the empty configuration of a new ledger, which stays until all regions have started.
func (c *Config) isInitial() bool { return c.Version == 0 && len(c.Sources) == 0 }

// steadyUnder returns the encoded membership if the limit of a key is steady, and otherwise "".
func (t *splits) steadyUnder(all counts) string {
	if t.membership == nil {
		t.membership = t.roster.membership()
	}
	newest := all[len(all)-1].limit
	if newest == nil || !t.membership.sameWeights {
		return ""
	}
	for _, e := range all[:len(all)-1] {
		if !e.config.isInitial() && (e.limit == nil || !sameLimit(&e.limit.Limit, &newest.Limit)) {
			return ""
		}
	}
	return t.membership.encoded
}

// reuse returns the split of a key as a copy of an earlier one, or nil if it has to be computed.
func (t *splits) reuse(was *split, k quota.Key, all counts) *split {
	if !was.isSteady() || was.steadyUnder != t.steadyUnder(all) {
		return nil
	}
	newest := all[len(all)-1]
	sameNames := was.Rule == newest.rule.ID && was.Only == newest.rule.Only && was.Name == newest.limit.Name
	if !sameNames || !sameLimit(&was.Limit, &newest.limit.Limit) {
		return nil
	}
	next := *was
	next.counts = slices.Clone(all)
	next.algorithm = algorithmOf(k, next.Limit)
	return &next
}

func (t *split) isSteady() bool { return t.steadyUnder != "" }

func sameLimit(a, b *quota.Limit) bool {
	sameSize := a.Capacity == b.Capacity && a.Window == b.Window
	return sameSize && a.Standing == b.Standing && a.Alone == b.Alone && maps.Equal(a.Weights, b.Weights)
}

// mayGrow reports whether an offer of the newest configuration can raise the share that the ledger counts for a region.
// Unlike a new split, it does not visit the other regions.
func (t *split) mayGrow(r *Region, ro *roster) bool {
	if t.isSteady() && r.Offered > 0 {
		return false
	}
	used, counted := t.counts.usable(r, t.Limit.Capacity, ro.limits, ro.version)
	newest := t.counts.share(ro.current().Version, r.Name, t.Limit.Rate.Per)
	return !counted.Covers(used.Max(newest))
}
