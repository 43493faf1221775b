package budget

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// This file converts the books to and from plain values. A Raft snapshot (State) has everything, and Restore rebuilds
// identical books from it. A backup is less: it has no allowances, and is loaded through commands. What was booked
// after a backup is lost in its restore, and the time between the two is called a gap.

// State is the content of a snapshot. It shares no mutable data with the books, so it can be encoded while they go on.
type State struct {
	Now      quota.Micros
	Windows  []Window
	Accounts []Account // in no particular order
	Lines    []Line
	Absences []Absence
	Queue    Queue
	// Edited is when the rules last changed, and Moves lists the renames of budgets. Lost is the gap of the last restore.
	Edited quota.Micros
	Moves  rules.Moves
	Lost   rules.Window
	// EarlierGaps are the gaps of the restores before it.
	EarlierGaps []rules.Window
	// Handovers are the ids of the last ones that were booked.
	Handovers []uint64
	// Erased counts all erasures, and Erasures are the last ones.
	Erased   uint64
	Erasures []Erasure
	Lag      Lag
	Deferred []KeptDeferred
	WriteIDs []RegionWriteIDs
	Retired  [usage.Shards]Retired
	// FormerLimits are those of plans, the oldest first.
	FormerLimits []FormerLimit
}

// Account is the stored form of an account.
type Account struct {
	Key    quota.Key
	Chosen quota.Tokens // as in Entry
	Used   quota.Tokens // counts against the limit at the time At; never below 0
	At     quota.Micros
	Slots  []Slot // of a sliding window, the oldest first; their sum is Used
	// Customer is nil for most accounts.
	Customer *Customer
	// Running is zero for an account without a period of its own.
	Running Running
	// Behind is true if the last edit has not reached the account, so that the rules in Lag.Former still apply.
	Behind bool
	// ChosenAt is the time of the request that set Chosen, and Timeline has the times of charges. A backup needs neither.
	ChosenAt quota.Micros
	Timeline []Stretch
	// LowestPlan is 0 unless an edit has left the plan in doubt. Its limit is then between LowestPlan and Chosen.
	LowestPlan quota.Tokens
	// Statement is that of Running. Its newest plan is the one whose limit Chosen is.
	Statement Statement
	Holds     []Hold
	// Inherited is the billing date that the account has from its customer, or nil. What it points to never changes.
	Inherited *rules.Anchor
}

// invalid reports whether a stored account is malformed.
func (a Account) invalid() bool {
	if a.Customer != nil && a.Customer.invalid() || a.Inherited != nil && isInvalidAnchor(*a.Inherited) {
		return true
	}
	byUntil := func(x, y Hold) int { return cmp.Compare(x.Until, y.Until) }
	if a.Statement.invalid() || slices.ContainsFunc(a.Holds, Hold.invalid) || !slices.IsSortedFunc(a.Holds, byUntil) {
		return true
	}
	if a.Running.invalid() || a.LowestPlan < 0 || a.LowestPlan > a.Chosen {
		return true
	}
	if isNoSum(0, a.Used) || usage.IsOutside(0, a.Chosen) || a.At < 0 || slices.ContainsFunc(a.Timeline, Stretch.invalid) {
		return true
	}
	sum := quota.Tokens(0)
	for i, s := range a.Slots {
		outOfOrder := i > 0 && s.At < a.Slots[i-1].At
		if s.Tokens <= 0 || s.Tokens > a.Used || outOfOrder {
			return true
		}
		sum = sumRange{}.add(sum, s.Tokens)
	}
	return len(a.Slots) > 0 && sum != a.Used
}

func (r Running) invalid() bool {
	if r.Calendar == noPeriod {
		return r != Running{}
	}
	backwards := r.Start < 0 || r.End != 0 && r.End <= r.Start
	tooLarge := max(r.Limit, r.Paid, r.Imported, r.Charged, -r.Charged) > quota.MaxTokens
	looksClosed := r.Unplaced != 0 || r.Overdrawn != 0 || r.HasBalance || r.ClosedAs != "" ||
		r.Plan != "" || r.OveragePlan != "" || r.Included != 0 || r.Entitlement != 0
	return backwards || tooLarge || looksClosed || r.hasInvalidCarry() || min(r.Limit, r.Paid, r.Imported) < 0
}

// Line is the stored form of a bookedLine.
type Line struct {
	Region string
	Shard  int
	Last   uint64       // the last batch that is booked
	At     quota.Micros // when that was
	Stale  bool         // an edit may have left some account too little for its allowance
	// Now is the complete table. Before has the previous values of the allowances that the last batch changed.
	Now, Before usage.Table
	Erasure     ErasureProgress
	Retired     RetiredProgress
	// KeptUntil is 0 unless the region was removed by force, and is not added again. Owes is how many batches the line
	// has yet to send since such a removal.
	KeptUntil quota.Micros
	Owes      uint32
	// Overgranted has the keys that the next batch must cap, sorted.
	Overgranted []quota.Key
	// Number is that of Last, or 0. HasForeignTable says that the store has yet to confirm a whole table.
	Number          uint64
	HasForeignTable bool
}

// Accounts returns all accounts, in no particular order.
func (b *Books) Accounts() []Account {
	all := make([]Account, 0, b.Len())
	for i := range b.shards {
		for k, a := range b.shards[i].accounts.all {
			all = append(all, a.stored(k, b.edition))
		}
	}
	return all
}

// AppendAccounts appends the accounts of a shard for a backup, in no particular order. It sets Shortened on running
// periods that overlap a gap. Roll the shard over first, or later periods lack that flag.
func (b *Books) AppendAccounts(dst []Account, shard int) []Account {
	for k, a := range b.shards[shard].accounts.all {
		stored := a.stored(k, b.edition)
		stored.Running.Shortened = a.hasPeriod() && a.runningPeriod(&b.accountContext).Shortened
		dst = append(dst, stored)
	}
	return dst
}

// keptGaps bounds the gaps in a backup. Accounts that existed during an older gap keep their Shortened flags anyway.
const keptGaps = 64

// Gaps returns the times whose usage restores have lost, for a backup. They also concern the customers who have no
// account. A gap that is open ends now, where the gap of that backup begins.
func (b *Books) Gaps() []rules.Window {
	if b.lost == (gap{}) {
		return nil
	}
	return appendLast(b.earlierGaps, rules.Window{Start: b.lost.Start, End: cmp.Or(b.lost.End, b.now)}, keptGaps)
}

func validGaps(all []rules.Window) bool {
	isBackwards := func(g rules.Window) bool { return g.Start < 0 || g.End < g.Start }
	return len(all) <= keptGaps && !slices.ContainsFunc(all, isBackwards)
}

// Snapshot returns a copy of the state. BeginCopy takes the same in steps.
func (b *Books) Snapshot() State {
	c := b.newCopy()
	for c.Step() {
	}
	return c.State()
}

// withoutAccounts returns the state except for the accounts and their allowances. It sorts only small lists, so that it
// is quick enough to run between two log entries.
func (b *Books) withoutAccounts() State {
	s := State{
		Now: b.now, Windows: b.Windows(), Absences: b.absences, Queue: b.Events(),
		Edited: b.edited, Moves: b.moves, Lost: rules.Window(b.lost), Handovers: b.handovers,
		Erased: b.erasures.last, Erasures: slices.Clone(b.erasures.kept), Lag: b.lag, EarlierGaps: b.earlierGaps,
		WriteIDs: b.storedWriteIDs(), Retired: b.retired.stored(), FormerLimits: b.former.all,
	}
	list := func(m map[string]quota.Tokens) (all []usage.Allowance) {
		for name, n := range m {
			all = append(all, usage.Allowance{Name: name, Tokens: n})
		}
		return all
	}
	for _, r := range b.knownRegions() {
		for _, d := range r.deferred.all {
			s.Deferred = append(s.Deferred, KeptDeferred{Deferred: d, Region: r.name, At: r.deferred.at[d.ID]})
		}
		for i := range r.lines {
			booked := &r.lines[i]
			s.Lines = append(s.Lines, Line{
				Region: r.name, Shard: i, Last: booked.last, At: booked.at, Stale: booked.stale, Erasure: booked.erasure,
				Now:       usage.Table{Defaults: list(booked.defaults.now), Exceptions: list(booked.perKey.withoutRow)},
				Before:    usage.Table{Defaults: list(booked.defaults.before), Exceptions: list(booked.perKey.before)},
				KeptUntil: r.keptUntil, Owes: booked.owes, Retired: booked.retired,
				Overgranted: booked.overgranted.sorted(), Number: booked.number, HasForeignTable: booked.hasForeignTable,
			})
		}
	}
	return s
}

// Restore builds the books that s was taken from. cfg is the configuration that they followed last.
func Restore(s State, cfg Config) (*Books, error) {
	b := NewBooks()
	b.now = s.Now
	b.cfg = cfg
	b.chooseBehaviour()
	b.absences = s.Absences
	b.events = restoreEvents(s.Queue)
	b.edited = s.Edited
	b.moves = s.Moves
	b.former = newFormerLimits(s.FormerLimits)
	b.handovers = s.Handovers
	b.lost = gap(s.Lost)
	b.earlierGaps = s.EarlierGaps
	if slices.ContainsFunc(s.Erasures, Erasure.invalid) || uint64(len(s.Erasures)) > s.Erased {
		return nil, errors.New("restore books: an erasure is invalid")
	}
	b.erasures = restoreErasures(s.Erased, s.Erasures)
	b.retired.restore(s.Retired)
	b.index()
	b.followRegions()
	for _, w := range s.Windows {
		b.calendars.setWindow(w)
	}
	b.calendars.needOnly(cfg.Rules)
	if s.Lag.Shards != 0 {
		b.calendars.needAllKnown()
	}
	if err := b.restoreLag(s.Lag); err != nil {
		return nil, err
	}
	if err := b.restoreAccounts(s.Accounts); err != nil {
		return nil, err
	}
	for _, l := range s.Lines {
		if err := b.restoreLine(l); err != nil {
			return nil, err
		}
	}
	for _, d := range s.Deferred {
		r := findRegion(b.knownRegions(), d.Region)
		if r == nil || d.Invalid() {
			return nil, fmt.Errorf("restore books: a deferred settlement of region %q is invalid", d.Region)
		}
		r.deferred.keep(d.Deferred, d.At)
	}
	if err := b.restoreWriteIDs(s.WriteIDs); err != nil {
		return nil, err
	}
	b.renames.perKey = usage.All
	b.indexRenames()
	return b, nil
}

func (b *Books) restoreLine(l Line) error {
	r := findRegion(b.knownRegions(), l.Region)
	if r == nil && l.KeptUntil > 0 {
		r = &region{name: l.Region, keptUntil: l.KeptUntil}
		b.removed = append(b.removed, r)
	}
	if r == nil || l.Shard < 0 || l.Shard >= usage.Shards {
		return fmt.Errorf("restore books: there is no line %d of region %q", l.Shard, l.Region)
	}
	booked := bookedLine{last: l.Last, at: l.At, stale: l.Stale, erasure: l.Erasure, owes: l.Owes, retired: l.Retired}
	booked.number = l.Number
	booked.hasForeignTable = l.HasForeignTable
	booked.defaults.restore(l.Now.Defaults, l.Before.Defaults)
	booked.perKey.restoreBefore(l.Before.Exceptions)
	for _, e := range l.Now.Exceptions {
		at := b.placeOf(quota.Key(e.Name))
		if int(at.shard) != l.Shard || r.keptUntil > 0 {
			return fmt.Errorf("restore books: line %d of region %q cannot have an allowance for %q", l.Shard, l.Region, e.Name)
		}
		booked.perKey.store(at, e.Tokens)
		booked.perKey.sum += digestOfPresent(e.Name, e.Tokens)
	}
	for _, k := range l.Overgranted {
		if usage.ShardOf(k) != l.Shard {
			return fmt.Errorf("restore books: line %d of region %q lists %q, a key of another shard", l.Shard, l.Region, k)
		}
		booked.overgranted.add(k)
	}
	r.lines[l.Shard] = booked
	return nil
}

func (b *Books) restoreAccounts(all []Account) error {
	previousCells := newCells()
	for _, a := range all {
		if a.invalid() || a.Behind && !b.lag.Shards.Has(usage.ShardOf(a.Key)) {
			return fmt.Errorf("restore books: the account of %q is invalid", a.Key)
		}
		opened := a.opened()
		opened.changedAt = b.now // temporary limits can have changed its hint at any time
		if a.Behind {
			opened.limit = b.previousLimit(previousCells, a.Key, opened)
		} else {
			opened.limit = b.limitFor(a.Key, opened)
		}
		b.remove(a.Key)
		b.load(a.Key, opened)
		if a.Behind {
			opened.edition = 0
		}
	}
	return nil
}

// Valid reports whether the books accept the account in a command.
func (a Account) Valid() bool { return !a.invalid() }

// opened converts a stored account to a live one. The caller must set its limit.
func (a Account) opened() *account {
	return &account{
		chosen: a.Chosen, lowestPlan: a.LowestPlan, used: a.Used, at: a.At, slots: slices.Clone(a.Slots),
		customer: a.Customer.clone(), period: a.Running, chosenAt: a.ChosenAt, timeline: slices.Clone(a.Timeline),
		planID: a.Statement.Newest.id(), statement: a.Statement.clone(), holds: slices.Clone(a.Holds),
		inherited: a.Inherited,
	}
}

// stored returns an account as a snapshot has it. edition is that of the books at the time of the snapshot.
func (a *account) stored(k quota.Key, edition uint64) Account {
	stored := a.shared(k, edition)
	stored.Slots = slices.Clone(a.slots)
	stored.Customer = a.customer.clone()
	stored.Timeline = slices.Clone(a.timeline)
	stored.Statement = a.statement.clone()
	stored.Holds = slices.Clone(a.holds)
	return stored
}

// shared is stored without the copies, so the result is valid only until the account changes.
func (a *account) shared(k quota.Key, edition uint64) Account {
	return Account{
		Key: k, Chosen: a.chosen, LowestPlan: a.lowestPlan, Used: a.used, At: a.at, Slots: a.slots,
		Customer: a.customer, Running: a.period, Behind: a.edition < edition,
		ChosenAt: a.chosenAt, Timeline: a.timeline, Statement: a.statement, Holds: a.holds, Inherited: a.inherited,
	}
}

func (as *allowances) restore(now, before []usage.Allowance) {
	for _, e := range now {
		storeIn(&as.now, e.Name, e.Tokens)
		as.sum += digestOfPresent(e.Name, e.Tokens)
	}
	as.restoreBefore(before)
}

func (as *changeLog) restoreBefore(before []usage.Allowance) {
	for _, e := range before {
		as.setBefore(e.Name, e.Tokens)
	}
}
