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

// UnpaidHits has the hits that an agent has admitted without its store, and that no bucket has paid for yet. It repays
// them by remote charges. It is safe for concurrent use.
//
// Invariant: a key has at most one unpaid hit, and only the leader ends it while the key has a limit. Neither time nor
// the return of the store does. So a key's admissions exceed its payments by at most one hit for each agent.
type UnpaidHits struct {
	maxKeys int
	client  *Client
	inUse   atomic.Bool // so that the sync loop takes no lock while there are none

	mu       sync.Mutex
	byKey    map[quota.Key]*unpaidHit
	waiting  retryQueue // those that are not in repaying
	repaying []*unpaidHit
}

type unpaidHit struct {
	key  quota.Key
	cost quota.Tokens
	// oldAt is when it may be waived, and retryAt when to make its next charge.
	oldAt, retryAt time.Duration
	charge         *Charge // nil unless it is in UnpaidHits.repaying
}

// NewUnpaidHits returns an empty table for up to maxKeys hits, which repays them through client.
func NewUnpaidHits(maxKeys int, client *Client) *UnpaidHits {
	return &UnpaidHits{maxKeys: maxKeys, client: client, byKey: map[quota.Key]*unpaidHit{}}
}

// Has reports whether a key has an unpaid hit.
func (u *UnpaidHits) Has(k quota.Key) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.byKey[k] != nil
}

// MayAdd reports whether a key can get an unpaid hit.
func (u *UnpaidHits) MayAdd(k quota.Key) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.byKey[k] == nil && len(u.byKey) < u.maxKeys
}

// Add records an unpaid hit for a key of which MayAdd has approved. From oldAt on, the leader may waive it.
func (u *UnpaidHits) Add(now time.Duration, k quota.Key, cost quota.Tokens, oldAt time.Duration) {
	u.mu.Lock()
	defer u.mu.Unlock()
	owed := &unpaidHit{key: k, cost: cost, oldAt: oldAt, retryAt: now}
	u.byKey[k] = owed
	heap.Push(&u.waiting, owed)
	u.inUse.Store(true)
}

// Repayer is what UnpaidHits needs to know and to tell while it repays. Its methods must not call UnpaidHits.
type Repayer interface {
	// LimitOf returns the rule and the limit of a key. ok is false if it is no strict rate limit any more, or if its
	// window is over.
	LimitOf(k quota.Key) (rule string, limit quota.Capacity, ok bool)
	// Ended is told of each unpaid hit that ends. If it was paid, id is that of the charge.
	Ended(id quota.ChargeID, isPaid bool)
}

// Repay takes the results of repayments, and opens those that are due.
func (u *UnpaidHits) Repay(now time.Duration, r Repayer) {
	if !u.inUse.Load() {
		return
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	u.repaying = slices.DeleteFunc(u.repaying, func(owed *unpaidHit) bool { return u.finish(now, owed, r) })
	for len(u.repaying) < maxRepaying && len(u.waiting) > 0 && u.waiting[0].retryAt <= now && u.client.IsUp() {
		u.begin(now, heap.Pop(&u.waiting).(*unpaidHit), r)
	}
	u.inUse.Store(len(u.byKey) > 0)
}

// begin opens the charge for an unpaid hit that has just left the queue.
func (u *UnpaidHits) begin(now time.Duration, owed *unpaidHit, r Repayer) {
	id := quota.ChargeID{Key: owed.key, Cost: owed.cost}
	rule, limit, ok := r.LimitOf(owed.key)
	if !ok || limit.Burst < owed.cost {
		delete(u.byKey, owed.key)
		r.Ended(id, false)
		return
	}
	m := quota.RemoteCharge{ID: id, Limit: limit, Within: quota.PaymentLife, Purpose: quota.ForCredit}
	if now >= owed.oldAt {
		m.Purpose = quota.ForOldCredit
	}
	charges := u.client.Open(now, Order{Rule: rule, RemoteCharge: m})
	if charges == nil {
		u.retry(owed, now+shortestRetry)
		return
	}
	owed.charge = charges[0]
	u.repaying = append(u.repaying, owed)
}

// finish reports whether the charge for an unpaid hit is over. If so, it ends the hit, or queues it again.
func (u *UnpaidHits) finish(now time.Duration, owed *unpaidHit, r Repayer) (isOver bool) {
	charge := owed.charge
	if u.client.IsOpen(charge) && now-charge.askedAt < 2*quota.PaymentLife {
		return false
	}
	u.client.Close(charge)
	owed.charge = nil
	switch charge.outcome {
	case quota.ChargePaid, quota.ChargeApproved, quota.ChargeWaived:
		delete(u.byKey, owed.key)
		r.Ended(charge.ID, charge.isPaid())
	case quota.ChargeDenied:
		refill, _ := Steady(charge.Limit).TimeTo(0, owed.cost)
		u.retry(owed, now+min(max(refill.Duration(), shortestRetry), longestRetry))
	default:
		u.retry(owed, now+quota.PaymentLife)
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

func (u *UnpaidHits) retry(owed *unpaidHit, at time.Duration) {
	owed.retryAt = at
	heap.Push(&u.waiting, owed)
}

// retryQueue is a heap of unpaid hits, by retryAt.
type retryQueue []*unpaidHit

func (q retryQueue) Len() int           { return len(q) }
func (q retryQueue) Less(i, j int) bool { return q[i].retryAt < q[j].retryAt }
func (q retryQueue) Swap(i, j int)      { q[i], q[j] = q[j], q[i] }
func (q *retryQueue) Push(x any)        { *q = append(*q, x.(*unpaidHit)) }

func (q *retryQueue) Pop() any {
	last := len(*q) - 1
	owed := (*q)[last]
	*q = slices.Delete(*q, last, last+1)
	return owed
}
