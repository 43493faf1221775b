package uplink

import (
	"context"
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

const (
	// maxWaiting bounds the requests that wait at one time. Further ones do not wait. It has room for all that an
	// enforcer lets wait: 4,096 for leases, and 1,024 for remote charges.
	maxWaiting = 4096 + 1024
	// minKept is how many notifications that no request has awaited are kept at least. That is as many remote charges as
	// can be open.
	minKept = 1024
	// answerTime is how much of the caller's deadline stays free for the answer: a quarter of the
	// time that is left, and at most this. If an answer is late, a caller that fails open admits.
	answerTime = 100 * time.Millisecond
)

// Waiters lets requests wait for leases of their keys. It is safe for concurrent use.
// The zero value is ready.
type Waiters struct {
	mu      sync.Mutex
	byKey   map[quota.Key]map[*waiter]struct{}
	waiting int
	// kept and keptBefore are two generations of the keys that notifyOrKeep has found no request for.
	kept, keptBefore map[quota.Key]bool
}

// waiter is one request.
type waiter struct {
	keys    int           // how many still have no new assignment
	applied chan struct{} // closed when keys is 0
}

// Await waits until each of the keys, which must differ, has had an assignment applied since the
// call. It waits at most for limit, and leaves time for an answer before the deadline of ctx.
func (w *Waiters) Await(ctx context.Context, keys []quota.Key, limit time.Duration) (waited time.Duration, applied bool) {
	start := time.Now()
	if deadline, ok := ctx.Deadline(); ok {
		left := deadline.Sub(start)
		limit = min(limit, left-min(left/4, answerTime))
	}
	if limit <= 0 {
		return 0, false
	}
	one := w.enter(keys)
	if one == nil {
		return 0, false
	}
	defer w.leave(one, keys)
	timer := time.NewTimer(limit)
	defer timer.Stop()
	select {
	case <-one.applied:
		applied = true
	case <-timer.C:
	case <-ctx.Done():
	}
	return time.Since(start), applied
}

// enter returns nil when too many wait.
func (w *Waiters) enter(keys []quota.Key) *waiter {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.waiting >= maxWaiting {
		return nil
	}
	if w.byKey == nil {
		w.byKey = make(map[quota.Key]map[*waiter]struct{})
	}
	one := &waiter{applied: make(chan struct{})}
	for _, k := range keys {
		if w.byKey[k] == nil {
			w.byKey[k] = make(map[*waiter]struct{})
		}
		w.byKey[k][one] = struct{}{}
	}
	one.keys = len(keys)
	w.waiting++
	for _, k := range keys {
		if w.kept[k] || w.keptBefore[k] {
			w.wake(k)
		}
	}
	return one
}

func (w *Waiters) leave(one *waiter, keys []quota.Key) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.waiting--
	for _, k := range keys {
		if delete(w.byKey[k], one); len(w.byKey[k]) == 0 {
			delete(w.byKey, k)
		}
	}
}

// Notify says that an assignment for k was applied.
func (w *Waiters) Notify(k quota.Key) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.wake(k)
}

// notifyOrKeep is Notify for a key that only one request ever waits for, such as that of a remote charge. If its wait
// has not begun yet, it will end at once. Otherwise a result that arrives just before it would wake nobody.
func (w *Waiters) notifyOrKeep(k quota.Key) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.byKey[k]) > 0 {
		w.wake(k)
		return
	}
	if w.kept == nil || len(w.kept) >= minKept {
		w.keptBefore = w.kept
		w.kept = map[quota.Key]bool{}
	}
	w.kept[k] = true
}

// wake needs the lock.
func (w *Waiters) wake(k quota.Key) {
	for one := range w.byKey[k] {
		if one.keys--; one.keys == 0 {
			close(one.applied)
		}
	}
	delete(w.byKey, k)
}
