package accesslog

import (
	"container/heap"

	"github.com/quorate/quorate/coordinator/quota"
)

// Patience is how far a line may be behind the newest one, and still be sorted to its place.
const Patience = 30 * quota.Second

// So many requests are held to be sorted. If there are more than maxHeld, Patience is shorter. A log that turns out to
// be further out of order, like an export with the newest line first, gets all of maxHeld.
const minHeld, maxHeld = 2_000, 500_000

// order sorts requests that come nearly in the order of their times. Requests for which the log gives
// only the second or the minute are spread evenly over it, in the order of their lines.
type order struct {
	held     earliest
	spread   []Request // the next ones, with their final time
	added    int
	newest   quota.Micros
	last     quota.Micros // of what next has returned
	late     int          // how many requests came after that
	shuffled bool         // a line was more than Patience behind
}

// ready reports whether no earlier request can come, or only a late one.
func (o *order) ready() bool {
	n := len(o.held)
	return len(o.spread) > 0 || n >= maxHeld || n >= minHeld && !o.shuffled && o.newest-o.held[0].At >= Patience+o.held[0].grain
}

func (o *order) empty() bool { return len(o.held)+len(o.spread) == 0 }

func (o *order) add(r Request) {
	o.shuffled = o.shuffled || o.newest-r.At > Patience+r.grain
	o.newest = max(o.newest, r.At)
	if r.At < o.last {
		o.late++
	}
	o.added++
	o.held = append(o.held, numbered{r, o.added})
	heap.Fix(&o.held, len(o.held)-1)
}

// next removes the earliest request. A late one gets the time of the one before it.
func (o *order) next() Request {
	if len(o.spread) == 0 {
		o.spreadGrain()
	}
	r := o.spread[0]
	o.spread = o.spread[1:]
	r.At = max(r.At, o.last)
	o.last = r.At
	return r
}

// spreadGrain gives the earliest request its final time, and all others of the same whole second or minute.
func (o *order) spreadGrain() {
	first := o.held.take()
	o.spread = append(o.spread, first)
	for first.grain > 0 && len(o.held) > 0 && o.held[0].grain == first.grain && o.held[0].At == first.At {
		o.spread = append(o.spread, o.held.take())
	}
	for i := range o.spread {
		o.spread[i].At += quota.Micros(i) * first.grain / quota.Micros(len(o.spread))
	}
}

type numbered struct {
	Request
	number int
}

// earliest is a heap by time, and then by the order of the lines.
type earliest []numbered

func (h earliest) Len() int      { return len(h) }
func (h earliest) Swap(i, j int) { h[i], h[j] = h[j], h[i] }
func (h earliest) Less(i, j int) bool {
	return h[i].At < h[j].At || h[i].At == h[j].At && h[i].number < h[j].number
}
func (h *earliest) Push(r any) { *h = append(*h, r.(numbered)) }

// Pop drops the last element. It does not return it, which would allocate.
func (h *earliest) Pop() any {
	*h = (*h)[:len(*h)-1]
	return nil
}

func (h *earliest) take() Request {
	r := (*h)[0].Request
	heap.Pop(h)
	return r
}
