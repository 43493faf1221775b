package budget

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// Planner is the leader's half of rounds, for one term. It keeps nothing that must survive the term. Its times are those of a monotonic
// clock that begins with the term. It is not safe for concurrent use.
type Planner struct {
	regions map[string]*peer
	claims  map[quota.Key][]claim // the oldest first
	clock   clock
	sweeper sweeper
}

// peer is a region as the planner knows it.
type peer struct {
	heard quota.Micros // when an agent that reaches the store has last called
	// leaving says that the last agent that has called stops.
	leaving bool
	// told is when its lines with mere news were last due.
	told  quota.Micros
	lines [Shards]agenda
}

// agenda is what waits for the next batch of a line.
type agenda struct {
	named keys // their allowances should change
	news  keys // the line lacks their hints
	// told are the hints of the last answer, which the batch toldTo gets again if it is repeated.
	told   []quota.Key
	toldTo uint64
	// since is the time of the books from which all changed accounts are news, at the shard's next sweep; never for none.
	since quota.Micros
	// settled is the configuration by which the line has all its defaults.
	settled        uint64
	urgent         bool
	booked, nudged quota.Micros
}

type keys map[quota.Key]struct{}

func (ks *keys) add(k quota.Key) {
	if *ks == nil {
		*ks = keys{}
	}
	(*ks)[k] = struct{}{}
}

const (
	never = quota.Micros(1<<63 - 1)
	// PollFor is how long a leader holds an agent's question for Due. So it hears of each region that often.
	PollFor = quota.Second
	// silentAfter is when a region that has not called is not expected to give anything back.
	silentAfter = 3 * PollFor
	// tellEvery is the time between two rounds of a line that nobody waits for.
	tellEvery = 300 * millisecond
	// newsMargin is how far before a line's last booking its hints may be missing, because that answer was lost.
	newsMargin = 5 * quota.Second
	// maxNews bounds the hints of an answer, besides those of its batch.
	maxNews = 2048
	// maxResponse bounds the bytes of a response, unless its first answer has more.
	maxResponse = 4 << 20
)

// NewPlanner returns the planner of a term that begins.
func NewPlanner() *Planner {
	return &Planner{regions: map[string]*peer{}, claims: map[quota.Key][]claim{}}
}

// peer returns what the planner knows of a region.
func (p *Planner) peer(r *region) *peer {
	pr := p.regions[r.name]
	if pr == nil {
		pr = new(peer)
		p.regions[r.name] = pr
		p.catchUp(r, pr)
	}
	return pr
}

// catchUp is for a region that may have missed something: it has been silent, or the term has begun.
func (p *Planner) catchUp(r *region, pr *peer) {
	for i := range pr.lines {
		pr.lines[i].since = r.pages[i].at - newsMargin
	}
	p.sweeper.due = All
}

// hear notes a call of a region.
func (p *Planner) hear(now quota.Micros, r *region) *peer {
	pr := p.peer(r)
	if pr.silent(now) {
		p.catchUp(r, pr)
	}
	pr.heard = now
	return pr
}

func (pr *peer) silent(now quota.Micros) bool { return now-pr.heard > silentAfter }

// Heard returns how long ago an agent of a region that reaches its store has last called, and whether that is too long. Then the region
// may have spent something that is not booked.
func (p *Planner) Heard(now quota.Micros, region string) (ago quota.Micros, silent bool) {
	if pr := p.regions[region]; pr != nil {
		now -= pr.heard
	}
	return now, now > silentAfter
}

// Receive returns the posting for a request, which must be committed before Answer. wall is the leader's clock, in Unix time.
func (p *Planner) Receive(now, wall quota.Micros, b *Books, region string, req *Request) Posting {
	p.clock.witness(now, region, req.Wall)
	post, doubtful := p.clock.posting(now, wall, b)
	r := b.region(region)
	if r == nil || doubtful {
		return post
	}
	if len(req.Handed) > 0 {
		post.Region = region
		post.Handed = b.handedBy(req)
	}
	if len(req.Batches) == 0 {
		return post
	}
	pr := p.hear(now, r)
	if pr.leaving != req.Leaving {
		pr.leaving, p.sweeper.due = req.Leaving, All
	}
	var wants [Shards][]Want
	for _, w := range req.Wants {
		wants[ShardOf(w.Key)] = append(wants[ShardOf(w.Key)], w)
	}
	post.Region = region
	for i := range req.Batches {
		batch := &req.Batches[i]
		bk := Booking{Shard: batch.Shard, ID: batch.ID} // which follows no batch, so the books ignore it
		if line := &pr.lines[batch.Shard]; batch.Prev == r.pages[batch.Shard].last {
			if batch.First {
				line.since, p.sweeper.due = 0, p.sweeper.due|Only(batch.Shard)
			}
			p.sweepIfDue(now, b, batch.Shard)
			bk.Prev = batch.Prev
			p.plan(now, b, r, &bk, batch.Entries, wants[batch.Shard])
			bk.Denied = b.denials(batch.Entries, wants[batch.Shard])
		}
		post.Bookings = append(post.Bookings, bk)
	}
	return post
}

// Answer answers a request whose posting is committed. A request without batches needs no posting, but a check that the leader
// still leads.
func (p *Planner) Answer(now quota.Micros, b *Books, region string, req *Request) (resp Response) {
	r := b.region(region)
	if r == nil {
		return resp
	}
	resp.Taken = len(req.Handed) > 0 && b.hasTaken(req.Handed[0].ID)
	pr, bytes := p.peer(r), 0
	var wanted [Shards][]quota.Key
	for _, w := range req.Wants {
		wanted[ShardOf(w.Key)] = append(wanted[ShardOf(w.Key)], w.Key)
		if w.Least > 0 && w.Least > p.reachable(now, b, r, w) {
			resp.Refused = append(resp.Refused, w.Key)
		}
	}
	for i := range req.Batches {
		batch := &req.Batches[i]
		page := &r.pages[batch.Shard]
		if page.last == batch.Prev || bytes > maxResponse {
			continue
		}
		a := Answer{Shard: batch.Shard, To: batch.ID, Last: page.last}
		if page.last == batch.ID {
			a.Table = Table{page.defaults.changes(), page.exceptions.changes()}
			a.Hints = p.booked(now, b, r, batch, wanted[batch.Shard])
		} else {
			a.Table = page.table()
		}
		if line := &pr.lines[batch.Shard]; line.urgent {
			resp.Again, line.nudged = resp.Again|Only(batch.Shard), now
		}
		resp.Answers, bytes = append(resp.Answers, a), bytes+a.bytes()
	}
	for shard := range req.Read.Each() {
		if bytes <= maxResponse {
			a := Answer{Shard: shard, Last: r.pages[shard].last, Table: b.tableToRead(r, shard)}
			resp.Tables, bytes = append(resp.Tables, a), bytes+a.bytes()
		}
	}
	return resp
}

// booked plans what follows from a batch that is the last one of its line, and returns the hints for its answer.
func (p *Planner) booked(now quota.Micros, b *Books, r *region, batch *Batch, wanted []quota.Key) (hints []Hint) {
	line, page := &p.peer(r).lines[batch.Shard], &r.pages[batch.Shard]
	if line.toldTo != batch.ID {
		line.booked, line.nudged, line.toldTo, line.urgent = now, 0, batch.ID, false
		line.told = line.news.take(maxNews)
		p.spread(now, b, r, batch)
		changed := slices.Collect(maps.Keys(line.named))
		line.named = nil
		for name := range page.exceptions.before {
			changed = append(changed, quota.Key(name))
		}
		for _, k := range slices.Concat(changed, wanted, p.claimed(batch.Shard)) {
			p.review(now, b, k)
		}
		p.reviewDefaults(now, b, batch.Shard)
	}
	all := slices.Concat(line.told, wanted)
	for _, e := range batch.Entries {
		all = append(all, e.Key)
	}
	slices.Sort(all)
	for _, k := range slices.Compact(all) {
		hints = append(hints, b.hint(k, b.account(k)))
	}
	return hints
}

// claimNext gives a region a claim to one more request, if an entry has left it none. The customer's next request will
// probably come there, too.
func (p *Planner) claimNext(now quota.Micros, b *Books, r *region, e Entry) {
	one := min(e.Net, quota.Token)
	has := r.pages[ShardOf(e.Key)].exceptions.get(string(e.Key), present)
	if has == None || has >= one || len(p.claims[e.Key]) > 0 {
		return
	}
	if a := b.account(e.Key); a != nil && b.left(a) >= one {
		p.addClaim(e.Key, claim{region: r.name, least: one, until: now + claimFor})
	}
}

// take removes and returns the first n keys.
func (ks *keys) take(n int) []quota.Key {
	all := slices.Sorted(maps.Keys(*ks))
	if len(all) <= n {
		*ks = nil
		return all
	}
	for _, k := range all[:n] {
		delete(*ks, k)
	}
	return slices.Clone(all[:n])
}

// Due returns the lines of a region that should send a batch now, for one of its agents that reaches the store. If there are none,
// ask again after wait, or after the next Answer or Tick.
func (p *Planner) Due(now quota.Micros, b *Books, region string) (due Set, wait quota.Micros) {
	r := b.region(region)
	if r == nil {
		return 0, PollFor
	}
	pr, wait := p.hear(now, r), PollFor
	for i := range pr.lines {
		line, page := &pr.lines[i], &r.pages[i]
		at := never
		switch {
		case line.urgent || page.stale:
			at = 0
		case len(line.named) > 0 || page.unconfirmed():
			at = line.booked + tellEvery
		case len(line.news) > 0: // all such lines share a round
			at = pr.told + tellEvery
		}
		if line.nudged > 0 { // another agent is at it
			at = max(at, line.nudged+PollFor)
		}
		if at <= now {
			due, line.nudged = due|Only(i), now
		} else {
			wait = min(wait, at-now)
		}
	}
	if due != 0 && now >= pr.told+tellEvery {
		pr.told = now
	}
	return due, wait
}

// Hurry asks all regions for a batch of some lines, so that the books have what was spent until now.
func (p *Planner) Hurry(b *Books, lines Set) {
	for _, r := range b.regions {
		for i := range lines.Each() {
			p.peer(r).lines[i].urgent = true
		}
	}
}

// BookedSince reports whether all regions that are not silent have had a batch of each of some lines booked since a time.
func (p *Planner) BookedSince(now, since quota.Micros, b *Books, lines Set) bool {
	for _, r := range b.regions {
		pr := p.peer(r)
		for i := range lines.Each() {
			if !pr.silent(now) && pr.lines[i].booked <= since {
				return false
			}
		}
	}
	return true
}
