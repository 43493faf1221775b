package budget

import (
	"cmp"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
)

const (
	// MaxEvents bounds the events that the books keep: the ends of all records' periods fit.
	MaxEvents = MaxRecords
	// KeepEvents is how long they are kept.
	KeepEvents = 7 * 24 * 3600 * quota.Second
)

// Event says that a customer's use has reached a threshold, that they are refused, or that a period has ended.
type Event struct {
	// ID is the event's place in the queue: the time of the books, or the next number that is free.
	ID  uint64
	Key quota.Key
	// Percent is the threshold, and 0 for the other types.
	Percent uint32
	// Period has a window only if the limit has fixed ones. For a prepaid budget, its Limit is the balance after the last top-up, and
	// Charged what is gone of that.
	Period  Period
	Balance quota.Tokens

	// The rest is zero before quota.InvoiceVersion.

	// Occasion tells the event from all others of its key. It follows from the period and the type, so it is the same if
	// the event happens again after a restore.
	Occasion uint64
	// Needed is what a refused request needed, and 0 for the other types.
	Needed quota.Tokens
	// Corrected and CorrectedToBalance are the sums of the corrections that came in a period that has ended.
	Corrected, CorrectedToBalance quota.Tokens
}

// Queue is the events that the books keep. It shares nothing that changes with them.
type Queue struct {
	// Events are in the order of their ids.
	Events []Event
	// Gone is the id of the last event that is not kept any more.
	Gone uint64
	// Delivered is the id up to which the webhook is done with all events, and 0 if there never was a webhook.
	Delivered uint64
	// Done has the later events that it is done with. The spans are sorted and apart, and the list never changes.
	Done []Span
	// Dropped counts the events that were gone before that.
	Dropped uint64
	// erased has the ids of erased events that Events still has whole. It is sorted, and never changes.
	erased []uint64
}

// After returns the events after an id.
func (q Queue) After(id uint64) []Event {
	i, has := slices.BinarySearchFunc(q.Events, id, func(e Event, id uint64) int { return cmp.Compare(e.ID, id) })
	if has {
		i++
	}
	return q.Events[i:]
}

// Last returns the id of the last event.
func (q Queue) Last() uint64 {
	if n := len(q.Events); n > 0 {
		return q.Events[n-1].ID
	}
	return q.Gone
}

// Queue returns the events.
func (b *Books) Queue() Queue {
	q := b.events.queue
	q.Events = slices.Clip(q.Events)
	return q
}

// publish ends a step of an operation: its events get their ids, and old ones go.
func (b *Books) publish() {
	b.events.appendNoted(b.now, b.Records())
	b.events.dropOld(b.now)
}

// eventLog is the events of the books: those that readers see, and those of the present operation.
type eventLog struct {
	queue Queue
	noted []Event // empty between two operations
	sum   uint64  // of the digests of the queue's events, and of its Done
}

func restoreEvents(q Queue) eventLog {
	q.Events = slices.Clip(q.Events)
	l := eventLog{queue: q, sum: digestSpans(q.Done)}
	for _, e := range q.Events {
		l.sum += e.digest()
	}
	return l
}

// note adds an event, at the latest when the operation ends.
func (l *eventLog) note(e Event) { l.noted = append(l.noted, e) }

// appendNoted moves the noted events to the queue. They were found in the order of maps, so it sorts them. If the queue
// must grow, it gets room for so many spare events, so that it is copied once while all periods end.
func (l *eventLog) appendNoted(now quota.Micros, spare int) {
	// The ids keep the order of a key's events: a stable sort is too slow for the end of all periods.
	for i := range l.noted {
		l.noted[i].ID = uint64(i)
	}
	slices.SortFunc(l.noted, func(x, y Event) int {
		return cmp.Or(strings.Compare(string(x.Key), string(y.Key)), cmp.Compare(x.ID, y.ID))
	})
	q := &l.queue
	if cap(q.Events)-len(q.Events) < len(l.noted) {
		q.Events = slices.Grow(q.Events, len(l.noted)+spare)
	}
	for _, e := range l.noted {
		e.ID = max(q.Last()+1, uint64(now))
		q.Events = append(q.Events, e)
		l.sum += e.digest()
	}
	l.noted = nil
}

// dropOld drops the events that are not kept any more, and counts those that the webhook has missed.
func (l *eventLog) dropOld(now quota.Micros) {
	q := &l.queue
	for q.mustDropOldest(now) {
		e := q.stored(q.Events[0])
		q.Events = q.Events[1:]
		q.Gone = e.ID
		l.sum -= e.digest()
		if q.Delivered > 0 && q.Awaits(e.ID) {
			q.Dropped++
		}
	}
	if len(q.Events) == 0 {
		q.Events = nil
	}
}

// mustDropOldest reports whether the queue has too many events, or one that is too old.
func (q Queue) mustDropOldest(now quota.Micros) bool {
	if len(q.Events) == 0 {
		return false
	}
	return len(q.Events) > MaxEvents || quota.Micros(q.Events[0].ID) < now-KeepEvents
}

func (e Event) digest() uint64 {
	p := e.Period
	h := digest(e.Key, int64(e.ID), int64(e.Percent), int64(p.Start), int64(p.End), int64(p.Limit), int64(p.Charged),
		int64(p.Paid), int64(e.Balance))
	return later(h, int64(e.Occasion), int64(e.Needed), int64(e.Corrected), int64(e.CorrectedToBalance))
}
