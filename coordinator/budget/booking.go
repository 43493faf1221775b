package budget

import (
	"errors"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Posting is one operation of the log. Its parts are applied in their order, and each may be empty.
type Posting struct {
	// Now is the leader's wall clock, and Windows are the fixed windows of that time which the books do not have. So no node looks
	// up a time zone.
	Now     quota.Micros
	Windows []Window
	// Absences are added to those that the books know.
	Absences []Absence
	// Accounts are opened as they are, from a backup. Those that have used something, or have a record, stay as they are.
	Accounts []Account
	// Forgive sets what these keys have used to 0.
	Forgive []quota.Key
	// Forget is Forgive without a trace: these keys also lose their closed periods, unless they have records.
	Forget []quota.Key
	// Close deletes accounts, unless a new one would differ (R9). An account that no rule counts goes with what it has used.
	Close []quota.Key
	// Amendment changes records.
	Amendment *Amendment
	// Delivered moves Queue.Delivered.
	Delivered uint64
	// Done is added to Queue.Done. It is sorted.
	Done []Span
	// Bookings are batches of Region, at most one for each line.
	Region   string
	Bookings []Booking
}

// Needs returns the oldest version of a cluster that has all parts of the posting.
func (p *Posting) Needs() quota.ClusterVersion {
	if len(p.Done) > 0 {
		return quota.InvoiceVersion
	}
	if len(p.Absences)+len(p.Forget) > 0 || p.Amendment != nil || p.Delivered > 0 ||
		slices.ContainsFunc(p.Accounts, func(a Account) bool { return a.Customer != nil }) {
		return quota.CustomerVersion
	}
	return quota.BudgetVersion
}

// Window is the present window of a calendar.
type Window struct {
	Calendar rules.Calendar `json:"calendar"`
	rules.Window
}

// Booking is a batch with the allowances that the planner wishes for its line. A wish of None is for the default.
type Booking struct {
	Shard    int
	ID, Prev uint64
	Entries  []Entry
	Wishes   Table
}

// ErrPosting means that a posting is not what a planner makes. Nothing is changed.
var ErrPosting = errors.New("invalid posting")

// Post applies a posting. A batch that does not follow its line's last one is no error: it is not booked.
func (b *Books) Post(p Posting) error {
	r := b.region(p.Region)
	if slices.ContainsFunc(p.Bookings, func(bk Booking) bool { return r == nil || !bk.valid() }) || slices.ContainsFunc(p.Accounts, Account.invalid) {
		return ErrPosting
	}
	if !b.queue.canFinish(p.Done) {
		return ErrPosting
	}
	if p.Amendment != nil {
		if err := b.Check(p.Amendment.Changes); err != nil {
			return err
		}
	}
	defer b.publish()
	b.advance(p.Now, p.Windows)
	for _, x := range p.Absences {
		b.noteAbsence(x)
	}
	for _, a := range p.Accounts {
		if had := b.account(a.Key); had == nil || had.used == 0 && !had.of().matters() {
			b.put(a)
			b.recount(a.Key, b.account(a.Key))
			b.shards[ShardOf(a.Key)].edits++
		}
	}
	for _, k := range p.Forgive {
		b.forgive(k)
	}
	for _, k := range p.Forget {
		if a := b.account(k); a != nil && a.of().Record == nil {
			b.forgive(k)
			b.change(k, a, func() { a.customer = nil })
		}
	}
	for _, k := range p.Close {
		b.close(k)
	}
	if p.Amendment != nil {
		b.amend(p.Amendment)
	}
	b.deliver(p.Delivered, p.Done)
	for i := range p.Bookings {
		b.book(r, &p.Bookings[i])
	}
	return nil
}

func (b *Books) forgive(k quota.Key) {
	a := b.account(k)
	if a == nil {
		return
	}
	b.change(k, a, func() {
		b.waive(a, b.used(a))
		if a.used, a.at, a.slots = 0, b.now, nil; a.customer != nil {
			a.customer.Told = 0
		}
	})
	b.shards[ShardOf(k)].edits++
}

func (bk *Booking) valid() bool {
	amount := func(n, least quota.Tokens) bool { return least <= n && n <= quota.MaxTokens }
	return 0 <= bk.Shard && bk.Shard < Shards && bk.ID != 0 &&
		!slices.ContainsFunc(bk.Entries, func(e Entry) bool {
			return ShardOf(e.Key) != bk.Shard || !amount(e.Net, -quota.MaxTokens) || !amount(e.Chosen, 0)
		}) &&
		!slices.ContainsFunc(bk.Wishes.Defaults, func(w Allowance) bool { return !amount(w.Tokens, None) }) &&
		!slices.ContainsFunc(bk.Wishes.Exceptions, func(w Allowance) bool {
			return ShardOf(quota.Key(w.Name)) != bk.Shard || !amount(w.Tokens, None)
		})
}

// advance is R10.
func (b *Books) advance(now quota.Micros, windows []Window) {
	if b.now == 0 && now > 0 {
		b.begin(now)
	}
	b.now = max(b.now, now)
	ended := map[rules.Calendar]rules.Window{}
	for _, w := range windows {
		if old, ok := b.windows[w.Calendar]; w.Start <= b.now && (!ok || w.Start > old.Start) && slices.Contains(b.cfg.Rules.Calendars(), w.Calendar.OfRule()) {
			b.windows[w.Calendar], ended[w.Calendar] = w.Window, old
			for i := range b.shards {
				b.shards[i].edits++
			}
		}
	}
	b.closeWindows(ended)
}

// begin gives the first time to the accounts that were opened without one. Otherwise all years since 1970 would refill them.
func (b *Books) begin(now quota.Micros) {
	for i := range b.shards {
		for k, a := range b.shards[i].accounts {
			if a.at == 0 {
				b.change(k, a, func() { a.at, a.slots = now, nil; b.count(a, a.limit) })
			}
		}
	}
}

func (b *Books) close(k quota.Key) {
	if a := b.account(k); a != nil && b.isSpare(a) && !b.own[k] && !b.excepted(k) {
		b.sum -= a.digest(k)
		delete(b.shards[ShardOf(k)].accounts, k)
	}
}

// isSpare reports whether an account has nothing that must be kept.
func (b *Books) isSpare(a *account) bool {
	if a.limit == nil {
		return !a.of().matters() || a.of().Record == nil && b.now-a.at >= keepUninvoiced
	}
	return b.used(a) == 0 && !a.of().matters()
}

// excepted reports whether some region holds an exception for a key.
func (b *Books) excepted(k quota.Key) bool {
	shard := ShardOf(k)
	return slices.ContainsFunc(b.regions, func(r *region) bool {
		as := &r.pages[shard].exceptions
		return as.get(string(k), present) != None || as.get(string(k), before) != None
	})
}

// book is R6 and R8.
func (b *Books) book(r *region, bk *Booking) {
	p := &r.pages[bk.Shard]
	if bk.Prev != p.last {
		return
	}
	p.last, p.at = bk.ID, b.now
	p.defaults.turn()
	p.exceptions.turn()
	for _, e := range bk.Entries {
		a := b.open(e.Key)
		b.change(e.Key, a, func() { b.charge(a, e) })
	}
	grows := b.setDefaults(r, bk)
	for _, w := range bk.Wishes.Exceptions {
		k := quota.Key(w.Name)
		b.allow(r, k, b.open(k), w.Tokens)
	}
	recheck := func(k quota.Key, a *account) { b.allow(r, k, a, p.exceptions.get(string(k), present)) }
	for _, e := range bk.Entries {
		recheck(e.Key, b.account(e.Key))
	}
	if grows || p.stale {
		for k, a := range b.shards[bk.Shard].accounts {
			recheck(k, a)
		}
	}
	p.stale = false
}

// setDefaults gives a line the defaults that are wished, as far as keys without an account have room for them. It also cuts those that
// an edit has left no room for. It reports whether one has grown.
func (b *Books) setDefaults(r *region, bk *Booking) (grows bool) {
	as := &r.pages[bk.Shard].defaults
	set := func(class string, wish quota.Tokens) {
		had := max(0, as.get(class, present))
		room, ok := b.defaultRoom(r, bk.Shard, class)
		if !ok { // only older rules have the class
			room = had
		}
		n := min(wish, room)
		if grows = grows || n > had; n <= 0 {
			n = None
		}
		as.set(class, n)
	}
	for _, w := range bk.Wishes.Defaults {
		set(w.Name, w.Tokens)
	}
	if r.pages[bk.Shard].stale {
		for _, d := range listOf(as.now) {
			set(d.Name, d.Tokens)
		}
	}
	return grows
}

// allow gives a region the allowance that is wished for a key, or as much of it as there is room for.
func (b *Books) allow(r *region, k quota.Key, a *account, wish quota.Tokens) {
	r.pages[ShardOf(k)].exceptions.set(string(k), b.grant(r, k, a, wish))
}

// grant returns the exception that R7 makes of a wish, None if the default will do.
func (b *Books) grant(r *region, k quota.Key, a *account, wish quota.Tokens) quota.Tokens {
	p := &r.pages[ShardOf(k)]
	if a.limit == nil { // a region with older rules goes on with what it has
		return min(wish, p.exceptions.get(string(k), present))
	}
	classes := b.classesOf(make([]string, 0, 4), k, a)
	usual, most := max(0, p.defaults.get(classes[0], present)), quota.Tokens(0)
	for _, c := range classes {
		most = max(most, p.defaults.get(c, present))
	}
	if wish == None {
		wish = usual
	}
	room := max(0, b.room(r, k, a))
	if n := min(wish, room); n != usual || most > room {
		return n
	}
	return None
}
