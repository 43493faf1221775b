package budget

import (
	"cmp"
	"iter"
	"slices"
	"sort"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
)

// This file collects the webhook events that accounts emit, gives them ids in an order that is the same on every
// replica, and expires old ones. Event itself is in account_event.go.

const (
	// MaxEvents bounds the events that the books keep. It suffices for all customers' periods to end at once.
	MaxEvents = MaxRecords
	// KeepEvents is how long they are kept.
	KeepEvents = 7 * 24 * 3600 * quota.Second
)

// publish makes the staged events visible to readers, and expires old ones.
func (b *Books) publish() {
	b.events.appendNoted(b.now)
	b.events.dropOld(b.now)
}

// eventLog holds the published events, and those that the current operation has staged (noted).
type eventLog struct {
	queue Queue
	noted []Event // empty between two operations
	sum   uint64  // of the digests of the queue's events, and of its Done
}

func restoreEvents(q Queue) eventLog {
	l := eventLog{queue: q, sum: digestSpans(q.Done)}
	l.queue.Events = nil
	for _, e := range q.Events {
		l.queue.push(e)
		l.sum += e.digest()
	}
	return l
}

// restoreBackup appends the events of a backup, once: a restore may repeat its commands.
func (l *eventLog) restoreBackup(events []Event) {
	for _, e := range events {
		if e.ID > l.queue.Last() {
			l.queue.push(e)
			l.sum += e.digest()
		}
	}
}

// Invalid reports whether an event from a backup is malformed.
func (e Event) Invalid() bool { return e.ID == 0 || e.Key == "" || e.Period.hasInvalidCarry() }

// note stages an event for the next publish.
func (l *eventLog) note(e Event) { l.noted = append(l.noted, e) }

// appendNoted moves the staged events to the queue. They arose in map iteration order, which differs between nodes, so
// it sorts them by key. An id is the current time, raised if necessary to be unique.
func (l *eventLog) appendNoted(now quota.Micros) {
	order := make([]int, len(l.noted)) // which is quicker to sort than the events
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(i, j int) int {
		return cmp.Or(strings.Compare(string(l.noted[i].Key), string(l.noted[j].Key)), cmp.Compare(i, j))
	})
	for _, i := range order {
		e := l.noted[i]
		e.ID = max(l.queue.Last()+1, uint64(now))
		l.queue.push(e)
		l.sum += e.digest()
	}
	l.noted = nil
}

// dropOld drops the events that are too old, and the oldest ones if there are too many.
func (l *eventLog) dropOld(now quota.Micros) {
	for {
		oldest := l.queue.oldest()
		tooMany := l.queue.len() - MaxEvents
		tooOld := sort.Search(len(oldest), func(i int) bool { return quota.Micros(oldest[i].ID) >= now-KeepEvents })
		n := min(max(tooMany, tooOld), len(oldest))
		if n == 0 {
			return
		}
		for _, e := range oldest[:n] {
			l.forget(e)
		}
		l.queue.cut(n)
	}
}

// forget notes that the oldest event is gone, and counts it if the webhook has missed it.
func (l *eventLog) forget(e Event) {
	q := &l.queue
	q.Gone = e.ID
	l.sum -= q.stored(e).digest()
	if q.Delivered > 0 && q.Awaits(e.ID) {
		q.Dropped++
	}
}

func (e Event) digest() uint64 {
	p := e.Period
	h := digest(e.Key, int64(e.ID), int64(e.Percent), int64(p.Start), int64(p.End), int64(p.Limit), int64(p.Charged),
		int64(p.Paid), int64(e.Balance))
	h = mixUnlessZero(h, int64(p.Imported))
	h = mixUnlessZero(h, p.ChargedCarry, p.PaidCarry)
	if e.IsMeter {
		h = digest("meter", int64(h))
	}
	return mixUnlessZero(h, int64(e.Occasion), int64(e.Needed), int64(e.Corrected), int64(e.CorrectedToBalance))
}

// The types of webhook events. Receivers match on these strings, so they never change.
const (
	ThresholdReached = "threshold.reached"
	CustomerRefused  = "customer.refused"
	PeriodEnded      = "period.ended"
)

// EventTypes returns all types of events.
func EventTypes() []string { return []string{ThresholdReached, CustomerRefused, PeriodEnded} }

// Type returns one of EventTypes. The type is not stored, but follows from which fields are set.
func (e Event) Type() string {
	switch {
	case e.Percent > 0:
		return ThresholdReached
	case e.Needed > 0:
		return CustomerRefused
	}
	return PeriodEnded
}

// blockEvents is the number of events in one block. Growing a single slice of a million events would stall the Raft
// log.
const blockEvents = 1 << 13

// Queue is the log of webhook events, with the progress of their delivery. Stored events are never overwritten, so a
// copy of a Queue is a cheap, consistent view that can be read without a lock while the books go on.
type Queue struct {
	// Events is sorted by id. In the result of Books.Events it is only the newest block; use Since to read all events.
	Events []Event
	// Gone is the id of the last event that is not kept any more.
	Gone uint64
	// Delivered is the id up to which the webhook is done with all events, and 0 if there never was a webhook.
	Delivered uint64
	// Done has the finished events beyond Delivered. The spans are sorted and disjoint, and the slice is immutable.
	Done []Span
	// Dropped counts the events that expired before the webhook had finished them.
	Dropped uint64

	// blocks have the events before Events, the oldest first. None is empty, and the list never changes.
	blocks [][]Event
	// erased has the ids of erased events whose content is still in memory. It is sorted and immutable.
	erased []uint64
}

// Events returns a view of the queue, without copying events.
func (b *Books) Events() Queue {
	q := b.events.queue
	q.Events = slices.Clip(q.Events)
	return q
}

// Queue is Events with a copy of all events in Queue.Events.
func (b *Books) Queue() Queue { return b.Events().joined() }

// joined returns the queue without blocks.
func (q Queue) joined() Queue {
	if len(q.blocks) > 0 {
		q.Events = slices.Concat(slices.Collect(q.piecesSince(0))...)
		q.blocks = nil
	}
	return q
}

// piecesSince yields the events after an id, in one list or several.
func (q Queue) piecesSince(id uint64) iter.Seq[[]Event] {
	since := func(events []Event) []Event {
		return events[sort.Search(len(events), func(i int) bool { return events[i].ID > id }):]
	}
	return func(yield func([]Event) bool) {
		first := sort.Search(len(q.blocks), func(i int) bool { return lastID(q.blocks[i]) > id })
		for _, block := range q.blocks[first:] {
			if !yield(since(block)) {
				return
			}
		}
		yield(since(q.Events))
	}
}

func lastID(events []Event) uint64 { return events[len(events)-1].ID }

// Since yields the events after an id.
func (q Queue) Since(id uint64) iter.Seq[Event] {
	return func(yield func(Event) bool) {
		for piece := range q.piecesSince(id) {
			for _, e := range piece {
				if !yield(e) {
					return
				}
			}
		}
	}
}

// Backward yields all events, the newest first.
func (q Queue) Backward() iter.Seq[Event] {
	return func(yield func(Event) bool) {
		for _, piece := range slices.Backward(slices.Collect(q.piecesSince(0))) {
			for _, e := range slices.Backward(piece) {
				if !yield(e) {
					return
				}
			}
		}
	}
}

// After is Since as a list, which may be a copy.
func (q Queue) After(id uint64) []Event {
	pieces := slices.Collect(q.piecesSince(id))
	if len(pieces) == 1 {
		return pieces[0]
	}
	return slices.Concat(pieces...)
}

// Next returns the first event after an id. ok is false if there is none.
func (q Queue) Next(id uint64) (e Event, ok bool) {
	for e := range q.Since(id) {
		return e, true
	}
	return e, false
}

// Last returns the id of the last event.
func (q Queue) Last() uint64 {
	switch {
	case len(q.Events) > 0:
		return lastID(q.Events)
	case len(q.blocks) > 0:
		return lastID(q.blocks[len(q.blocks)-1])
	}
	return q.Gone
}

func (q Queue) len() int {
	n := len(q.Events)
	for _, block := range q.blocks {
		n += len(block)
	}
	return n
}

// push adds an event. Copies of the queue do not change.
func (q *Queue) push(e Event) {
	if len(q.Events) >= blockEvents {
		q.blocks = append(slices.Clip(q.blocks), q.Events)
		q.Events = make([]Event, 0, blockEvents)
	}
	q.Events = append(q.Events, e)
}

// oldest returns the first block, or Events if there is none.
func (q Queue) oldest() []Event {
	if len(q.blocks) > 0 {
		return q.blocks[0]
	}
	return q.Events
}

// cut drops the first n events of oldest. Copies of the queue do not change.
func (q *Queue) cut(n int) {
	rest := q.oldest()[n:]
	switch {
	case len(q.blocks) == 0 && len(rest) == 0:
		q.Events = nil
	case len(q.blocks) == 0:
		q.Events = rest
	case len(rest) == 0:
		q.blocks = slices.Clone(q.blocks[1:])
	default:
		q.blocks = slices.Concat([][]Event{rest}, q.blocks[1:])
	}
}
