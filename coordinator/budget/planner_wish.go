package budget

import (
	"cmp"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// How the planner divides what is left of a key:
//
//   - Each region has its share: its part of standing_share, and at least one request. If too little is left for that, all shares are
//     halved until they fit. So most keys need no exception, and a share changes a few times in a period.
//   - A region that spends fast gets several times its last batch, as in TCP's slow start, and at most half of what is free.
//   - A region whose requests find no room has a claim. It gets at least the smallest of them, and the other regions yield. The older
//     claim is first.
//   - So has a region that is about to use up a key. What its next batches need is not divided into shares. Otherwise the others would
//     yield half of the rest again and again, and each time its requests would wait for four rounds.
//   - Nothing is taken from a silent region. A timer would overshoot in every long partition.

// claim is a want of a region that the planner tries to meet.
type claim struct {
	region       string
	least, total quota.Tokens // of the requests that wait
	// ahead is kept out of the shares, for a region that is about to use up the key. It does not fall while the claim lasts.
	ahead quota.Tokens
	until quota.Micros
}

const (
	// claimFor is how long a claim lasts after its last want, so that a caller who could not wait finds the tokens with a retry.
	claimFor = 2 * quota.Second
	// steadyWithin is the longest time between two bookings of a key in steady use.
	steadyWithin = quota.Second
	// growth is how many batches like its last one a busy region can spend without an answer.
	growth = 8
	// idleAfter is when an account that has used nothing gives up its exceptions.
	idleAfter = 60 * quota.Second
)

// whole rounds down to whole tokens.
func whole(n quota.Tokens) quota.Tokens { return n - n%quota.Token }

// shareOf returns a region's share of a limit with the number burst.
func shareOf(l *rules.Limit, burst quota.Tokens, region string, all quota.Shares) quota.Tokens {
	limit := l.Limit
	limit.Burst, limit.Alone = burst, 0
	share := limit.StandingShare(region, all).Burst
	if weight, _ := limit.WeightOf(region, all); share == 0 && weight > 0 && limit.Standing > 0 {
		var others quota.Tokens
		for _, o := range all {
			others += max(quota.Token, limit.StandingShare(o.Region, all).Burst)
		}
		if others <= burst {
			return quota.Token
		}
	}
	return share
}

// plan adds entries and wishes to the booking of a batch that follows its line's last one.
func (p *Planner) plan(now quota.Micros, b *Books, r *region, bk *Booking, entries []Entry, wants []Want) {
	line := &p.peer(r).lines[bk.Shard]
	bk.Entries = slices.Clip(entries)
	spent := make(map[quota.Key]Entry, len(entries))
	for _, e := range entries {
		if spent[e.Key] = e; e.Net > 0 {
			p.spent(now, b, r, e)
		}
	}
	for _, w := range wants {
		e := spent[w.Key]
		if a := b.account(w.Key); w.Chosen > 0 && (a != nil || w.Least > 0) && w.Chosen != cmp.Or(e.Chosen, b.peek(w.Key).chosen) {
			bk.Entries, e.Chosen = append(bk.Entries, Entry{Key: w.Key, Chosen: w.Chosen}), w.Chosen
		}
		if spent[w.Key] = e; w.Least > 0 {
			p.addClaim(w.Key, claim{region: r.name, least: w.Least, total: w.Total, until: now + claimFor})
		}
	}
	for k := range line.named {
		if _, ok := spent[k]; !ok {
			spent[k] = Entry{}
		}
	}
	parties := make([]party, 0, usualRegions)
	for k, e := range spent {
		o := p.foresee(now, b, k, b.peek(k), e, parties)
		if wish := p.wish(now, b, r, k, &o); wish != r.pages[bk.Shard].exceptions.get(string(k), present) {
			bk.Wishes.Exceptions = append(bk.Wishes.Exceptions, Allowance{string(k), wish})
		}
	}
	slices.SortFunc(bk.Wishes.Exceptions, func(x, y Allowance) int { return cmp.Compare(x.Name, y.Name) })
	if line.settled != b.cfg.Version {
		bk.Wishes.Defaults = defaultWishes(b, r, bk.Shard)
	}
}

// spent ends the claim of a region that has spent something, unless the key is in steady use and about to run out.
func (p *Planner) spent(now quota.Micros, b *Books, r *region, e Entry) {
	a := b.account(e.Key)
	if a != nil && a.limit != nil && a.used+a.of().Paid > 0 && b.now-a.at < steadyWithin && ahead(e.Net) > min(b.room(r, e.Key, a), b.left(a)/2)-e.Net {
		p.addClaim(e.Key, claim{region: r.name, ahead: ahead(e.Net), until: now + claimFor})
		return
	}
	p.dropClaims(e.Key, func(c claim) bool { return c.region == r.name && c.ahead == 0 })
	for i, c := range p.claims[e.Key] {
		if c.region == r.name {
			p.claims[e.Key][i].least, p.claims[e.Key][i].total = 0, 0
		}
	}
}

// ahead returns what a region should be able to spend without an answer, if its batches are like one.
func ahead(batch quota.Tokens) quota.Tokens { return growth * min(batch, quota.MaxTokens/growth) }

func (p *Planner) addClaim(k quota.Key, c claim) {
	all := p.claims[k]
	if i := slices.IndexFunc(all, func(o claim) bool { return o.region == c.region }); i >= 0 {
		c.ahead = max(c.ahead, all[i].ahead)
		all[i] = c
	} else {
		p.claims[k] = append(all, c)
	}
}

// dropClaims drops some claims to a key, and reports whether there were any.
func (p *Planner) dropClaims(k quota.Key, drop func(claim) bool) bool {
	had := p.claims[k]
	if len(had) == 0 {
		return false
	}
	rest := slices.DeleteFunc(had, drop)
	if p.claims[k] = rest; len(rest) == 0 {
		delete(p.claims, k)
	}
	return len(rest) < len(had)
}

// claimed returns the keys of a shard that have claims.
func (p *Planner) claimed(shard int) (all []quota.Key) {
	for k := range p.claims {
		if ShardOf(k) == shard {
			all = append(all, k)
		}
	}
	return all
}

// party is a region's place in the division of one key.
type party struct {
	region *region
	has    quota.Tokens // its allowance; of a silent region what it holds
	due    quota.Tokens // what it should have at least: its share, or its claim
	claim  claim        // zero unless what is left can meet it
}

// divide returns the parties to what is left of a key.
func (p *Planner) divide(now quota.Micros, b *Books, k quota.Key, a *account, left quota.Tokens, all []party) []party {
	shard, classes, limit := ShardOf(k), b.classesOf(make([]string, 0, 4), k, a), a.limit
	if c, ok := b.classes[limit.Class()]; ok {
		limit = c.Limit // a temporary limit has another standing_share
	}
	var shares quota.Tokens
	for _, r := range b.regions {
		if p.peer(r).silent(now) {
			held := r.pages[shard].held(k, classes)
			all, left = append(all, party{region: r, has: held}), left-held
			continue
		}
		share := shareOf(limit, a.funded(), r.name, b.cfg.Shares)
		all, shares = append(all, party{region: r, has: r.pages[shard].allowance(k, classes, present), due: share}), shares+share
	}
	unclaimed, each := left, left/quota.Tokens(max(1, len(p.claims[k])))
	for _, c := range p.claims[k] {
		unclaimed = add(unclaimed, -c.ahead)
	}
	for shares > max(0, unclaimed) {
		shares = 0
		for i := range all {
			all[i].due = whole(all[i].due / 2)
			shares += all[i].due
		}
	}
	for _, c := range p.claims[k] {
		i := slices.IndexFunc(all, func(pt party) bool { return pt.region.name == c.region })
		if i >= 0 && c.least <= left && !p.peer(all[i].region).silent(now) {
			all[i].claim, all[i].due, left = c, max(all[i].due, c.least, whole(min(c.ahead, each))), left-c.least
		}
	}
	return all
}

// outlook is a key as it will be after an entry of it is booked. It is the same for all regions.
type outlook struct {
	account    account // with the limit that the entry has chosen
	entry      Entry
	used, left quota.Tokens
	parties    []party // none if no rule counts the key
}

// usualRegions is how many parties need no memory from the heap.
const usualRegions = 8

// foresee returns the outlook of an account. It appends the parties to an empty list.
func (p *Planner) foresee(now quota.Micros, b *Books, k quota.Key, a account, e Entry, parties []party) outlook {
	if a.limit == nil {
		return outlook{}
	}
	used := b.used(&a)
	if e.Chosen > 0 {
		a.chosen = e.Chosen
	}
	used, left := a.after(used, e.Net)
	return outlook{a, e, used, left, p.divide(now, b, k, &a, left, parties)}
}

// wish returns the exception that a region should have for a key, or None.
func (p *Planner) wish(now quota.Micros, b *Books, r *region, k quota.Key, o *outlook) quota.Tokens {
	a, e, used, left, page := &o.account, o.entry, o.used, o.left, &r.pages[ShardOf(k)]
	if a.limit == nil {
		return wishUncounted(b, page, k)
	}
	var me party
	floor, free := left, left // what the others leave if they have what is due to them, and if they keep what they have
	for _, pt := range o.parties {
		switch {
		case pt.region == r:
			me = pt
		case p.peer(pt.region).silent(now):
			floor, free = floor-pt.has, free-pt.has
		default:
			floor, free = floor-pt.due, free-max(pt.has, pt.due)
		}
	}
	wish := page.exceptions.get(string(k), present)
	if wish == None { // of a default it keeps one request, also when its share has been halved to nothing
		wish = min(me.has, quota.Token)
	}
	switch busy := max(ahead(max(e.Net, me.claim.total)), me.claim.ahead); {
	case p.closing(b, r):
		wish, me = 0, party{}
	case used+a.of().Paid == 0 && busy <= 0 && len(p.claims[k]) == 0 && e.Chosen == 0 && !b.keepsShare(k, a) && (b.now-a.at >= idleAfter || a.chosen == 0 && a.of().Record != nil):
		return None
	case busy > 2*max(me.has, me.due) || me.claim.region != "":
		wish = max(wish, min(busy, max(whole(free/2), e.Net, me.claim.total)))
	case wish > max(left/2+me.due, quota.Token): // others should not have to ask for it
		wish = max(whole(left/4), quota.Token)
	}
	wish = max(0, min(wish, free), min(me.due, floor), me.claim.least)
	if wish == max(0, page.defaults.get(a.limit.Class(), present)) && p.peer(r).lines[ShardOf(k)].settled == b.cfg.Version {
		return None // the books would make the same of it
	}
	return wish
}

// wishUncounted is wish for a key that no rule counts. Its exception stays while a region may have rules that do.
func wishUncounted(b *Books, page *page, k quota.Key) quota.Tokens {
	if len(b.cfg.Older) > 0 {
		return page.exceptions.get(string(k), present)
	}
	return None
}

// closing reports whether a region should give up all allowances: it was removed, or it is drained and its agents stop.
func (p *Planner) closing(b *Books, r *region) bool {
	i := slices.IndexFunc(b.cfg.Shares, func(s quota.Share) bool { return s.Region == r.name })
	return i < 0 || b.cfg.Shares[i].Weight == 0 && p.peer(r).leaving
}

// reachable returns the most that a want can get: what is left, less what silent regions hold.
func (p *Planner) reachable(now quota.Micros, b *Books, r *region, w Want) quota.Tokens {
	a := b.peek(w.Key)
	if a.limit == nil || p.closing(b, r) {
		return 0
	}
	a.chosen = cmp.Or(w.Chosen, a.chosen)
	left, classes := b.left(&a), b.classesOf(nil, w.Key, &a)
	for _, o := range b.regions {
		if p.peer(o).silent(now) {
			left -= o.pages[ShardOf(w.Key)].held(w.Key, classes)
		}
	}
	return left
}

// review names a key in the lines whose next batch would change its allowance. They hurry if a claim waits for that.
func (p *Planner) review(now quota.Micros, b *Books, k quota.Key) {
	a, shard := b.account(k), ShardOf(k)
	if a == nil {
		return
	}
	classes, claims := b.classesOf(make([]string, 0, 4), k, a), p.claims[k]
	if len(claims) == 0 && !b.outgrowsDefault(k, a) && !b.excepted(k) && b.room(nil, k, a) >= 0 {
		return // the defaults serve it
	}
	waits := slices.ContainsFunc(claims, func(c claim) bool {
		r := b.region(c.region)
		return r != nil && r.pages[shard].allowance(k, classes[:1], present) < max(c.least, c.ahead)
	})
	o := p.foresee(now, b, k, *a, Entry{}, make([]party, 0, usualRegions))
	for _, r := range b.regions {
		pr, page := p.peer(r), &r.pages[shard]
		if pr.silent(now) {
			continue
		}
		has, then := page.exceptions.get(string(k), present), b.grant(r, k, a, p.wish(now, b, r, k, &o))
		if then != has {
			pr.lines[shard].named.add(k)
		}
		if waits && (then != has || page.held(k, classes) > page.allowance(k, classes, present)) {
			pr.lines[shard].urgent = true
		}
	}
}

// defaultWishes returns the defaults of a line that differ from the region's shares.
func defaultWishes(b *Books, r *region, shard int) (all []Allowance) {
	as := &r.pages[shard].defaults
	for _, c := range b.cfg.Rules.Budgets() {
		class, share := c.Limit.Class(), quota.Tokens(0)
		if c.Only == "" || ShardOf(c.Only) == shard {
			share = shareOf(c.Limit, c.Limit.Burst, r.name, b.cfg.Shares)
		}
		if share != max(0, as.get(class, present)) {
			all = append(all, Allowance{class, share})
		}
	}
	for _, class := range slices.Sorted(maps.Keys(as.now)) {
		if _, ok := b.classes[class]; !ok && len(b.cfg.Older) == 0 {
			all = append(all, Allowance{class, None})
		}
	}
	return all
}

// reviewDefaults hurries the lines of a shard whose next batch would change a default, or confirm a smaller one.
func (p *Planner) reviewDefaults(now quota.Micros, b *Books, shard int) {
	for _, r := range b.regions {
		pr, as := p.peer(r), &r.pages[shard].defaults
		line := &pr.lines[shard]
		for class, was := range as.before {
			line.urgent = line.urgent || was > as.get(class, present)
		}
		if line.settled == b.cfg.Version || pr.silent(now) {
			continue
		}
		wishes := defaultWishes(b, r, shard)
		if len(wishes) == 0 && len(b.cfg.Older) == 0 {
			line.settled = b.cfg.Version
		}
		for _, w := range wishes {
			room, _ := b.defaultRoom(r, shard, w.Name)
			line.urgent = line.urgent || max(0, min(w.Tokens, room)) != max(0, as.get(w.Name, present))
		}
	}
}
