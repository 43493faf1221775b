package webhook

import (
	"cmp"
	"container/heap"
	"slices"
	"time"
)

// parcel is an event that is not delivered yet.
type parcel struct {
	id uint64
	// failures counts the tries in this term. If there were some, due is the earliest time of the next one.
	failures int
	due      time.Time
}

// backlog has the parcels that are not on their way.
type backlog struct {
	resting pile // until they are due
	ready   pile
}

func newBacklog() backlog {
	return backlog{
		resting: pile{compare: func(a, b *parcel) int { return a.due.Compare(b.due) }},
		ready:   pile{compare: byTurn},
	}
}

// byTurn puts the parcels first that have failed least, and of these the newest. So what happens now passes both the
// refused events and the ends of a million periods. The events of one second keep their order.
func byTurn(a, b *parcel) int {
	const second = uint64(time.Second / time.Microsecond)
	return cmp.Or(cmp.Compare(a.failures, b.failures), cmp.Compare(b.id/second, a.id/second), cmp.Compare(a.id, b.id))
}

func (b *backlog) len() int { return b.resting.Len() + b.ready.Len() }

func (b *backlog) add(p *parcel) {
	if p.failures == 0 {
		heap.Push(&b.ready, p)
		return
	}
	heap.Push(&b.resting, p)
}

// take removes the parcel whose turn it is, and returns nil if there is none. Without repeats, it takes none that has
// failed before.
func (b *backlog) take(now time.Time, repeats bool) *parcel {
	for b.resting.Len() > 0 && !b.resting.parcels[0].due.After(now) {
		heap.Push(&b.ready, heap.Pop(&b.resting))
	}
	if b.ready.Len() == 0 || b.ready.parcels[0].failures > 0 && !repeats {
		return nil
	}
	return heap.Pop(&b.ready).(*parcel)
}

// forget removes the parcels up to an id.
func (b *backlog) forget(id uint64) {
	for _, p := range []*pile{&b.resting, &b.ready} {
		p.parcels = slices.DeleteFunc(p.parcels, func(x *parcel) bool { return x.id <= id })
		heap.Init(p)
	}
}

// pile implements heap.Interface.
type pile struct {
	parcels []*parcel
	compare func(a, b *parcel) int
}

func (p *pile) Len() int           { return len(p.parcels) }
func (p *pile) Less(i, j int) bool { return p.compare(p.parcels[i], p.parcels[j]) < 0 }
func (p *pile) Swap(i, j int)      { p.parcels[i], p.parcels[j] = p.parcels[j], p.parcels[i] }
func (p *pile) Push(x any)         { p.parcels = append(p.parcels, x.(*parcel)) }

func (p *pile) Pop() any {
	n := len(p.parcels) - 1
	last := p.parcels[n]
	p.parcels[n] = nil
	p.parcels = p.parcels[:n]
	return last
}
