package budget

import (
	"cmp"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

const millisecond = quota.Second / 1000

// Planner is the leader's allocator. It decides which allowances to propose, which hints to send, and which lines
// should report next. In a round, Receive makes a command from an agent's request, the caller commits it through Raft,
// and Answer builds the response from the updated books.
//
// Its state is not replicated, and lasts for one Raft term. That is safe because the books cap every proposal. Its
// times are those of a monotonic clock that starts with the term. It is not safe for concurrent use.
type Planner struct {
	regions map[string]*peer
	// pending has the unmet wants of each key, oldest first. No list is empty.
	pending map[quota.Key][]pendingWant
	// wanted has the keys of pending, by shard.
	wanted  [usage.Shards]wantedKeys
	clock   clock
	sweeper sweeper
	// participants is the buffer of the one projection that is in use.
	participants []participant
	local        localClasses
	changes      changeCursor
}

// peer is a region as the planner knows it.
type peer struct {
	// lastSeen is the time of the last call by an agent that reaches the store, or 0 if there was none in this term.
	lastSeen quota.Micros
	// lastSeenInBooks is the time of the books at that call, or the constant never.
	lastSeenInBooks quota.Micros
	// returnedAt is the time of its first call in this term, or of the first since it was last silent.
	returnedAt quota.Micros
	// leaving is true if the agent that sent the last batch is shutting down.
	leaving bool
	// hintsDueAt is when the lines that only lack hints were last asked for a round.
	hintsDueAt quota.Micros
	// nextResendAll is the earliest time at which a step of its clock makes it get all hints again.
	nextResendAll quota.Micros
	// nextOffer is the earliest time at which it is offered deferred settlements again.
	nextOffer quota.Micros
	work      workload
	lines     [usage.Shards]plannedLine
	// lastUsed has the keys that a drained region has spent within recallAfter, and when it last did.
	lastUsed map[quota.Key]quota.Micros
	// lossSince is the time of the books from which its store has last lost usage. An idle line that shows the same loss
	// later does not move it back.
	lossSince quota.Micros
	shares    regionShares

	storeOutage storeOutage
	recovery    regionRecovery
}

func newPeer() *peer {
	pr := &peer{lastSeenInBooks: never}
	for i := range pr.lines {
		pr.lines[i].resendFrom = never
	}
	return pr
}

// plannedLine is a line as the planner knows it: what waits for its next batch.
type plannedLine struct {
	replans
	// unsentHints has the keys whose current hints the line lacks.
	unsentHints keys
	// resendFrom is a time of the books. The shard's next sweep queues hints for all accounts changed since then. It is
	// the constant never if the line has missed nothing.
	resendFrom quota.Micros
	// sentHints has the keys whose queued hints went into the answer to the batch with the id answered. If that answer is
	// lost, the retry gets hints for the same keys.
	sentHints []quota.Key
	answered  uint64
	// replaced is the id of the last batch whose answer has replaced the line's table and hints, and kept its usage.
	replaced uint64
	// laterBatch is the id of the last batch that this term has planned while the line had been booked before, or 0.
	laterBatch uint64
	// defaultsVersion is the version of the configuration by which the line has all its defaults.
	defaultsVersion uint64
	defaultsDiff    defaultsDiff
	// urgent says that a request or an edit waits for the next batch.
	urgent bool
	// booked is when the last batch was booked.
	booked quota.Micros
	// requestedAt is when an agent was asked for the next batch; 0 if none was.
	requestedAt quota.Micros
	mark        marking
	// journal has what its last batches have charged.
	journal journal
}

type keys map[quota.Key]struct{}

func (ks *keys) add(k quota.Key) {
	if *ks == nil {
		*ks = keys{}
	}
	(*ks)[k] = struct{}{}
}

const (
	// PollFor is how long the leader holds an agent's long poll for Due. So each reachable region calls at least that
	// often.
	PollFor = quota.Second
	// silentAfter is the time without a call after which a region is "silent": presumed unreachable, so that its
	// allowances cannot be recalled.
	silentAfter = 3 * PollFor
	// backgroundEvery is the interval between a line's rounds when it has updates, but no request waits for them.
	backgroundEvery = 300 * millisecond
	// resendMargin is how far before a line's last booking the resending of hints starts, in case an answer was lost.
	resendMargin = 5 * quota.Second
	// maxHintBytes bounds the bytes of an answer's hints, besides those of its batch.
	maxHintBytes = 1 << 20
	// maxResponse bounds the bytes of a response, unless its first answer has more.
	maxResponse = 4 << 20
)

// NewPlanner returns the planner of a term that begins.
func NewPlanner() *Planner {
	return &Planner{regions: map[string]*peer{}, pending: map[quota.Key][]pendingWant{}}
}

// peer returns what the planner knows of a region.
func (p *Planner) peer(r *region) *peer {
	pr := p.regions[r.name]
	if pr == nil {
		pr = newPeer()
		p.regions[r.name] = pr
		p.catchUp(r, pr)
	}
	return pr
}

// catchUp schedules the resending of hints that a region may have missed while it was silent, or before this term.
// A batch that waits in a stalled log can be booked during the silence, after changes that its answer lacks.
func (p *Planner) catchUp(r *region, pr *peer) {
	for i := range pr.lines {
		p.resendSince(&pr.lines[i], i, min(r.lines[i].at, pr.lastSeenInBooks))
		pr.lines[i].mark.resumed = false
	}
}

// markSeen records a call from a region.
func (p *Planner) markSeen(now quota.Micros, b *Books, r *region) *peer {
	pr := p.peer(r)
	if pr.silent(now) {
		p.catchUp(r, pr)
	}
	if pr.silent(now) || pr.lastSeen == 0 {
		pr.returnedAt = now
	}
	pr.lastSeen = now
	pr.lastSeenInBooks = b.now
	return pr
}

func (pr *peer) silent(now quota.Micros) bool { return now-pr.lastSeen > silentAfter }

// Heard returns how long ago an agent of a region that reaches its store has last called, and whether that is too long.
// Then the region may have spent something that is not booked.
func (p *Planner) Heard(now quota.Micros, region string) (ago quota.Micros, silent bool) {
	ago = now
	if pr := p.regions[region]; pr != nil {
		ago = now - pr.lastSeen
	}
	return ago, ago > silentAfter
}

// Receive returns the command for a request, which must be committed before Answer. wall is the leader's clock, in Unix
// time.
func (p *Planner) Receive(now, wall quota.Micros, b *Books, region string, req *usage.Request) Command {
	p.clock.observe(now, region, req.Wall, 0)
	post, doubtful := p.clock.command(now, wall, b)
	r := b.region(region)
	if r == nil || doubtful {
		return post
	}
	p.clock.addAgentTime(now, b, &post)
	if len(req.Handed)+len(req.Deferred)+len(req.Settled)+len(req.Released) > 0 {
		post.Region = region
		post.Handed = handedBy(req)
		post.Deferred = req.Deferred
		post.Settled = req.Settled
		post.Copies = copiesToPark(post.Now, r, req)
		ageCopiesBeforeRestore(b, &post, p.clock.aheadOfAgents(now, post.Now))
		post.Released = req.Released
	}
	if len(req.Batches) == 0 {
		return post
	}
	pr := p.markSeen(now, b, r)
	p.takeChanges(now, b)
	pr.recovery.note(now, req)
	if pr.leaving != req.Leaving {
		pr.leaving = req.Leaving
		p.sweeper.due = usage.All
	}
	var wants [usage.Shards][]usage.Want
	for _, w := range req.Wants {
		wants[usage.ShardOf(w.Key)] = append(wants[usage.ShardOf(w.Key)], w)
	}
	post.Region = region
	for i := range req.Batches {
		batch := &req.Batches[i]
		bk := Booking{Shard: batch.Shard, ID: batch.ID} // which follows no batch, so the books ignore it
		if r.lines[batch.Shard].accepts(batch) {
			p.takeBatch(now, b, r, &bk, batch, wants[batch.Shard])
		}
		post.Bookings = append(post.Bookings, bk)
	}
	return post
}

// Answer answers a request whose command is committed. A request without batches needs no command, but a check that the
// leader still leads.
func (p *Planner) Answer(now quota.Micros, b *Books, region string, req *usage.Request) (resp usage.Response) {
	r := b.region(region)
	if r == nil {
		return resp
	}
	resp.Taken = len(req.Handed) > 0 && b.hasTaken(req.Handed[0].ID)
	pr := p.peer(r)
	if req.Read != 0 {
		pr.storeOutage.note(now)
	}
	pr.answerDeferred(now, r, req, &resp)
	resp.Lookups = p.lookUp(b, r, req.Lookups)
	resp.Unbooked = pr.unbooked(req.Doubts)
	resp.Seen = seenWriteIDs(r, req.Released)
	resp.Now = p.clock.forAgents(now)
	defer pr.work.endRound()
	if len(req.Batches) > 0 {
		p.takeChanges(now, b)
	}
	bytes := 0
	var wanted [usage.Shards][]quota.Key
	for _, w := range req.Wants {
		wanted[usage.ShardOf(w.Key)] = append(wanted[usage.ShardOf(w.Key)], w.Key)
		if w.Least > 0 {
			p.refuseUnmet(now, b, r, w, &resp)
		}
	}
	for i := range req.Batches {
		batch := &req.Batches[i]
		booked := &r.lines[batch.Shard]
		if booked.accepts(batch) || bytes > maxResponse { // the batch will be sent again
			continue
		}
		a := p.answerBatch(now, b, r, batch, wanted[batch.Shard])
		if planned := &pr.lines[batch.Shard]; planned.urgent || r.writeIDs.awaitsBatch(batch.Shard) {
			resp.Again |= usage.Only(batch.Shard)
			planned.requestedAt = now
		}
		resp.Answers = append(resp.Answers, a)
		bytes += a.Bytes()
	}
	for shard := range req.Read.Each() {
		if bytes <= maxResponse {
			a := usage.Answer{Shard: shard, Last: r.lines[shard].last, Table: b.tableToRead(r, shard)}
			cutOverdrawn(b, &a.Table, p.overdrawn(b, r, shard))
			a.Standing = standingOfGrown(b, r, a.Table.Exceptions)
			resp.Tables = append(resp.Tables, a)
			bytes += a.Bytes()
		}
	}
	return resp
}

// answerBatch answers a batch that is booked, or that never will be.
func (p *Planner) answerBatch(
	now quota.Micros, b *Books, r *region, batch *usage.Batch, wanted []quota.Key,
) usage.Answer {
	booked := &r.lines[batch.Shard]
	planned := &p.peer(r).lines[batch.Shard]
	a := usage.Answer{Shard: batch.Shard, To: batch.ID, Last: booked.last, LastNumber: booked.number}
	switch {
	case booked.last != batch.ID: // a break: the store has lost track of what is booked, and starts again
		a.Table = booked.table(&b.shards[batch.Shard])
		a.Hints = hintsOf(b, r, p.overdrawn(b, r, batch.Shard))
		if predatesRestore(b, booked, batch) {
			p.keepMark(b, r, batch, &a)
		}
		planned.mark.broke = true
	case booked.mayHaveInvalidTable() || booked.retired.Resync || planned.mayKeepRetiredHints(b, batch):
		// The store may have an invalid table, or hints of retired keys.
		a.Replaces = true
		planned.replaced = batch.ID
		a.Table = booked.table(&b.shards[batch.Shard])
		a.Hints = p.booked(now, b, r, batch, wanted)
		if booked.owes == 0 {
			p.keepMark(b, r, batch, &a)
		}
		planned.mark.broke = true
		planned.urgent = true
	default:
		a.Table = usage.Table{Defaults: booked.defaults.changes(), Exceptions: booked.perKey.changes(b)}
		a.Hints = p.booked(now, b, r, batch, wanted)
		a.Mark = p.markToSend(b, r, batch.Shard)
	}
	return a
}

// booked does the follow-up work for a batch that was just booked, once: it takes the line's queued hints, and reviews
// the affected allowances. It returns the hints for the answer, also on a retry.
func (p *Planner) booked(now quota.Micros, b *Books, r *region, batch *usage.Batch, wanted []quota.Key) []usage.Hint {
	planned := &p.peer(r).lines[batch.Shard]
	if planned.answered != batch.ID {
		planned.answered = batch.ID
		planned.booked = now
		planned.requestedAt = 0
		planned.urgent = false
		planned.sentHints = nil
		for _, e := range batch.Entries { // the answer has their hints anyway
			delete(planned.unsentHints, e.Key)
		}
		if p.peer(r).work.mayAnswer(batch.Shard, len(planned.unsentHints)) {
			planned.sentHints = planned.unsentHints.take(maxHintBytes)
		}
		p.chooseMark(now, b, r, batch)
		b.prefetch(batch.Entries)
		p.reviewEntries(now, b, r, batch)
		changed := planned.takeReplanned()
		for name := range r.lines[batch.Shard].perKey.before {
			changed.add(quota.Key(name))
		}
		for _, k := range wanted {
			changed.add(k)
		}
		p.reviewAll(now, b, changed)
		p.reviewWants(now, b, batch.Shard, changed)
		p.reviewDefaults(now, b, batch.Shard)
	}
	erased := b.erasures.keysFor(&r.lines[batch.Shard], batch.Shard)
	retired := b.retired[batch.Shard].keysFor(&r.lines[batch.Shard])
	all := slices.Concat(planned.sentHints, wanted, erased, retired)
	all = slices.Grow(all, len(batch.Entries))
	for _, e := range batch.Entries {
		all = append(all, e.Key)
	}
	slices.Sort(all)
	return withoutOrphanedTerms(b, r, batch.Shard, hintsOf(b, r, slices.Compact(all)))
}

func hintsOf(b *Books, r *region, of []quota.Key) (hints []usage.Hint) {
	hints = slices.Grow(hints, len(of))
	for _, k := range of {
		a := b.account(k)
		if b.needsOldHints(r) { // agents with the old rules need the customer's usage and terms, too
			a = b.account(cmp.Or(b.successorOf(k), k))
		}
		hints = append(hints, a.hint(&b.accountContext, k))
	}
	return hints
}

// take removes and returns keys in sorted order, until their hints reach about the given size.
func (ks *keys) take(bytes int) []quota.Key {
	all := slices.AppendSeq(slices.Grow([]quota.Key(nil), len(*ks)), maps.Keys(*ks))
	slices.Sort(all)
	n := 0
	for ; n < len(all) && bytes > 0; n++ {
		bytes -= usage.KeyBytes(all[n])
	}
	if n == len(all) {
		clear(*ks)
		if n > fewAccounts { // a small map is kept, because the next round would grow it again
			*ks = nil
		}
		return all
	}
	for _, k := range all[:n] {
		delete(*ks, k)
	}
	return slices.Clone(all[:n])
}

// Due returns the lines of a region that should send a batch now, for one of its agents that reaches the store. If
// there are none, ask again after wait, or after the next Answer or Tick.
func (p *Planner) Due(now quota.Micros, b *Books, region string) (due usage.Set, wait quota.Micros) {
	r := b.region(region)
	if r == nil {
		return 0, PollFor
	}
	pr := p.markSeen(now, b, r)
	if pr.mayOffer(now, r) {
		pr.lines[usage.DeferredLine].urgent = true
	}
	wait = PollFor
	for shard := range pr.lines {
		at := p.dueAt(b, r, pr, shard)
		if at > now {
			wait = min(wait, at-now)
			continue
		}
		due |= usage.Only(shard)
		pr.lines[shard].requestedAt = now
	}
	if due != 0 && now >= pr.hintsDueAt+backgroundEvery {
		pr.hintsDueAt = now
	}
	return due, wait
}

// dueAt returns when a line of the region should send a batch.
func (p *Planner) dueAt(b *Books, r *region, pr *peer, shard int) quota.Micros {
	planned := &pr.lines[shard]
	booked := &r.lines[shard]
	canRetire := b.retired[shard].awaits(booked) && !b.needsOldHints(r)
	at := never
	switch {
	case planned.urgent || booked.owesCaps() || booked.mayHaveInvalidTable():
		at = 0
	case b.erasures.awaits(booked) || r.writeIDs.awaitsBatch(shard):
		at = 0
	case len(planned.toReplan) > 0 || booked.unconfirmed() || canRetire:
		at = planned.booked + backgroundEvery
	case len(planned.unsentHints) > 0 || planned.mark.isDue(p.classesToMark(b, r, shard)): // all such lines share a round
		at = pr.hintsDueAt + backgroundEvery
	}
	if planned.requestedAt > 0 { // another agent is at it
		at = max(at, planned.requestedAt+PollFor)
	}
	return at
}

// Hurry requests a round now for the given lines of all regions, to bring the booked usage up to date.
func (p *Planner) Hurry(b *Books, lines usage.Set) {
	for _, r := range b.regions {
		for i := range lines.Each() {
			p.peer(r).lines[i].urgent = true
		}
	}
}

// BookedSince reports whether all regions that are not silent have had a batch of each of some lines booked since a
// time.
func (p *Planner) BookedSince(now, since quota.Micros, b *Books, lines usage.Set) bool {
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
