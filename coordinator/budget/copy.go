package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// Copy is a snapshot that is taken shard by shard, while postings go on. Until a shard is copied, the books save each
// of its accounts before they first change it. BeginCopy and End change the books, and Step reads them.
type Copy struct {
	books *Books
	state State
	// edition is that of the books when the copy began.
	edition uint64
	// next is the first shard that is not in accounts.
	next     int
	accounts [Shards][]Account
	// saved has the accounts that have changed since the copy began, as they were then: nil if there was none.
	saved [Shards]map[quota.Key]*Account
}

// BeginCopy begins a snapshot of the present state. It costs no time in the number of accounts.
func (b *Books) BeginCopy() *Copy {
	c := &Copy{books: b, state: b.withoutAccounts(), edition: b.edition}
	b.copies = append(b.copies, c)
	return c
}

// Step copies one shard, and reports whether there are more.
func (c *Copy) Step() (more bool) {
	if c.next == Shards {
		return false
	}
	saved := c.saved[c.next]
	all := make([]Account, 0, len(c.books.shards[c.next].accounts))
	for k, a := range c.books.shards[c.next].accounts {
		if _, changed := saved[k]; !changed {
			all = append(all, a.stored(k, c.edition))
		}
	}
	for _, a := range saved {
		if a != nil {
			all = append(all, *a)
		}
	}
	c.accounts[c.next] = all
	c.saved[c.next] = nil
	c.next++
	return c.next < Shards
}

// End makes the books forget the copy. It may be called more than once.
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
	shard := ShardOf(k)
	if _, has := c.saved[shard][k]; has || shard < c.next {
		return
	}
	if c.saved[shard] == nil {
		c.saved[shard] = map[quota.Key]*Account{}
	}
	c.saved[shard][k] = nil
	if a != nil {
		c.saved[shard][k] = new(a.stored(k, c.edition))
	}
}
