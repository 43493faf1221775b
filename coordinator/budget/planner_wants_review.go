package budget

import "github.com/quorate/quorate/coordinator/quota"

// Each batch could unblock any pending want of its shard, but thousands of wants can be hopeless, such as those of
// customers who have spent their budgets. A review that has flagged no line is therefore not repeated until one of its
// inputs has changed. The planner compares a digest of the inputs, so it need not know who has changed them.

// wantedKeys has the keys of a shard with pending wants. Each has the digest of the inputs of its last review if that
// flagged no line, and otherwise 0.
type wantedKeys map[quota.Key]uint64

func (w *wantedKeys) add(k quota.Key) {
	if *w == nil {
		*w = wantedKeys{}
	}
	(*w)[k] = 0
}

// reviewWants reviews the keys of a shard with pending wants, except those in done.
func (p *Planner) reviewWants(now quota.Micros, b *Books, shard int, done keys) {
	wanted := p.wanted[shard]
	if len(wanted) == 0 {
		return
	}
	ofLines := p.digestOfLines(now, b, shard)
	for k, last := range wanted {
		if _, isDone := done[k]; isDone {
			continue
		}
		inputs := p.digestOfInputs(b, k, ofLines)
		if inputs != 0 && inputs == last {
			continue
		}
		if p.review(now, b, k) {
			inputs = 0 // a line's next batch clears its flags
		}
		wanted[k] = inputs
	}
}

// digestOfLines covers the inputs that all keys of a shard share. It returns 0 during a rename, an edit or a drain,
// because reviews then read more.
func (p *Planner) digestOfLines(now quota.Micros, b *Books, shard int) uint64 {
	if b.renames.inUse || b.renames.mayBeHeld() || b.Behind() != 0 {
		return 0
	}
	h := digest("lines", int64(b.cfg.Version), int64(len(b.cfg.Older)))
	for _, r := range b.regions {
		if isDrained(b, r) {
			return 0
		}
		pr := p.peer(r)
		h = mix(h, int64(r.lines[shard].defaults.sum))
		h = mix(h, int64(pr.lines[shard].defaultsVersion))
		if pr.silent(now) {
			h = mix(h, 1)
		}
	}
	return h
}

// digestOfInputs adds a key's account, allowances and wants to digestOfLines. It returns 0 if the key needs a review in
// any case.
func (p *Planner) digestOfInputs(b *Books, k quota.Key, ofLines uint64) uint64 {
	a := b.account(k)
	if ofLines == 0 || a == nil || a.limit == nil {
		return 0
	}
	h := mix(ofLines, int64(a.sum))
	h = mix(h, int64(a.usedAt(&b.accountContext))) // this falls with a refill, and at the end of a period
	for _, r := range b.regions {
		perKey := &r.lines[a.shard].perKey
		h = mix(h, int64(perKey.get(a.place, present)))
		h = mix(h, int64(perKey.get(a.place, before)))
	}
	for _, w := range p.pending[k] {
		if len(w.recent) > 0 { // its ceiling falls with time
			return 0
		}
		h = digest(w.region, int64(h), int64(w.minCost), int64(w.total), int64(w.ahead))
	}
	return h
}
