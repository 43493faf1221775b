package vclock

import "github.com/quorate/quorate/coordinator/quota"

// Loop is an event queue with the true time. It is not safe for concurrent use.
type Loop struct {
	now   quota.Micros
	heap  []event
	count uint64 // of all queued events: orders those at the same time
}

type event struct {
	at    quota.Micros
	order uint64
	do    func()
}

func (e event) before(f event) bool {
	return e.at < f.at || e.at == f.at && e.order < f.order
}

// Now returns the true time since the start of the run.
func (l *Loop) Now() quota.Micros { return l.now }

// Events returns how many events were ever queued.
func (l *Loop) Events() uint64 { return l.count }

// After calls do after d, or at once if d is negative.
func (l *Loop) After(d quota.Micros, do func()) { l.At(l.now+max(d, 0), do) }

// At calls do at a time, or at once if that is over.
func (l *Loop) At(at quota.Micros, do func()) {
	l.count++
	l.heap = append(l.heap, event{})
	l.place(len(l.heap)-1, event{max(at, l.now), l.count, do})
}

// place puts an event into the gap at i, which has no children, or as far above it as the order needs.
func (l *Loop) place(i int, e event) {
	heap := l.heap
	for i > 0 && e.before(heap[(i-1)/2]) {
		heap[i] = heap[(i-1)/2]
		i = (i - 1) / 2
	}
	heap[i] = e
}

// Run runs all events up to end, and sets the time to end.
func (l *Loop) Run(end quota.Micros) {
	for len(l.heap) > 0 && l.heap[0].at <= end {
		e := l.pop()
		l.now = e.at
		e.do()
	}
	l.now = max(l.now, end)
}

// pop removes the first event. The gap moves to the bottom of the heap, where the last event fills it.
func (l *Loop) pop() event {
	heap, last := l.heap, len(l.heap)-1
	first, gap := heap[0], 0
	for child := 1; child < last; child = 2*gap + 1 {
		if child+1 < last && heap[child+1].before(heap[child]) {
			child++
		}
		heap[gap] = heap[child]
		gap = child
	}
	l.place(gap, heap[last])
	heap[last] = event{} // frees the closure
	l.heap = heap[:last]
	return first
}
