package webhook

import (
	"cmp"
	"container/heap"
	"slices"
	"time"
)

// delivery is the retry state of an undelivered event.
type delivery struct {
	id uint64
	// failures counts the failed attempts in this term. If it is not 0, due is the earliest time for the next attempt.
	failures int
	due      time.Time
}

// backlog holds the deliveries that are not in flight.
type backlog struct {
	delayed deliveryHeap // backing off, ordered by due time
	ready   deliveryHeap
}

func newBacklog() backlog {
	return backlog{
		delayed: deliveryHeap{compare: func(a, b *delivery) int { return a.due.Compare(b.due) }},
		ready:   deliveryHeap{compare: byPriority},
	}
}

// byPriority orders deliveries by fewest failures, then newest first. A fresh event thus overtakes both failing events
// and a backlog of a million period ends. Events within the same second keep their order.
func byPriority(a, b *delivery) int {
	const second = uint64(time.Second / time.Microsecond)
	return cmp.Or(cmp.Compare(a.failures, b.failures), cmp.Compare(b.id/second, a.id/second), cmp.Compare(a.id, b.id))
}

func (b *backlog) len() int { return b.delayed.Len() + b.ready.Len() }

func (b *backlog) add(d *delivery) {
	if d.failures == 0 {
		heap.Push(&b.ready, d)
		return
	}
	heap.Push(&b.delayed, d)
}

// take removes and returns the next delivery, or nil if none is ready. Unless allowRetry is set, it returns only first
// attempts.
func (b *backlog) take(now time.Time, allowRetry bool) *delivery {
	for b.delayed.Len() > 0 && !b.delayed.items[0].due.After(now) {
		heap.Push(&b.ready, heap.Pop(&b.delayed))
	}
	if b.ready.Len() == 0 || b.ready.items[0].failures > 0 && !allowRetry {
		return nil
	}
	return heap.Pop(&b.ready).(*delivery)
}

// dropThrough removes all deliveries up to and including id.
func (b *backlog) dropThrough(id uint64) {
	for _, h := range []*deliveryHeap{&b.delayed, &b.ready} {
		h.items = slices.DeleteFunc(h.items, func(x *delivery) bool { return x.id <= id })
		heap.Init(h)
	}
}

// deliveryHeap implements heap.Interface.
type deliveryHeap struct {
	items   []*delivery
	compare func(a, b *delivery) int
}

func (h *deliveryHeap) Len() int           { return len(h.items) }
func (h *deliveryHeap) Less(i, j int) bool { return h.compare(h.items[i], h.items[j]) < 0 }
func (h *deliveryHeap) Swap(i, j int)      { h.items[i], h.items[j] = h.items[j], h.items[i] }
func (h *deliveryHeap) Push(x any)         { h.items = append(h.items, x.(*delivery)) }

func (h *deliveryHeap) Pop() any {
	n := len(h.items) - 1
	last := h.items[n]
	h.items[n] = nil
	h.items = h.items[:n]
	return last
}
