package webhook

import (
	"context"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/budget"
)

const (
	// atOnce is how many events are on their way at a time.
	atOnce = 16
	// maxOpen bounds the events that are being tried. So a receiver that is down gets few requests, and some events that it refuses
	// hold up no others.
	maxOpen = 1024
	// The pause between two tries of an event doubles from leastPause to mostPause.
	leastPause, mostPause = time.Second, time.Minute
	// GiveUpAfter is the age from which an event that fails is dropped.
	GiveUpAfter = 72 * time.Hour
	// lookEvery is how often the queue is read while nothing else happens, and markEvery how often the progress is committed.
	lookEvery, markEvery = 250 * time.Millisecond, time.Second
)

// Outcome is what has become of one try.
type Outcome string

// The outcomes.
const (
	Delivered Outcome = "delivered"
	Failed    Outcome = "failed"
	Dropped   Outcome = "dropped"
)

// Sender sends the events of one leader's term. The next leader begins after the last mark, so it may repeat some.
type Sender struct {
	// Queue returns the events of the books.
	Queue func() budget.Queue
	// Post sends an event. It is called concurrently.
	Post func(context.Context, budget.Event) error
	// Mark commits that all events up to an id are done with.
	Mark func(ctx context.Context, id uint64) error
	// Tried is told the outcome of each try.
	Tried func(Outcome, error)

	open    []*parcel // in the order of their ids
	taken   uint64    // the last event that has been in open
	flying  int
	results chan *parcel
}

// parcel is an event that is being tried.
type parcel struct {
	budget.Event
	due   time.Time // zero while it is on its way
	pause time.Duration
	err   error
}

// Run sends until ctx ends.
func (s *Sender) Run(ctx context.Context) {
	s.results = make(chan *parcel, atOnce)
	q := s.Queue()
	s.taken = max(1, q.Delivered) // a mark tells the books that somebody waits for their events
	look, mark := time.NewTicker(lookEvery), time.NewTicker(markEvery)
	defer look.Stop()
	defer mark.Stop()
	for ctx.Err() == nil {
		s.send(ctx, q)
		select {
		case <-ctx.Done():
		case p := <-s.results:
			s.landed(p)
		case <-look.C:
			q = s.Queue()
		case <-mark.C:
			if done := s.done(); done > q.Delivered && q.Last() > 0 {
				_ = s.Mark(ctx, done) // the next one makes up for it
			}
		}
	}
	for ; s.flying > 0; s.flying-- {
		<-s.results
	}
}

// send takes new events, and sends those that are due.
func (s *Sender) send(ctx context.Context, q budget.Queue) {
	now, news := time.Now(), q.After(s.taken)
	for _, e := range news[:min(len(news), maxOpen-len(s.open))] {
		s.open, s.taken = append(s.open, &parcel{Event: e, due: now}), e.ID
	}
	for _, p := range s.open {
		if s.flying == atOnce {
			return
		}
		if p.due.IsZero() || p.due.After(now) {
			continue
		}
		p.due, s.flying = time.Time{}, s.flying+1
		go func() {
			p.err = s.Post(ctx, p.Event)
			s.results <- p
		}()
	}
}

// landed takes the result of a try.
func (s *Sender) landed(p *parcel) {
	outcome := Delivered
	switch s.flying--; {
	case p.err == nil:
	case time.Since(time.UnixMicro(int64(p.ID))) < GiveUpAfter:
		p.pause = min(max(2*p.pause, leastPause), mostPause)
		p.due = time.Now().Add(p.pause)
		s.Tried(Failed, p.err)
		return
	default:
		outcome = Dropped
	}
	s.Tried(outcome, p.err)
	s.open = slices.DeleteFunc(s.open, func(o *parcel) bool { return o == p })
}

// done returns the id up to which all events are done with.
func (s *Sender) done() uint64 {
	if len(s.open) > 0 {
		return s.open[0].ID - 1
	}
	return s.taken
}
