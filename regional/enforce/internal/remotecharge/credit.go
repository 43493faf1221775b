package remotecharge

import (
	"container/heap"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

const (
	// maxRepaying is how many repayments are open at once, so that requests keep most of the room for charges.
	maxRepaying = 64
	// A repayment that has failed is tried again when the limit has refilled its cost, but within these bounds.
	shortestRetry = 100 * time.Millisecond
	longestRetry  = time.Minute
)

// Credits has the hits that an agent has admitted without its store, and that no bucket has paid for yet. It repays
// them by remote charges. It is safe for concurrent use.
//
// Invariant: a key has at most one credit, and only the leader ends it while the key has a limit. Neither time nor the
// return of the store does. So a key's admissions exceed its payments by at most one hit for each agent.
type Credits struct {
	maxKeys int
	client  *Client
	inUse   atomic.Bool // so that the sync loop takes no lock while there are none

	mu       sync.Mutex
	byKey    map[quota.Key]*credit
	waiting  retryQueue // those that are not in repaying
	repaying []*credit
}

type credit struct {
	key  quota.Key
	cost quota.Tokens
	// oldAt is when it may be waived, and retryAt when to make its next charge.
	oldAt, retryAt time.Duration
	charge         *Charge // nil unless it is in Credits.repaying
}

// NewCredits returns an empty table for up to maxKeys credits, which repays them through client.
func NewCredits(maxKeys int, client *Client) *Credits {
	return &Credits{maxKeys: maxKeys, client: client, byKey: map[quota.Key]*credit{}}
}

// Owes reports whether a key has a credit.
func (c *Credits) Owes(k quota.Key) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.byKey[k] != nil
}

// MayGive reports whether a key can get a credit.
func (c *Credits) MayGive(k quota.Key) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.byKey[k] == nil && len(c.byKey) < c.maxKeys
}

// Give records a credit for a key of which MayGive has approved. From oldAt on, the leader may waive it.
func (c *Credits) Give(now time.Duration, k quota.Key, cost quota.Tokens, oldAt time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	given := &credit{key: k, cost: cost, oldAt: oldAt, retryAt: now}
	c.byKey[k] = given
	heap.Push(&c.waiting, given)
	c.inUse.Store(true)
}

// Repayer is what Credits needs to know and to tell while it repays. Its methods must not call Credits.
type Repayer interface {
	// LimitOf returns the rule and the limit of a key. ok is false if it is no strict rate limit any more, or if its
	// window is over.
	LimitOf(k quota.Key) (rule string, limit quota.Capacity, ok bool)
	// Ended is told of each credit that ends. If it was paid, id is that of the charge.
	Ended(id quota.ChargeID, isPaid bool)
}

// Repay takes the results of repayments, and opens those that are due.
func (c *Credits) Repay(now time.Duration, r Repayer) {
	if !c.inUse.Load() {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.repaying = slices.DeleteFunc(c.repaying, func(owed *credit) bool { return c.finish(now, owed, r) })
	for len(c.repaying) < maxRepaying && len(c.waiting) > 0 && c.waiting[0].retryAt <= now && c.client.IsUp() {
		c.begin(now, heap.Pop(&c.waiting).(*credit), r)
	}
	c.inUse.Store(len(c.byKey) > 0)
}

// begin opens the charge for a credit that has just left the queue.
func (c *Credits) begin(now time.Duration, owed *credit, r Repayer) {
	id := quota.ChargeID{Key: owed.key, Cost: owed.cost}
	rule, limit, ok := r.LimitOf(owed.key)
	if !ok || limit.Burst < owed.cost {
		delete(c.byKey, owed.key)
		r.Ended(id, false)
		return
	}
	m := quota.RemoteCharge{ID: id, Limit: limit, Within: quota.PaymentLife, Purpose: quota.ForCredit}
	if now >= owed.oldAt {
		m.Purpose = quota.ForOldCredit
	}
	charges := c.client.Open(now, Order{Rule: rule, RemoteCharge: m})
	if charges == nil {
		c.retry(owed, now+shortestRetry)
		return
	}
	owed.charge = charges[0]
	c.repaying = append(c.repaying, owed)
}

// finish reports whether the charge for a credit is over. If so, it ends the credit, or queues it again.
func (c *Credits) finish(now time.Duration, owed *credit, r Repayer) (isOver bool) {
	charge := owed.charge
	if c.client.IsOpen(charge) && now-charge.askedAt < 2*quota.PaymentLife {
		return false
	}
	c.client.Close(charge)
	owed.charge = nil
	switch charge.outcome {
	case quota.ChargePaid, quota.ChargeApproved, quota.ChargeWaived:
		delete(c.byKey, owed.key)
		r.Ended(charge.ID, charge.isPaid())
	case quota.ChargeDenied:
		refill, _ := Steady(charge.Limit).TimeTo(0, owed.cost)
		c.retry(owed, now+min(max(refill.Duration(), shortestRetry), longestRetry))
	default:
		c.retry(owed, now+quota.PaymentLife)
	}
	return true
}

// Steady returns a limit as a token bucket. A window, which has no rate, gets the one that spreads its tokens evenly.
func Steady(limit quota.Capacity) quota.Capacity {
	if limit.Rate.Tokens == 0 {
		limit.Rate.Tokens = limit.Burst
	}
	return limit
}

func (c *Credits) retry(owed *credit, at time.Duration) {
	owed.retryAt = at
	heap.Push(&c.waiting, owed)
}

// retryQueue is a heap of credits, by retryAt.
type retryQueue []*credit

func (q retryQueue) Len() int           { return len(q) }
func (q retryQueue) Less(i, j int) bool { return q[i].retryAt < q[j].retryAt }
func (q retryQueue) Swap(i, j int)      { q[i], q[j] = q[j], q[i] }
func (q *retryQueue) Push(x any)        { *q = append(*q, x.(*credit)) }

func (q *retryQueue) Pop() any {
	last := len(*q) - 1
	owed := (*q)[last]
	*q = slices.Delete(*q, last, last+1)
	return owed
}
