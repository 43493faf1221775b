package budget

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// State is the books as plain values, for snapshots. It shares nothing that changes with the books that it was taken from.
type State struct {
	Now      quota.Micros
	Windows  []Window
	Accounts []Account // in no particular order
	Lines    []Line
	Absences []Absence
	Queue    Queue
}

// Account is what a customer had used at a time.
type Account struct {
	Key    quota.Key
	Chosen quota.Tokens // as in Entry
	Used   quota.Tokens
	At     quota.Micros
	Slots  []Slot // of a sliding window
	// Customer is nil for most accounts.
	Customer *Customer
}

// invalid reports whether no books have such an account.
func (a Account) invalid() bool {
	if a.Customer != nil && a.Customer.invalid() {
		return true
	}
	sum := quota.Tokens(0)
	for i, s := range a.Slots {
		if sum = add(sum, s.Tokens); s.Tokens <= 0 || s.Tokens > a.Used || i > 0 && s.At < a.Slots[i-1].At {
			return true
		}
	}
	return a.Used < 0 || a.Used > quota.MaxTokens || a.Chosen < 0 || a.Chosen > quota.MaxTokens || a.At < 0 || len(a.Slots) > 0 && sum != a.Used
}

// Line is a line as the books have it.
type Line struct {
	Region string
	Shard  int
	Last   uint64
	At     quota.Micros
	Stale  bool
	// Now is the whole table. Before has what the last batch has changed, as it was.
	Now, Before Table
}

// Accounts returns all accounts, in no particular order.
func (b *Books) Accounts() []Account {
	all := make([]Account, 0, b.Len())
	for i := range b.shards {
		for k, a := range b.shards[i].accounts {
			all = append(all, Account{k, a.chosen, a.used, a.at, slices.Clone(a.slots), a.customer.clone()})
		}
	}
	return all
}

// Windows returns the present windows, sorted by calendar.
func (b *Books) Windows() (all []Window) {
	for c, w := range b.windows {
		all = append(all, Window{c, w})
	}
	slices.SortFunc(all, func(x, y Window) int { return cmp.Compare(x.Calendar, y.Calendar) })
	return all
}

// Snapshot returns a copy of the state. It sorts only what is small, so that it may run between two entries.
func (b *Books) Snapshot() State {
	s := State{Now: b.now, Windows: b.Windows(), Accounts: b.Accounts(), Absences: b.absences, Queue: b.Queue()}
	list := func(m map[string]quota.Tokens) (all []Allowance) {
		for name, n := range m {
			all = append(all, Allowance{name, n})
		}
		return all
	}
	for _, r := range b.regions {
		for i := range r.pages {
			p := &r.pages[i]
			s.Lines = append(s.Lines, Line{
				Region: r.name, Shard: i, Last: p.last, At: p.at, Stale: p.stale,
				Now:    Table{list(p.defaults.now), list(p.exceptions.now)},
				Before: Table{list(p.defaults.before), list(p.exceptions.before)},
			})
		}
	}
	return s
}

// Restore builds the books that s was taken from. cfg is the configuration that they followed last.
func Restore(s State, cfg Config) (*Books, error) {
	b := NewBooks()
	b.now, b.cfg, b.absences, b.queue = s.Now, cfg, s.Absences, s.Queue
	b.queue.Events = slices.Clip(s.Queue.Events)
	for _, e := range s.Queue.Events {
		b.sum += e.digest()
	}
	b.sum += digestSpans(s.Queue.Done)
	b.index()
	b.followRegions()
	for _, w := range s.Windows {
		b.windows[w.Calendar] = w.Window
	}
	for _, a := range s.Accounts {
		if a.invalid() {
			return nil, fmt.Errorf("restore books: the account of %q is invalid", a.Key)
		}
		b.put(a)
		b.account(a.Key).limit = b.limitFor(a.Key, b.account(a.Key))
	}
	for _, l := range s.Lines {
		r := b.region(l.Region)
		if r == nil || l.Shard < 0 || l.Shard >= Shards {
			return nil, fmt.Errorf("restore books: there is no line %d of region %q", l.Shard, l.Region)
		}
		p := page{last: l.Last, at: l.At, stale: l.Stale}
		p.defaults.restore(l.Now.Defaults, l.Before.Defaults)
		p.exceptions.restore(l.Now.Exceptions, l.Before.Exceptions)
		r.pages[l.Shard] = p
	}
	return b, nil
}

// put stores an account that has no limit yet.
func (b *Books) put(s Account) {
	if old := b.account(s.Key); old != nil {
		b.sum -= old.digest(s.Key)
	}
	a := &account{chosen: s.Chosen, used: s.Used, at: s.At, slots: slices.Clone(s.Slots), customer: s.Customer.clone()}
	if a.of().Record != nil {
		b.records++
	}
	b.shards[ShardOf(s.Key)].accounts[s.Key] = a
	b.sum += a.digest(s.Key)
}

func (as *allowances) restore(now, before []Allowance) {
	for _, e := range now {
		as.setNow(e.Name, e.Tokens)
	}
	for _, e := range before {
		as.setBefore(e.Name, e.Tokens)
	}
}
