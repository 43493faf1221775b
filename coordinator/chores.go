package coordinator

import (
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// longChore is the length of a chore after which syncs go first.
const longChore = 100 * time.Millisecond

// chores keeps bookkeeping from delaying the renewal of sessions. A chore is one hold of the term's lock that can visit
// thousands of accounts. A sync takes that lock several times, and renews nothing if its answer takes two seconds.
//
// So chores queue here, and not at the lock. After a long one, the next waits until the syncs that were held up are
// answered. It waits at most as long as that chore took, so syncs cannot starve the books either.
type chores struct {
	// turn has room for one chore, and guards yieldUntil.
	turn chan struct{}
	// yieldUntil is until when the next chore may have to wait.
	yieldUntil time.Time
	// syncs counts the unanswered syncs that no chore has waited for yet.
	syncs atomic.Pointer[atomic.Int64]
	// awaitApply returns when the log entry is applied that has waited for the last chore, if there is one.
	awaitApply func()
}

func newChores(awaitApply func()) *chores {
	c := &chores{turn: make(chan struct{}, 1), awaitApply: awaitApply}
	c.syncs.Store(new(atomic.Int64))
	return c
}

// beginSync notes a sync. Call the result when it is answered.
func (c *chores) beginSync() (end func()) {
	open := c.syncs.Load()
	open.Add(1)
	return func() { open.Add(-1) }
}

// run runs a chore when its turn has come. The chore must not wait for a commit.
func (c *chores) run(chore func()) {
	c.turn <- struct{}{}
	defer func() { <-c.turn }()
	if time.Now().Before(c.yieldUntil) {
		c.yield()
	}
	began := time.Now()
	chore()
	c.yieldUntil = time.Time{}
	if took := time.Since(began); took >= longChore {
		c.yieldUntil = time.Now().Add(took)
	}
}

// yield waits for the syncs that the last chore has held up.
func (c *chores) yield() {
	// Some have not got as far as beginSync, because they wait for the ledger, or behind a report on their stream.
	c.awaitApply()
	time.Sleep(batchDelay)

	open := c.syncs.Swap(new(atomic.Int64))
	for open.Load() > 0 && time.Now().Before(c.yieldUntil) {
		time.Sleep(batchDelay)
	}
}

// withChore is with for a chore.
func (t *term) withChore(f func(now quota.Micros, l *ledger.Ledger)) {
	t.chores.run(func() { t.with(f) })
}
