package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// Copy is a copy-on-write snapshot of the books, taken shard by shard so that a million accounts do not block commands.
// Until a shard is copied, the books save each of its accounts before its first change, so the result is the state at
// BeginCopy. For locking, BeginCopy and End write to the books, and Step only reads them.
type Copy struct {
	books *Books
	state State
	// edition is that of the books when the copy began.
	edition uint64
	// next is the first shard that is not copied.
	next     int
	accounts [usage.Shards][]Account
	// columns has the per-key allowances of each of state.Lines. They get their keys when their shard is copied.
	columns []column
	// saved has the accounts that have changed since the copy began, as they were then: nil if there was none.
	saved [usage.Shards]map[quota.Key]*savedAccount
}

type savedAccount struct {
	Account
	row uint32
}

// BeginCopy starts a snapshot of the current state, without visiting any account. Call Step until it returns false,
// then End and State.
func (b *Books) BeginCopy() *Copy {
	c := b.newCopy()
	b.copies = append(b.copies, c)
	return c
}

func (b *Books) newCopy() *Copy {
	c := &Copy{books: b, state: b.withoutAccounts(), edition: b.edition}
	for _, r := range b.knownRegions() {
		for i := range r.lines {
			c.columns = append(c.columns, slices.Clone(r.lines[i].perKey.byRow))
		}
	}
	return c
}

// Step copies one shard, and reports whether there are more.
func (c *Copy) Step() (more bool) {
	shard := c.next
	accounts, lines, ok := c.NextShard()
	if !ok {
		return false
	}
	c.accounts[shard] = accounts
	for region, l := range lines {
		c.state.Lines[region*usage.Shards+shard] = l
	}
	return c.next < usage.Shards
}

// NextShard is Step for a caller who writes each shard out at once, so that only one is in memory. The accounts and
// lines that it returns take the place of those in State. ok is false if no shard is left.
func (c *Copy) NextShard() (accounts []Account, lines []Line, ok bool) {
	if c.next == usage.Shards {
		return nil, nil, false
	}
	accounts, rows := c.copyAccounts(c.next)
	for i := c.next; i < len(c.state.Lines); i += usage.Shards {
		l := c.state.Lines[i]
		for j, row := range rows {
			if n := c.columns[i].get(row); n != usage.None {
				l.Now.Exceptions = append(l.Now.Exceptions, usage.Allowance{Name: string(accounts[j].Key), Tokens: n})
			}
		}
		c.columns[i] = nil
		lines = append(lines, l)
	}
	c.saved[c.next] = nil
	c.next++
	return accounts, lines, true
}

// copyAccounts returns the accounts that a shard had when the copy began, and the rows that they had then.
func (c *Copy) copyAccounts(shard int) (accounts []Account, rows []uint32) {
	current := &c.books.shards[shard].accounts
	accounts = make([]Account, 0, current.len())
	rows = make([]uint32, 0, current.len())
	for k, a := range current.all {
		if _, changed := c.saved[shard][k]; !changed {
			accounts = append(accounts, a.stored(k, c.edition))
			rows = append(rows, a.row)
		}
	}
	for _, a := range c.saved[shard] {
		if a != nil {
			accounts = append(accounts, a.Account)
			rows = append(rows, a.row)
		}
	}
	return accounts, rows
}

// End stops the books from saving accounts for this snapshot. It may be called more than once.
func (c *Copy) End() {
	c.books.copies = slices.DeleteFunc(c.books.copies, func(o *Copy) bool { return o == c })
}

// State returns what is copied, which is whole once Step has returned false. It does not touch the books.
func (c *Copy) State() State {
	s := c.state
	s.Queue = s.Queue.forSnapshot()
	s.Accounts = slices.Concat(c.accounts[:]...)
	return s
}

// save keeps an account as it is, unless the copy has it already. a is nil if the key has none.
func (c *Copy) save(k quota.Key, a *account) {
	shard := usage.ShardOf(k)
	if _, has := c.saved[shard][k]; has || shard < c.next {
		return
	}
	if c.saved[shard] == nil {
		c.saved[shard] = map[quota.Key]*savedAccount{}
	}
	c.saved[shard][k] = nil
	if a != nil {
		c.saved[shard][k] = &savedAccount{a.stored(k, c.edition), a.row}
	}
}
