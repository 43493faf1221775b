package budget

// Most entries are small charges of customers who are far from their limit. Planning would only find that the default
// allowance is enough, so the planner skips them to save CPU. That is safe, because the books still check the allowance
// of each key that they charge.

// routineDefaults is the headroom that a key needs for planning to be skipped, in default allowances. With a default of
// 100, at least 400 must be left beyond what the regions hold.
const routineDefaults = 4

// isSteady reports whether a line's defaults are its region's shares, with no rename or drain under way.
func (p *Planner) isSteady(b *Books, r *region, shard int) bool {
	if b.renames.inUse || isDrained(b, r) {
		return false
	}
	pr := p.peer(r)
	return pr.lines[shard].defaultsVersion == b.cfg.Version || len(pr.proposeDefaults(b, r, shard)) == 0
}

// isRoutine reports whether an entry of a steady line leaves its key on the default allowance.
func (p *Planner) isRoutine(b *Books, r *region, e Entry) bool {
	if e.Net <= 0 || e.Chosen != 0 {
		return false
	}
	a := b.view(e.Key)
	if len(p.pending[e.Key]) > 0 || b.hasPerKeyAt(a.place) {
		return false
	}
	if a.limit == nil || a.customerOrZero().Record != nil || outgrowsDefault(b, e.Key, a) {
		return false
	}
	byDefault := r.lines[a.shard].defaults.get(a.limit.Class(), present)
	if ahead(e.Net) > byDefault {
		return false
	}
	return b.headroom(nil, e.Key, a)/routineDefaults >= byDefault
}
