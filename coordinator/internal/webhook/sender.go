package webhook

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/budget"
)

const (
	// atOnce is how many events are on their way at a time. Repeats take at most half of these lanes, because the
	// receiver may hang on them.
	atOnce = 16
	// The pause between two tries of an event doubles from leastPause to mostPause.
	leastPause, mostPause = time.Second, 5 * time.Minute
	// repeatCost is how long all repeats wait for each one that fails. So a receiver gets ten such requests a second,
	// however many events it refuses.
	repeatCost = 100 * time.Millisecond
	// GiveUpAfter is the age from which an event that fails is dropped.
	GiveUpAfter = 72 * time.Hour
	// lookEvery is how often the queue is read, and the progress is committed.
	lookEvery = 250 * time.Millisecond
	// markSpans bounds the spans of one mark.
	markSpans = 10_000
)

// Outcome is what has become of one try.
type Outcome string

// The outcomes.
const (
	Delivered Outcome = "delivered"
	Failed    Outcome = "failed"
	Dropped   Outcome = "dropped"
)

// Status says how far a sender is.
type Status struct {
	// Waiting counts the events that are not delivered yet. OldestAge is 0 without any.
	Waiting   int
	OldestAge time.Duration
	// Problem is the last failure, and empty once no event waits.
	Problem string
	// Paused is how much longer nothing is sent.
	Paused time.Duration
}

// CheckTypes returns an error unless all names are types of events.
func CheckTypes(names []string) error {
	all := budget.EventTypes()
	for _, name := range names {
		if !slices.Contains(all, name) {
			return fmt.Errorf("webhook-events: %q is not one of %s", name, strings.Join(all, ", "))
		}
	}
	return nil
}

// Sender sends the events of one leader's term. The next leader repeats those that were delivered after the last mark.
type Sender struct {
	// Types are those of the events to send, and empty for all. The others count as done.
	Types []string
	// Queue returns the events of the books.
	Queue func() budget.Queue
	// Post sends an event. It is called concurrently.
	Post func(context.Context, budget.Event) error
	// Mark commits that all events up to an id are done with, and some later ones.
	Mark func(ctx context.Context, upTo uint64, done []budget.Span) error
	// Tried is told the outcome of each try.
	Tried func(Outcome, error)

	// queue has the events of the last look, and this sender's progress, which is never behind that of the books.
	queue    budget.Queue
	books    budget.Queue  // as of the last look
	finished []budget.Span // since the last look
	backlog  backlog
	brake    brake
	// repeatsFrom is when the failed repeats have been waited for.
	repeatsFrom time.Time
	// flying counts the tries that are on their way, and repeating those of them that are repeats.
	flying, repeating int
	results           chan result
	problem           string
	status            atomic.Pointer[Status]
}

// result is the end of a try.
type result struct {
	parcel *parcel
	event  budget.Event
	err    error
}

// Status returns the status at the last look. It is safe for concurrent use.
func (s *Sender) Status() Status {
	return *cmp.Or(s.status.Load(), &Status{})
}

// Run sends until ctx ends.
func (s *Sender) Run(ctx context.Context) {
	s.results = make(chan result, atOnce)
	s.backlog = newBacklog()
	s.queue = s.Queue()
	s.queue.Delivered = max(1, s.queue.Delivered) // a mark tells the books that somebody waits for their events
	s.admit(s.queue.Since(s.queue.Delivered))
	s.look(ctx)
	ticker := time.NewTicker(lookEvery)
	defer ticker.Stop()
	for ctx.Err() == nil {
		s.send(ctx)
		select {
		case <-ctx.Done():
		case r := <-s.results:
			s.landed(r)
		case <-ticker.C:
			s.look(ctx)
		}
	}
	for ; s.flying > 0; s.flying-- {
		<-s.results
	}
}

// look takes the new events of the books, and tells them what is done.
func (s *Sender) look(ctx context.Context) {
	books := s.Queue()
	s.books = books
	s.admit(books.Since(s.queue.Last()))
	if books.Gone > s.queue.Gone && s.awaitsUpTo(books.Gone) {
		s.backlog.forget(books.Gone)
	}
	ours := books // with what this sender is done with
	ours.Delivered = s.queue.Delivered
	ours.Done = s.queue.Done
	slices.SortFunc(s.finished, func(a, b budget.Span) int { return cmp.Compare(a.First, b.First) })
	s.queue = ours.Finish(s.finished)
	s.finished = nil
	s.report()

	done := books.Lacks(s.queue.Done, markSpans)
	isBehind := s.queue.Delivered > books.Delivered || len(done) > 0
	if isBehind && books.Last() > 0 {
		_ = s.Mark(ctx, s.queue.Delivered, done) // the next one makes up for it
	}
}

// awaitsUpTo reports whether an event that waits has an id up to this one.
func (s *Sender) awaitsUpTo(id uint64) bool {
	oldest, waits := s.queue.Next(s.queue.Delivered)
	return waits && oldest.ID <= id
}

// admit adds events to the backlog, unless they are done or of a type that is not wanted.
func (s *Sender) admit(events iter.Seq[budget.Event]) {
	for e := range events {
		switch {
		case !s.queue.Awaits(e.ID):
		case len(s.Types) == 0 || slices.Contains(s.Types, e.Type()):
			s.backlog.add(&parcel{id: e.ID})
		default:
			s.finish(e.ID)
		}
	}
}

func (s *Sender) finish(id uint64) { s.finished = append(s.finished, budget.Span{First: id, Last: id}) }

func (s *Sender) report() {
	status := Status{Waiting: s.backlog.len() + s.flying, Paused: max(0, time.Until(s.brake.until))}
	if oldest, waits := s.queue.Next(s.queue.Delivered); waits {
		status.OldestAge = max(0, age(oldest))
	} else {
		s.problem = ""
	}
	status.Problem = s.problem
	s.status.Store(&status)
}

func age(e budget.Event) time.Duration { return time.Since(time.UnixMicro(int64(e.ID))) }

// send starts as many tries as it may.
func (s *Sender) send(ctx context.Context) {
	now := time.Now()
	for s.flying < s.brake.lanes(now) {
		mayRepeat := s.repeating < atOnce/2 && !now.Before(s.repeatsFrom)
		p := s.backlog.take(now, mayRepeat)
		if p == nil {
			return
		}
		if p.id <= s.queue.Gone {
			continue // it was on its way when the books dropped it
		}
		e, _ := s.queue.Next(p.id - 1)
		if s.books.IsErased(e) {
			s.finish(e.ID)
			continue
		}
		s.flying++
		if p.failures > 0 {
			s.repeating++
		}
		go func() { s.results <- result{p, e, s.Post(ctx, e)} }()
	}
}

// landed takes the result of a try.
func (s *Sender) landed(r result) {
	now, p := time.Now(), r.parcel
	s.flying--
	if p.failures > 0 {
		s.repeating--
	}
	s.brake.heed(now, r.event.Key, r.err)
	switch {
	case r.err == nil:
		s.finish(p.id)
		s.Tried(Delivered, nil)
	case age(r.event) >= GiveUpAfter:
		s.finish(p.id)
		s.Tried(Dropped, r.err)
	default:
		s.putBack(now, p, r.err)
		s.Tried(Failed, r.err)
	}
}

// putBack lets an event that has failed wait for its next try.
func (s *Sender) putBack(now time.Time, p *parcel, err error) {
	if p.failures > 0 {
		s.repeatsFrom = now.Add(max(0, s.repeatsFrom.Sub(now)) + repeatCost)
	}
	const doublings = 16 // more than mostPause needs, and too few to overflow
	pause := min(leastPause<<min(p.failures, doublings), mostPause)
	p.failures++
	p.due = now.Add(jittered(max(pause, refusalIn(err).RetryAfter)))
	s.backlog.add(p)
	s.problem = err.Error()
}
