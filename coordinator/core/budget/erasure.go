package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// An erasure deletes a customer's personal data. The books remove the accounts and events at once. The hard part is
// usage still in transit, which would create the accounts again. Each line therefore confirms the erasure with its next
// two batches, however late these come:
//
//	batch 1  may predate the erasure. Its answer removes the customer's per-key allowances and hints.
//	batch 2  has what was spent until that answer. It confirms that the store has applied it.
//
// The customer's entries are dropped from both. The books keep the erased keys in plain text until all lines have
// confirmed, because stores find hints only by key. After that, only hashes remain.
//
// An agent can flush its in-memory usage even later, and a reservation can be settled at any time. So the books also
// drop each entry whose request time precedes an erasure of its key.

// Erase is the part of a command that erases the keys of a selector in some shards.
type Erase struct {
	Selector Selector
	Shards   usage.Set
	// At is the leader's wall clock. What was served until then is erased.
	At quota.Micros
}

// Erasure is the tombstone that an Erase leaves. Its slices are immutable.
type Erasure struct {
	At quota.Micros
	// Marks identifies the customer without naming them. It has two hashes for each term of the selector, of Term.Value
	// and of Term.Hidden. It is unrelated to the type Mark.
	Marks []uint64
	// Domain is a hash of the domain, which Marks alone do not identify. It is 0 before cluster version 12.
	Domain uint64
	// Keys lists the deleted accounts. It is nil once all lines have confirmed.
	Keys []quota.Key
}

// ErasureProgress says how far a line has come. Erasures are numbered from 1.
type ErasureProgress struct {
	// Told is the last erasure that was sent to the line, in the answer to its last batch. Confirmed is the last one that
	// the line has acknowledged, by sending a further batch.
	Told, Confirmed uint64
}

// KeepErasures is how long the books remember an erasure at least, so that they notice a customer who comes back.
const KeepErasures = 24 * 3600 * quota.Second

// erasures holds the tombstones, oldest first.
type erasures struct {
	// last is the number of the last element of kept, whose elements are numbered consecutively.
	last uint64
	kept []Erasure
	// latest is the latest time of those in kept.
	latest quota.Micros
	// byMark has the numbers of those in kept, by the marks of their first terms.
	byMark map[uint64][]uint64
}

func restoreErasures(last uint64, kept []Erasure) erasures {
	es := erasures{last: last - uint64(len(kept))}
	for _, e := range kept {
		es.add(e)
	}
	return es
}

func (es *erasures) add(e Erasure) {
	if es.byMark == nil {
		es.byMark = map[uint64][]uint64{}
	}
	es.last++
	es.kept = append(es.kept, e)
	es.latest = max(es.latest, e.At)
	for _, mark := range e.Marks[:2] {
		es.byMark[mark] = append(es.byMark[mark], es.last)
	}
}

// after returns those that are kept, and have a number above n.
func (es *erasures) after(n uint64) []Erasure {
	return es.kept[len(es.kept)-int(min(es.last-n, uint64(len(es.kept)))):]
}

// markOf tells terms apart only within one domain. It adds the hashes of the domain and the value, so that 1000 in
// api-v1 can have the mark of 1003 in api-v2. Marks are stored, so it cannot change.
func markOf(domain, key, value string) uint64 {
	return digest(value, int64(digest(domain)), int64(digest(key)))
}

func domainMark(domain string) uint64 { return digest(domain, 0) | 1 }

// erasedDomain returns Erasure.Domain.
func (newestVersion) erasedDomain(s Selector) uint64 { return domainMark(s.Domain) }

// covers reports whether k matches an erasure with a number above n.
func (es *erasures) covers(k quota.Key, n uint64) bool {
	return len(es.after(n)) > 0 && es.has(k, func(number uint64, _ *Erasure) bool { return number > n })
}

// follows reports whether an erasure of its key has come after an entry was made.
func (es *erasures) follows(e usage.Entry) bool {
	if !e.Form().IsMadeBy(e, es.latest) {
		return false
	}
	return es.has(e.Key, func(_ uint64, erasure *Erasure) bool { return e.Made <= erasure.At })
}

// has reports whether k matches an erasure for which counts returns true.
func (es *erasures) has(k quota.Key, counts func(number uint64, e *Erasure) bool) bool {
	marks := make([]uint64, 0, 8)
	for key, value := range partsOf(k) {
		marks = append(marks, markOf(domainOf(k), key, value))
	}
	for _, mark := range marks {
		for _, number := range es.byMark[mark] {
			if e := &es.after(number - 1)[0]; counts(number, e) && e.isIn(domainOf(k), marks) {
				return true
			}
		}
	}
	return false
}

// isIn reports whether the erasure has the domain of a key, and each of its terms is among the key's marks.
func (e *Erasure) isIn(domain string, marks []uint64) bool {
	if e.Domain != 0 && e.Domain != domainMark(domain) {
		return false
	}
	for term := range slices.Chunk(e.Marks, 2) {
		if !slices.Contains(marks, term[0]) && !slices.Contains(marks, term[1]) {
			return false
		}
	}
	return true
}

// awaits reports whether a line has an erasure to confirm. One that was never booked has nothing to erase.
func (es *erasures) awaits(booked *bookedLine) bool {
	return booked.at > 0 && booked.erasure.Confirmed < es.last
}

// drops reports whether an entry was made before an erasure of its key, or its line has yet to confirm one.
func (es *erasures) drops(booked *bookedLine, e usage.Entry) bool {
	return es.follows(e) || es.awaits(booked) && es.covers(e.Key, booked.erasure.Confirmed)
}

// confirm advances a line's ErasureProgress by one booked batch, and removes the per-key allowances of erased keys. The
// batch must already have confirmed the line's table. first is true for the line's first batch ever.
func (es *erasures) confirm(booked *bookedLine, first bool, isErased func(quota.Key) bool) {
	if first {
		booked.erasure.Told = es.last
	}
	if booked.erasure.Confirmed < es.last {
		for name := range booked.perKey.withoutRow { // an erased key has no account
			if isErased(quota.Key(name)) {
				booked.perKey.set(place{key: quota.Key(name)}, usage.None)
			}
		}
	}
	booked.erasure = ErasureProgress{Told: es.last, Confirmed: booked.erasure.Told}
}

// keysFor returns the erased keys whose hints the answer to the last batch of a shard's line must replace.
func (es *erasures) keysFor(booked *bookedLine, shard int) (keys []quota.Key) {
	unconfirmed := es.after(booked.erasure.Confirmed)
	untold := es.after(booked.erasure.Told)
	for _, e := range unconfirmed[:len(unconfirmed)-len(untold)] {
		for _, k := range e.Keys {
			if usage.ShardOf(k) == shard {
				keys = append(keys, k)
			}
		}
	}
	return keys
}

// confirmedBy returns how many of the kept erasures all lines of some regions have confirmed.
func (es *erasures) confirmedBy(regions []*region) int {
	confirmed := es.last
	for _, r := range regions {
		for i := range r.lines {
			if booked := &r.lines[i]; es.awaits(booked) {
				confirmed = min(confirmed, booked.erasure.Confirmed)
			}
		}
	}
	return len(es.kept) - len(es.after(confirmed))
}

// dropKeys drops the plain-text keys of the erasures that the regions have confirmed.
func (es *erasures) dropKeys(regions []*region) {
	for i := range es.confirmedBy(regions) {
		es.kept[i].Keys = nil
	}
}

// expire drops the tombstones that the regions have confirmed and that are KeepErasures old, up to the first one that
// must stay.
func (es *erasures) expire(now quota.Micros, regions []*region, mustStay func(*Erasure) bool) {
	old := 0
	for i := range es.confirmedBy(regions) {
		if now-es.kept[i].At < KeepErasures {
			continue
		}
		if mustStay(&es.kept[i]) {
			break
		}
		old++
	}
	if old > 0 {
		*es = restoreErasures(es.last, es.kept[old:])
	}
}

// restoreBackup takes the tombstones of a backup, once: a restore may repeat its commands.
func (es *erasures) restoreBackup(all []Erasure) {
	if es.last == 0 {
		*es = restoreErasures(uint64(len(all)), all)
	}
}

// hash adds the erasures to a hash. Without any it stays as it is.
func (es *erasures) hash(h uint64) uint64 {
	h = mixUnlessZero(h, int64(es.last))
	for _, e := range es.kept {
		h = mix(mix(h, int64(e.At)), int64(len(e.Keys)))
		h = mixUnlessZero(h, int64(e.Domain))
		for _, mark := range e.Marks {
			h = mix(h, int64(mark))
		}
	}
	return h
}

func (e *Erase) invalid() bool {
	return e != nil && (len(e.Selector.Terms) == 0 ||
		slices.ContainsFunc(e.Selector.Terms, func(t Term) bool { return t.Key == "" }))
}

func (e Erasure) invalid() bool { return len(e.Marks) == 0 || len(e.Marks)%2 != 0 }

// erase applies an Erase, which may be nil.
func (b *Books) erase(op *Erase) {
	if op == nil {
		return
	}
	s := op.Selector
	e := Erasure{At: max(b.now, op.At), Domain: b.behaviour.erasedDomain(s)}
	for _, t := range s.Terms {
		e.Marks = append(e.Marks, markOf(s.Domain, t.Key, t.Value), markOf(s.Domain, t.Key, t.Hidden))
	}
	for shard := range op.Shards.Each() {
		keys, _ := b.Below(shard, s)
		e.Keys = append(e.Keys, keys...)
	}
	for _, r := range b.regions {
		for shard := range op.Shards.Each() {
			r.lines[shard].overgranted.erase(s)
		}
	}
	for _, k := range e.Keys {
		b.remove(k)
		if b.hasKeyLimit[k] {
			b.behaviour.requireFit(b, b.open(k))
		}
	}
	b.erasures.add(e)
	b.eraseParked()
	b.publish()
	b.events.erase(s)
}

// withoutErased returns a booking without anything that would recreate an erased account. A proposed allowance has no
// timestamp and may stem from before the erasure, so it is kept only if an entry of its key is.
func (newestVersion) withoutErased(b *Books, booked *bookedLine, bk Booking) *Booking {
	if len(b.erasures.kept) == 0 {
		return &bk
	}
	b.dropErased(booked, &bk, func(k quota.Key) bool {
		return slices.ContainsFunc(bk.Entries, func(e usage.Entry) bool { return e.Key == k })
	})
	return &bk
}

// dropErased removes the erased entries from a booking, and then the proposed allowances of erased keys, except where
// isBack reports new usage.
func (b *Books) dropErased(booked *bookedLine, bk *Booking, isBack func(quota.Key) bool) {
	erased := func(e usage.Entry) bool { return b.erasures.drops(booked, e) }
	bk.Entries = slices.DeleteFunc(slices.Clone(bk.Entries), erased)
	bk.Denied = slices.DeleteFunc(slices.Clone(bk.Denied), erased)
	bk.Wishes.Exceptions = slices.DeleteFunc(slices.Clone(bk.Wishes.Exceptions), func(w usage.Allowance) bool {
		return b.IsErased(quota.Key(w.Name)) && !isBack(quota.Key(w.Name))
	})
}

// IsErased reports whether the books remember the erasure of a key, and it has no new account.
func (b *Books) IsErased(k quota.Key) bool { return b.erasures.covers(k, 0) && b.account(k) == nil }

// tidyErasures forgets what no line needs any more. A removed region needs only the hashes, because it loses all its
// hints when it returns.
func (b *Books) tidyErasures() {
	if len(b.erasures.kept) == 0 {
		return
	}
	b.erasures.dropKeys(b.regions)
	b.erasures.expire(b.now, b.knownRegions(), func(e *Erasure) bool { return b.behaviour.keepsTombstone(b, e) })
}

// keepsTombstone reports whether an old erasure must stay because it came from a backup. No line confirms it, so
// KeepErasures starts again with the restore.
func (newestVersion) keepsTombstone(b *Books, e *Erasure) bool {
	return b.lost.isOpen() || e.At < b.lost.End && b.now-b.lost.End < KeepErasures
}

// Tombstones returns the erasures that the books remember, without their keys, for a backup.
func (b *Books) Tombstones() (all []Erasure) {
	for _, e := range b.erasures.kept {
		e.Keys = nil
		all = append(all, e)
	}
	return all
}

// Erasing returns the regions that have not confirmed all erasures.
func (b *Books) Erasing() (regions []string) {
	for _, r := range b.regions {
		if slices.ContainsFunc(r.lines[:], func(booked bookedLine) bool { return b.erasures.awaits(&booked) }) {
			regions = append(regions, r.name)
		}
	}
	return regions
}

// ErasedIn counts the entries of a command that are about erased customers: those that it would drop, and those that
// would open an account again.
func (b *Books) ErasedIn(post *Command) (dropped, reopened int) {
	r := b.region(post.Region)
	if r == nil || len(b.erasures.kept) == 0 {
		return 0, 0
	}
	for _, bk := range slices.Concat(post.Bookings, post.Handed) {
		for _, e := range bk.Entries {
			e.Key, _ = usage.SplitLate(e.Key)
			if b.erasures.drops(&r.lines[bk.Shard], e) {
				dropped++
			} else if b.IsErased(e.Key) {
				reopened++
			}
		}
	}
	return dropped, reopened
}

// An erasure also removes the customer's webhook events. They cannot be overwritten, because concurrent readers share
// the list, and copying a million events would stall the Raft log. So the queue records the erased ids, readers skip
// these events, and snapshots store only their ids. The ids must stay, because cursors and the webhook's progress refer
// to them.

// erase erases the events of a selector.
func (l *eventLog) erase(s Selector) {
	q := &l.queue
	found := q.Below(s)
	if len(found) == 0 {
		return
	}
	kept, _ := slices.BinarySearch(q.erased, q.Gone+1)
	erased := slices.Clone(q.erased[kept:])
	for _, e := range found {
		l.sum += Event{ID: e.ID}.digest() - e.digest()
		erased = append(erased, e.ID)
	}
	slices.Sort(erased)
	q.erased = erased
}

// Below returns the events whose keys match a selector, except those already erased.
func (q Queue) Below(s Selector) (found []*Event) {
	for piece := range q.piecesSince(0) {
		for i := range piece {
			if e := &piece[i]; s.Includes(e.Key) && !q.IsErased(*e) {
				found = append(found, e)
			}
		}
	}
	return found
}

// IsErased reports whether readers must skip an event.
func (q Queue) IsErased(e Event) bool {
	_, noted := slices.BinarySearch(q.erased, e.ID)
	return noted || e.Key == ""
}

// stored returns an event as a snapshot has it.
func (q Queue) stored(e Event) Event {
	if q.IsErased(e) {
		return Event{ID: e.ID}
	}
	return e
}

// forSnapshot returns the queue with all events in Events, and nothing but the ids of erased ones.
func (q Queue) forSnapshot() Queue {
	if len(q.erased) == 0 {
		return q.joined()
	}
	events := make([]Event, 0, q.len())
	for e := range q.Since(0) {
		events = append(events, q.stored(e))
	}
	q.Events = events
	q.blocks = nil
	q.erased = nil
	return q
}
