package budget

import "sort"

// This file tracks which events the webhook has finished, so that a new leader resumes where the last one stopped.
// Events finish out of order, so progress is kept like TCP's selective acknowledgements: a cursor (Queue.Delivered) and
// ranges beyond it (Queue.Done).
//
// Ids are not consecutive. Of the events 10, 25, 31 and 40, say only 25 is outstanding. Then Delivered is 10, and Done
// is the one span 31 to 40. Once 25 finishes, Delivered is 40 and Done is empty.

// Span is an inclusive range of event ids.
type Span struct{ First, Last uint64 }

// Awaits reports whether the webhook is not yet done with an event.
func (q Queue) Awaits(id uint64) bool {
	if id <= q.Delivered {
		return false
	}
	later := spansAfter(q.Done, id-1)
	return len(later) == 0 || later[0].First > id
}

// Undelivered returns the events that the webhook is not yet done with, for a backup. Without a webhook, that is all.
func (q Queue) Undelivered() (all []Event) {
	for e := range q.Since(q.Delivered) {
		if q.Awaits(e.ID) && !q.IsErased(e) {
			all = append(all, e)
		}
	}
	return all
}

// Finish returns the queue after the webhook is done with some more events. The spans must be sorted by First. Spans
// with no event between them become one, so Done has at most one for each event that waits.
func (q Queue) Finish(more []Span) Queue {
	q.Done = spansAfter(q.join(more), q.Delivered)
	for len(q.Done) > 0 && q.nothingBetween(q.Delivered, q.Done[0].First) {
		q.Delivered = q.Done[0].Last
		q.Done = q.Done[1:]
	}
	if len(q.Done) == 0 {
		q.Done = nil
	}
	return q
}

// Lacks returns up to limit of the sorted spans that the queue has not fully recorded as finished.
func (q Queue) Lacks(spans []Span, limit int) (missing []Span) {
	done := q.Done
	for _, s := range spansAfter(spans, q.Delivered) {
		if len(missing) == limit {
			break
		}
		for len(done) > 0 && done[0].Last < s.Last {
			done = done[1:]
		}
		if len(done) == 0 || done[0].First > s.First {
			missing = append(missing, s)
		}
	}
	return missing
}

// join merges sorted spans into a copy of Done. It checks for adjacency only around the new spans, because there can be
// a great many old ones.
func (q Queue) join(more []Span) []Span {
	if len(more) == 0 {
		return q.Done
	}
	old := q.Done
	all := make([]Span, 0, len(old)+len(more))
	add := func(s Span) {
		n := len(all)
		if n > 0 && q.nothingBetween(all[n-1].Last, s.First) {
			all[n-1].Last = max(all[n-1].Last, s.Last)
			return
		}
		all = append(all, s)
	}
	addOld := func(n int) {
		for ; n > 0 && len(all) > 0 && q.nothingBetween(all[len(all)-1].Last, old[0].First); n-- {
			add(old[0])
			old = old[1:]
		}
		all = append(all, old[:n]...)
		old = old[n:]
	}
	for _, s := range more {
		addOld(sort.Search(len(old), func(i int) bool { return old[i].First > s.First }))
		add(s)
	}
	addOld(len(old))
	return all
}

// nothingBetween reports whether no event has an id strictly between the two numbers.
func (q Queue) nothingBetween(above, below uint64) bool {
	next, ok := q.Next(above)
	return !ok || next.ID >= below
}

// spansAfter returns the spans that end after an id.
func spansAfter(spans []Span, id uint64) []Span {
	return spans[sort.Search(len(spans), func(i int) bool { return spans[i].Last > id }):]
}

// canFinish reports whether spans are sorted and disjoint, and end at or before the last event.
func (q Queue) canFinish(spans []Span) bool {
	var before uint64
	for _, s := range spans {
		if s.First <= before || s.Last < s.First {
			return false
		}
		before = s.Last
	}
	return before <= q.Last()
}

// deliver notes that the webhook is done with all events up to an id, and with some later ones.
func (l *eventLog) deliver(upTo uint64, done []Span) {
	if upTo == 0 && len(done) == 0 {
		return
	}
	l.sum -= digestSpans(l.queue.Done)
	l.queue.Delivered = max(l.queue.Delivered, upTo)
	l.queue = l.queue.Finish(done)
	l.sum += digestSpans(l.queue.Done)
}

// digestSpans hashes spans. It returns 0 for none, which leaves the state hash unchanged.
func digestSpans(spans []Span) (h uint64) {
	for _, s := range spans {
		h = mix(mix(h, int64(s.First)), int64(s.Last))
	}
	return h
}
