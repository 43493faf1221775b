package budget

import (
	"cmp"
	"errors"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// This file is the apply function of the replicated state machine. Post runs one committed log command on every node.
// Its main job is to book each usage report exactly once, and to cap the allowances that the planner proposes, so that
// the regions together are granted no more than a customer has left.

// Command is one command of the Raft log. Its parts are applied in the order of the fields, and each may be empty.
type Command struct {
	// Now is the leader's wall clock, and Windows are the current fixed windows that the books lack. They are in the log
	// so that applying it needs no clock and no time zone database.
	Now     quota.Micros
	Windows []Window
	// AgentTime is Now by the clocks that date entries. It is set only while a FormerLimit waits for its Until, or
	// while the books are ahead of those clocks.
	AgentTime quota.Micros
	// Absences are added to those that the books know.
	Absences []Absence
	// Turn lists the shards to roll over: their accounts catch up with the last edit of the rules, and close ended
	// periods.
	Turn usage.Set
	// Expire lists the shards whose expired holds are dropped, except those that wait for a region in Awaited (holds.go).
	Expire  usage.Set
	Awaited []string
	// Restored says that Now is the time of a backup, and that what was used since then is lost.
	Restored bool
	// Gaps are what Books.Gaps returned for that backup.
	Gaps []rules.Window
	// Tombstones are what Books.Tombstones returned for it.
	Tombstones []Erasure
	// Positions and Events are those of a backup, too. The events are sorted by id.
	Positions []Position
	Events    []Event
	// Moves are the budget renames of a backup, for regions that still report under the old names.
	Moves rules.Moves
	// Accounts are restored from a backup. An existing account with usage or billing state is not overwritten.
	Accounts []Account
	// Forgive sets what these keys have used to 0.
	Forgive []quota.Key
	// Forget is Forgive without a trace: these keys also lose their closed periods, unless they have records.
	Forget []quota.Key
	// Close deletes idle accounts. It skips those that are no longer idle. An account without a rule is deleted with its
	// usage.
	Close []quota.Key
	// Erase deletes the data of a customer, including all keys below them.
	Erase *Erase
	// Amendment changes records.
	Amendment *Amendment
	// Delivered advances the webhook's cursor, Queue.Delivered.
	Delivered uint64
	// Done lists further events that the webhook has finished, sorted. See Queue.Done.
	Done []Span
	// Bookings are batches of Region, at most one for each line.
	Region   string
	Bookings []Booking
	// Handed is usage that bypasses the store of Region: see Request.Handed. These bookings change no allowance.
	Handed []Booking
	// Deferred and Settled are those of a Request of Region.
	Deferred []usage.Deferred
	Settled  []uint64
	// Copies and Released are those of a Request of Region, too.
	Copies   []usage.WriteCopy
	Released []usage.WriteID
}

// Booking is a batch, with the allowances that the planner proposes for its line (Wishes). Proposing None for a key
// puts it back on the default.
type Booking struct {
	Shard    int
	ID, Prev uint64 // as in Batch; it is booked if Prev is the line's last booked batch
	Entries  []usage.Entry
	Wishes   usage.Table
	// Denied lists denied requests that may cause a customer.refused event. Net is what the request needed.
	Denied []usage.Entry
	// StaysStale postpones the recheck of all allowances of a stale line to a later batch, to bound the work of one
	// command. The books may overrule it (limitPostponing).
	StaysStale bool
	// WriteIDs are those of the batch. Recovered are those of the parked copies that the planner has added to Entries.
	WriteIDs, Recovered []usage.WriteIDSet
	// PrevNumber and First are as in Batch, but set only where the books are or were behind the store (numbering.go).
	PrevNumber uint64
	First      bool
}

// ErrCommand means that a command is malformed. Nothing is changed.
var ErrCommand = errors.New("invalid posting")

// Post applies a command. A batch that does not follow its line's last one is no error: it is not booked.
func (b *Books) Post(p Command) error {
	r := b.regionOf(&p)
	invalid := func(bk Booking) bool { return r == nil || !bk.valid() }
	if slices.ContainsFunc(p.Bookings, invalid) || slices.ContainsFunc(p.Handed, invalid) {
		return ErrCommand
	}
	if slices.ContainsFunc(p.Accounts, Account.invalid) || p.Erase.invalid() || !validGaps(p.Gaps) {
		return ErrCommand
	}
	if r == nil && len(p.Deferred)+len(p.Settled) > 0 || slices.ContainsFunc(p.Deferred, usage.Deferred.Invalid) {
		return ErrCommand
	}
	if !b.events.queue.canFinish(p.Done) || p.hasInvalidWriteIDs(r) || slices.ContainsFunc(p.Tombstones, Erasure.invalid) {
		return ErrCommand
	}
	if p.hasInvalidBackup() {
		return ErrCommand
	}
	defer b.endCommand(p.cause())
	b.catchUpFor(&p)
	if p.Amendment != nil {
		p.Amendment = b.forwarded(p.Amendment)
		if err := b.Check(p.Amendment.Changes); err != nil {
			return err
		}
	}
	defer b.publish()
	b.behaviour.passTime(b, &p)
	for _, x := range p.Absences {
		b.absences = b.absences.with(x)
	}
	for shard := range p.Turn.Each() {
		b.rollOverShard(shard)
		b.publish() // a shard's events are sorted while they are in the processor's cache
	}
	for shard := range p.Expire.Each() {
		b.expireHolds(shard, p.Awaited)
	}
	b.erasures.restoreBackup(p.Tombstones)
	b.restorePositions(p.Positions)
	b.events.restoreBackup(p.Events)
	if len(p.Moves) > 0 {
		b.moves = p.Moves
		b.renames.perKey = usage.All
		b.indexRenames()
	}
	for _, a := range p.Accounts {
		b.reopen(a)
	}
	for _, k := range p.Forgive {
		b.forgive(cmp.Or(b.successorOf(k), k))
	}
	for _, k := range p.Forget {
		b.forget(k)
	}
	for _, k := range p.Close {
		b.close(k)
	}
	b.erase(p.Erase)
	if p.Amendment != nil {
		b.behaviour.amend(b, p.Amendment)
	}
	b.events.deliver(p.Delivered, p.Done)
	p.Bookings = b.behaviour.limitPostponing(b, r, p.Bookings)
	b.ahead = p.aheadAt(b.now)
	defer func() { b.ahead = 0 }()
	for i := range p.Bookings {
		b.book(r, &p.Bookings[i])
	}
	b.bookHandover(r, p.Handed)
	b.takeCopies(r, &p)
	b.keepDeferred(r, &p)
	b.expireRemoved()
	b.tidyErasures()
	b.retired.tidy(b.regions)
	b.former = b.former.afterCommand(&p, b.now, &b.cfg)
	b.tidyRenames(&p)
	return nil
}

// reopen restores an account from a backup, unless its key already has usage or billing state.
func (b *Books) reopen(a Account) {
	if had := b.account(a.Key); had != nil && (had.used != 0 || had.matters()) {
		return
	}
	b.remove(a.Key)
	opened := a.opened()
	b.insert(a.Key, opened)
	b.recount(a.Key, opened)
	b.followPlans(opened, b.plans.of(a.Key, opened.limit.Class()))
}

func (b *Books) forgive(k quota.Key) {
	a := b.account(k)
	if a == nil {
		return
	}
	b.apply(k, a, func() []Event { return b.behaviour.forgive(&b.accountContext, a) })
}

// forget drops the usage and history of an account without a record. The balance and the ids of top-ups stay.
func (b *Books) forget(k quota.Key) {
	b.catchUp(k)
	a := b.account(k)
	if a == nil || a.customerOrZero().Record != nil {
		return
	}
	b.forgive(k)
	b.apply(k, a, func() []Event { return a.dropHistory(&b.accountContext) })
}

func (bk *Booking) valid() bool {
	if bk.Shard < 0 || bk.Shard >= usage.Shards || bk.ID == 0 || bk.PrevNumber > maxNumber {
		return false
	}
	if slices.ContainsFunc(bk.WriteIDs, usage.WriteIDSet.Invalid) ||
		slices.ContainsFunc(bk.Recovered, usage.WriteIDSet.Invalid) {
		return false
	}
	for _, e := range bk.Denied {
		if usage.IsOutside(1, e.Net) || e.HasWrongTerms() {
			return false
		}
	}
	for _, e := range bk.Entries {
		if usage.ShardOf(e.Key) != bk.Shard || usage.IsOutside(-quota.MaxTokens, e.Net) || e.HasWrongTerms() {
			return false
		}
	}
	for _, w := range bk.Wishes.Defaults {
		if usage.IsOutside(usage.None, w.Tokens) {
			return false
		}
	}
	for _, w := range bk.Wishes.Exceptions {
		if usage.ShardOf(quota.Key(w.Name)) != bk.Shard || usage.IsOutside(usage.None, w.Tokens) {
			return false
		}
	}
	return true
}

// longJump is a step of time after which a calendar may be more than one window further.
const longJump = 3600 * quota.Second

// passTime advances the clock and the windows. It also records gaps: the time that a restore has lost, or that had no
// leader.
func (newestVersion) passTime(b *Books, p *Command) {
	if p.Now-b.now > longJump {
		b.rollOverAllDue() // readers have seen these periods closed by the windows that are about to go
	}
	switch {
	case p.Restored:
		b.lost = gap{Start: p.Now}
		b.earlierGaps = p.Gaps
	case b.lost.isOpen() && len(p.Bookings) > 0: // only now has a region confirmed the time
		b.lost.End = max(b.now, p.Now)
	case !b.lost.isOpen():
		b.noteLeaderless(p.Now)
	}
	b.setTime(p)
	b.setWindows(p.Windows)
}

// setTime takes the leader's wall clock from a command. The time of the books never goes back.
func (b *Books) setTime(p *Command) {
	if b.now == 0 && p.Now > 0 {
		b.begin(p.Now)
	}
	b.now = max(b.now, p.Now)
}

// setWindows stores the windows that have begun and are newer than the current ones. It returns those that they
// replace.
func (b *Books) setWindows(windows []Window) (ended map[rules.Calendar]rules.Window) {
	ended = map[rules.Calendar]rules.Window{}
	for _, w := range windows {
		old, had := b.calendars.windows[w.Calendar]
		isNext := w.Start <= b.now && (!had || w.Start > old.Start)
		if isNext && slices.Contains(b.cfg.Rules.Calendars(), w.Calendar.OfRule()) {
			b.calendars.setWindow(w)
			ended[w.Calendar] = old.Window
		}
	}
	if len(ended) > 0 {
		b.calendars.review()
		b.rescanAll()
	}
	return ended
}

// begin dates the accounts that were opened before the books had a clock. Otherwise they would be refilled for all
// years since 1970.
func (b *Books) begin(now quota.Micros) {
	for i := range b.shards {
		for k, a := range b.shards[i].accounts.all {
			if a.at == 0 {
				b.change(k, a, func() { a.startAt(&b.accountContext, now) })
			}
		}
	}
}

func (b *Books) close(k quota.Key) {
	b.catchUp(k)
	a := b.account(k)
	if a == nil || !a.isSpare(&b.accountContext) {
		return
	}
	if !b.anyHasPerKey(b.oldKeysOf(k, a)) && !b.hasKeyLimit[k] && !b.hasPerKey(k) {
		b.remove(k)
		if a.limit == nil || a.hintsInheritedDate() { // the hint of any other idle account has expired
			b.behaviour.retire(b, k)
		}
	}
}

// hasPerKey reports whether any region holds a per-key allowance for k, including one whose removal it has not
// confirmed.
func (b *Books) hasPerKey(k quota.Key) bool { return b.hasPerKeyAt(b.placeOf(k)) }

func (b *Books) hasPerKeyAt(k place) bool {
	return slices.ContainsFunc(b.regions, func(r *region) bool {
		as := &r.lines[k.shard].perKey
		return as.get(k, present) != usage.None || as.get(k, before) != usage.None
	})
}

// book charges a batch if its line accepts it, so that each is booked once. Then it gives the line its new allowances,
// and cuts those that no longer fit: of the batch's keys and the overgranted ones, or of the whole shard if the line is
// stale or a default has grown.
func (b *Books) book(r *region, bk *Booking) {
	booked := &r.lines[bk.Shard]
	if !booked.accepts(&usage.Batch{ID: bk.ID, Prev: bk.Prev, PrevNumber: bk.PrevNumber}) {
		return
	}
	b.behaviour.numberBatch(b, r, bk)
	bk = b.behaviour.withoutErased(b, booked, *bk)
	b.prefetch(bk.Entries)
	bk.Entries = b.mapPlans(r, bk.Entries)
	first := booked.at == 0
	charged := b.behaviourFor(bk).chargeAll(b, r, bk)
	for _, e := range bk.Denied {
		b.refuse(b.mapPlan(r, e))
	}
	r.writeIDs.noteBooking(b.now, bk)
	booked.last = bk.ID
	booked.at = b.now
	if booked.owes > 0 {
		booked.owes--
	}
	booked.defaults.confirm()
	booked.perKey.confirm()
	b.erasures.confirm(booked, first, b.IsErased)
	b.retired[bk.Shard].confirm(booked, first || booked.owes > 0, b.needsOldHints(r))
	grows := b.setDefaults(r, bk)
	b.behaviour.capLoneKeys(b, r, bk, grows)
	for _, w := range bk.Wishes.Exceptions {
		k := quota.Key(w.Name)
		a := b.open(k)
		b.openSuccessorOf(k)
		b.allow(r, k, a, w.Tokens)
	}
	if grows || booked.stale && !bk.StaysStale {
		for k, a := range b.inOrderOfChecks(bk.Shard) {
			if b.behaviour.rechecks(booked, a) {
				b.allow(r, k, a, booked.perKey.get(a.place, present))
			}
		}
		booked.stale = false
	}
	for _, k := range charged {
		b.recheckCharged(r, bk.Shard, k)
	}
	b.capOvergranted(r, booked)
}

// recheckCharged caps the allowance of a key that a line's batch has charged. Unless some of it remains, the other
// regions may have too much as well.
func (b *Books) recheckCharged(r *region, shard int, k quota.Key) {
	a := b.account(k)
	if booked := &r.lines[shard]; usage.ShardOf(k) == shard {
		b.allow(r, k, a, booked.perKey.get(a.place, present))
		if booked.allowance(a.place, []string{a.limit.Class()}, present) > 0 {
			return
		}
	}
	b.behaviour.requireFit(b, a)
}

// rechecks reports whether the recheck of a whole shard includes an account. If only a default has grown, accounts
// without a rule are unaffected. After a rename, they can be half of the shard.
func (newestVersion) rechecks(booked *bookedLine, a *account) bool {
	return booked.stale || a.limit != nil
}

// setDefaults sets a line's proposed default allowances, capped at the headroom of an unused key. On a stale line it
// also caps the existing ones. It reports whether any has grown.
func (b *Books) setDefaults(r *region, bk *Booking) (grows bool) {
	as := &r.lines[bk.Shard].defaults
	set := func(class string, proposed quota.Tokens) {
		if class == localPermit {
			as.set(class, proposed)
			return
		}
		had := max(0, as.get(class, present))
		headroom, ok := b.defaultHeadroom(r, bk.Shard, class)
		if !ok { // only older rules have the class
			headroom = had
		}
		n := min(proposed, headroom)
		grows = grows || n > had
		if n <= 0 {
			n = usage.None
		}
		as.set(class, n)
	}
	for _, w := range bk.Wishes.Defaults {
		set(w.Name, w.Tokens)
	}
	if r.lines[bk.Shard].stale {
		for _, d := range listOf(as.now) {
			set(d.Name, d.Tokens)
		}
	}
	return grows
}

// allow stores the result of grant as the region's per-key allowance.
func (b *Books) allow(r *region, k quota.Key, a *account, proposed quota.Tokens) {
	r.lines[a.shard].perKey.set(a.place, b.grant(r, k, a, proposed))
	if a.limit == nil {
		b.renames.perKey |= usage.Only(usage.ShardOf(k))
	}
}

// grant caps a proposed allowance at what is left of the key, less what other regions hold. With 500 left and 350 held
// elsewhere, a proposal of 200 is cut to 150. It returns None if the default gives the same result.
func (b *Books) grant(r *region, k quota.Key, a *account, proposed quota.Tokens) quota.Tokens {
	return b.grantBeside(b.reservedByOldKeys(k, a), r, k, a, proposed)
}

// grantBeside is grant for a caller who knows reservedByOldKeys.
func (b *Books) grantBeside(
	reserved quota.Tokens, r *region, k quota.Key, a *account, proposed quota.Tokens,
) quota.Tokens {
	booked := &r.lines[a.shard]
	if a.limit == nil {
		return b.behaviour.grantUncounted(b, r, k, a, proposed)
	}
	classes := b.classesOf(make([]string, 0, 4), k, a)
	usual := max(0, booked.defaults.get(classes[0], present))
	largest := max(usual, booked.largestDefault(classes[1:]))
	if proposed == usage.None {
		proposed = usual
	}
	headroom := max(0, b.headroomBeside(reserved, r, a, classes))
	n := min(proposed, headroom)
	if n != usual || b.behaviour.needsPerKey(b, booked, a.limit.Class(), largest, headroom) {
		return n
	}
	return usage.None
}

// largestDefault returns the line's largest default allowance among the given classes.
func (l *bookedLine) largestDefault(classes []string) (largest quota.Tokens) {
	for _, c := range classes {
		largest = max(largest, l.defaults.get(c, present))
	}
	return largest
}
