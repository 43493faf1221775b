package budget

import (
	"cmp"
	"slices"
	"sort"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
)

const (
	// MaxEvents bounds the events that the books keep: the ends of all records' periods fit.
	MaxEvents = MaxRecords
	// KeepEvents is how long they are kept.
	KeepEvents = 7 * 24 * 3600 * quota.Second
)

// publish ends a step of an operation: its events get their ids, and old ones go.
func (b *Books) publish() {
	b.events.appendNoted(b.now)
	b.events.dropOld(b.now)
}

// eventLog is the events of the books: those that readers see, and those of the present operation.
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

// note adds an event, at the latest when the operation ends.
func (l *eventLog) note(e Event) { l.noted = append(l.noted, e) }

// appendNoted moves the noted events to the queue. They were found in the order of maps, so it sorts them by key.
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
	return later(h, int64(e.Occasion), int64(e.Needed), int64(e.Corrected), int64(e.CorrectedToBalance))
}
