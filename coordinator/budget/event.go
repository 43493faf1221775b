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

// Event says that a customer's use has reached a threshold, or that a period has ended.
type Event struct {
	// ID is the time of the books, or the next number that is free. So a restored cluster repeats none.
	ID  uint64
	Key quota.Key
	// Percent is the threshold, and 0 for the end of a period.
	Percent uint32
	// Period has a window only if the limit has fixed ones. For a prepaid budget, its Limit is the balance after the last top-up, and
	// Charged what is gone of that.
	Period  Period
	Balance quota.Tokens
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
	q := b.queue
	q.Events = slices.Clip(q.Events)
	return q
}

// note adds an event when the operation ends.
func (b *Books) note(e Event) { b.noted = append(b.noted, e) }

// publish adds the events that are noted, at the latest when the operation ends. They were found in the order of maps, so it sorts them.
func (b *Books) publish() {
	q := &b.queue
	for i := range b.noted { // the ids keep the order of a key's events: a stable sort is too slow for the end of all periods
		b.noted[i].ID = uint64(i)
	}
	slices.SortFunc(b.noted, func(x, y Event) int {
		return cmp.Or(strings.Compare(string(x.Key), string(y.Key)), cmp.Compare(x.ID, y.ID))
	})
	q.Events = slices.Grow(q.Events, len(b.noted))
	for _, e := range b.noted {
		e.ID = max(q.Last()+1, uint64(b.now))
		q.Events, b.sum = append(q.Events, e), b.sum+e.digest()
	}
	b.noted = nil
	for len(q.Events) > MaxEvents || len(q.Events) > 0 && quota.Micros(q.Events[0].ID) < b.now-KeepEvents {
		e := q.Events[0]
		if q.Events, q.Gone, b.sum = q.Events[1:], e.ID, b.sum-e.digest(); q.Delivered > 0 && q.Awaits(e.ID) {
			q.Dropped++
		}
	}
	if len(q.Events) == 0 {
		q.Events = nil
	}
}

func (e Event) digest() uint64 {
	p := e.Period
	return digest(e.Key, int64(e.ID), int64(e.Percent), int64(p.Start), int64(p.End), int64(p.Limit), int64(p.Charged), int64(p.Paid), int64(e.Balance))
}

// gauge returns the account's period as thresholds see it, and how much of its Limit counts.
func (b *Books) gauge(a *account) (p Period, used quota.Tokens) {
	switch c := a.of(); {
	case a.limit.InFixedWindows():
		return a.period(b.windows[a.limit.Calendar()], a.used), add(a.used, c.Paid)
	case a.limit.Prepaid() && c.Record != nil:
		used = add(c.Record.Funded, -c.Balance)
		return Period{Limit: max(0, c.Record.Funded), Charged: used}, used
	}
	return Period{Limit: a.capacity().Burst, Charged: a.used}, a.used
}

// notify notes the thresholds that a settled account has reached. Each has one event in a fixed window, however refunds move the use
// around it. It can have another one after a change of the limit or a reset, and without such windows when the use has halved.
func (b *Books) notify(k quota.Key, a *account) {
	if a.limit == nil || len(a.limit.NotifyAt()) == 0 {
		return
	}
	p, used := b.gauge(a)
	c := a.of()
	anew := p.Limit != c.ToldOf || !a.limit.InFixedWindows() && used < p.Limit/200*quota.Tokens(c.Told)
	var reached uint32
	for _, percent := range a.limit.NotifyAt() {
		if p.Limit == 0 || used < p.Limit/100*quota.Tokens(percent) {
			break
		}
		if reached = percent; percent > c.Told {
			b.note(Event{Key: k, Percent: percent, Period: p, Balance: c.Balance})
		}
	}
	if reached > c.Told || anew && c.Told > 0 {
		a.own().Told, a.own().ToldOf = reached, p.Limit
	}
}
