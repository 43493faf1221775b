package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// pendingWant records that a region needs more of a key than its share: its requests did not fit their allowance, or it
// is about to exhaust the key. The planner must remember that across rounds, because other regions first have to
// confirm smaller allowances. A region has at most one for each key.
type pendingWant struct {
	region string
	// minCost is the smallest cost among the waiting requests, and total the sum of their costs. Both are 0 once the
	// region has spent something.
	minCost, total quota.Tokens
	// ahead is set aside for the next batches of a region that is about to exhaust the key, before the rest is divided
	// into shares. It does not fall while the want is pending.
	ahead quota.Tokens
	// recent are the batches of such a region, for about the last second.
	recent spendings
	// until is when the want expires, unless it is renewed.
	until quota.Micros
}

const (
	// keepWants is how long a want stays pending, so that a caller who could not wait finds the allowance when it retries.
	keepWants = 2 * quota.Second
	// steadyWithin is the longest time between two bookings of a key in steady use.
	steadyWithin = quota.Second
	// growth is how many batches like its last one a busy region can spend without an answer.
	growth = 8
)

// ahead returns the allowance that a busy region needs to keep going between answers, given the usage in one batch.
func ahead(batch quota.Tokens) quota.Tokens { return growth * min(batch, quota.MaxTokens/growth) }

// isServedBy reports whether the growth of an allowance from has to grant lets the smallest waiting request fit, or
// brings a busy region a whole token that it lacks.
func (c *pendingWant) isServedBy(has, grant quota.Tokens) bool {
	if has < c.minCost && c.minCost <= grant {
		return true
	}
	return has < c.ahead && usage.RoundDown(grant) > has
}

// spent is called when a region reports usage, which shows that its want was met. It clears that want, unless the
// region is about to exhaust the key.
func (p *Planner) spent(now quota.Micros, b *Books, r *region, e usage.Entry) {
	if isAboutToUseUp(b, r, e) {
		batch := usage.Spending{From: p.peer(r).lines[usage.ShardOf(e.Key)].booked, To: now, Tokens: e.Net}
		want := pendingWant{region: r.name, ahead: ahead(e.Net), recent: spendings{batch}, until: now + keepWants}
		p.addPendingWant(e.Key, want)
		return
	}
	p.dropPendingWants(e.Key, func(c pendingWant) bool { return c.region == r.name && c.ahead == 0 })
	for i := range p.pending[e.Key] {
		if c := &p.pending[e.Key][i]; c.region == r.name {
			c.minCost = 0
			c.total = 0
		}
	}
}

// isAboutToUseUp reports whether a key is in steady use, and the region's next batches need more than it would get
// without a pending want. The entry is not booked yet.
func isAboutToUseUp(b *Books, r *region, e usage.Entry) bool {
	a := b.account(e.Key)
	if a == nil || a.limit == nil || a.limit.IsMeter() || a.servesOverage() {
		return false
	}
	if !a.isInUse() || b.now-a.at >= steadyWithin {
		return false
	}
	wouldGet := min(b.headroom(r, e.Key, a), a.leftAt(&b.accountContext)/2) - e.Net
	return ahead(e.Net) > wouldGet
}

// wantOneMore adds a want for one more request, if an entry has left the region no allowance although the customer has
// quota. Their next request will probably reach the same region.
func (p *Planner) wantOneMore(now quota.Micros, b *Books, r *region, e usage.Entry) {
	one := min(e.Net, quota.Token)
	at := b.placeOf(e.Key)
	has := r.lines[at.shard].perKey.get(at, present)
	if has == usage.None || has >= one || len(p.pending[e.Key]) > 0 {
		return
	}
	if a := b.account(e.Key); a != nil && a.leftAt(&b.accountContext) >= one {
		p.addPendingWant(e.Key, pendingWant{region: r.name, minCost: one, until: now + keepWants})
	}
}

// addPendingWant appends a want to the key's queue. If the region already has one, that is updated and keeps its
// position.
func (p *Planner) addPendingWant(k quota.Key, c pendingWant) {
	all := p.pending[k]
	i := slices.IndexFunc(all, func(o pendingWant) bool { return o.region == c.region })
	if i < 0 {
		p.pending[k] = append(all, c)
		p.wanted[usage.ShardOf(k)].add(k)
		return
	}
	c.ahead = max(c.ahead, all[i].ahead)
	c.recent = all[i].recent.with(c.recent)
	all[i] = c
}

// dropPendingWants removes the wants of k for which drop returns true, and reports whether there were any.
func (p *Planner) dropPendingWants(k quota.Key, drop func(pendingWant) bool) bool {
	had := p.pending[k]
	if len(had) == 0 {
		return false
	}
	rest := slices.DeleteFunc(had, drop)
	if len(rest) == 0 {
		delete(p.pending, k)
		delete(p.wanted[usage.ShardOf(k)], k)
	} else {
		p.pending[k] = rest
	}
	return len(rest) < len(had)
}

// refuseUnmet adds a want that cannot be met to Response.Refused, so that its requests stop waiting. If only the
// allowances of unreachable regions are in the way, it is also in Response.Withheld.
func (p *Planner) refuseUnmet(now quota.Micros, b *Books, r *region, w usage.Want, resp *usage.Response) {
	left, withheld := p.headroomFor(now, b, r, w)
	if w.Least <= left-withheld {
		return
	}
	resp.Refused = append(resp.Refused, w.Key)
	if w.Least <= left {
		resp.Withheld = append(resp.Withheld, w.Key)
	}
}

// headroomFor returns what the customer has left, and how much of that is held by silent (unreachable) regions.
func (p *Planner) headroomFor(now quota.Micros, b *Books, r *region, w usage.Want) (left, withheld quota.Tokens) {
	if s := b.renamedKeyOf(w.Key); s != nil && !p.closing(b, r) {
		return p.headroomForOldKey(now, b, s)
	}
	a := b.peek(w.Key)
	if a.limit == nil || p.closing(b, r) {
		return 0, 0
	}
	a.choosePlan(&b.accountContext, b.mapPlan(r, w.Entry(0)))
	withheld = p.heldBySilent(now, b, w.Key, b.classesOf(nil, w.Key, &a))
	withheld += b.oldKeysOf(w.Key, &a).reserved(func(f oldKey) quota.Tokens {
		return p.heldBySilent(now, b, f.key, f.classes)
	})
	return a.grantableAt(&b.accountContext), withheld
}

func (p *Planner) heldBySilent(now quota.Micros, b *Books, k quota.Key, classes []string) (sum quota.Tokens) {
	for _, r := range b.regions {
		if p.peer(r).silent(now) {
			sum += r.lines[usage.ShardOf(k)].held(b.placeOf(k), classes)
		}
	}
	return sum
}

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
		if pr.recovery.isUnderWay(now) {
			h = mix(h, 2)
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
