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

	"github.com/quorate/quorate/coordinator/core/budget"
)

const (
	// maxInFlight limits concurrent attempts. Retries may use only half of it, because the receiver may hang on them.
	maxInFlight = 16
	// An event's retry delay doubles from minBackoff to maxBackoff.
	minBackoff = time.Second
	maxBackoff = 5 * time.Minute
	// retryPenalty is how long each failed retry delays all other retries. It limits failing retries to ten per second,
	// however many events the receiver rejects.
	retryPenalty = 100 * time.Millisecond
	// pollInterval is how often the sender reads the queue and commits its progress.
	pollInterval = 250 * time.Millisecond
	// maxMarkSpans limits the number of spans per call to Mark.
	maxMarkSpans = 10_000
)

// Outcome is the result of one delivery attempt.
type Outcome string

// The outcomes.
const (
	Delivered Outcome = "delivered"
	Failed    Outcome = "failed"
	Dropped   Outcome = "dropped"
)

// Status describes a sender's progress.
type Status struct {
	// Waiting is the number of undelivered events. OldestAge is 0 if there are none.
	Waiting   int
	OldestAge time.Duration
	// Problem is the last error. It is cleared once no events are waiting.
	Problem string
	// Paused is the time until delivery resumes.
	Paused time.Duration
}

// CheckTypes returns an error if any name is not an event type.
func CheckTypes(names []string) error {
	all := budget.EventTypes()
	for _, name := range names {
		if !slices.Contains(all, name) {
			return fmt.Errorf("webhook-events: %q is not one of %s", name, strings.Join(all, ", "))
		}
	}
	return nil
}

// Sender delivers events during one leader's term. The next leader resends any delivered after the last Mark.
type Sender struct {
	// Types lists the event types to send; empty means all. Other events are marked done without being sent.
	Types []string
	// Queue returns the replicated event queue.
	Queue func() budget.Queue
	// Post sends an event. It is called concurrently.
	Post func(context.Context, budget.Event) error
	// Mark commits progress: all events through upTo, and those in done, need no further attempts.
	Mark func(ctx context.Context, upTo uint64, done []budget.Span) error
	// Tried is called with the outcome of each attempt.
	Tried func(Outcome, error)
	// Now returns the time by which events age.
	Now func() time.Time

	// queue holds the events from the last poll with this sender's progress, which never lags the committed progress.
	queue     budget.Queue
	committed budget.Queue  // as of the last poll
	finished  []budget.Span // since the last poll
	backlog   backlog
	breaker   breaker
	// nextRetryAt is the earliest time for any retry; see retryPenalty.
	nextRetryAt time.Time
	// inFlight counts the running attempts, and retriesInFlight the retries among them.
	inFlight, retriesInFlight int
	results                   chan result
	lastError                 string
	status                    atomic.Pointer[Status]
}

// result is a completed attempt.
type result struct {
	delivery *delivery
	event    budget.Event
	err      error
}

// Status returns the status as of the last poll. It is safe for concurrent use.
func (s *Sender) Status() Status {
	return *cmp.Or(s.status.Load(), &Status{})
}

// Run delivers events until ctx is done.
func (s *Sender) Run(ctx context.Context) {
	s.results = make(chan result, maxInFlight)
	s.backlog = newBacklog()
	s.queue = s.Queue()
	s.queue.Delivered = max(1, s.queue.Delivered) // a nonzero mark tells the books that the queue has a consumer
	s.enqueue(s.queue.Since(s.queue.Delivered))
	s.poll(ctx)
	ticker := time.NewTicker(pollInterval)
	defer ticker.Stop()
	for ctx.Err() == nil {
		s.send(ctx)
		select {
		case <-ctx.Done():
		case r := <-s.results:
			s.handleResult(r)
		case <-ticker.C:
			s.poll(ctx)
		}
	}
	for ; s.inFlight > 0; s.inFlight-- {
		<-s.results
	}
}

// poll enqueues new events and commits the sender's progress.
func (s *Sender) poll(ctx context.Context) {
	committed := s.Queue()
	s.committed = committed
	s.enqueue(committed.Since(s.queue.Last()))
	if committed.Gone > s.queue.Gone && s.hasPendingThrough(committed.Gone) {
		s.backlog.dropThrough(committed.Gone)
	}
	local := committed // overlaid with this sender's progress
	local.Delivered = s.queue.Delivered
	local.Done = s.queue.Done
	slices.SortFunc(s.finished, func(a, b budget.Span) int { return cmp.Compare(a.First, b.First) })
	s.queue = local.Finish(s.finished)
	s.finished = nil
	s.publishStatus()

	done := committed.Lacks(s.queue.Done, maxMarkSpans)
	isBehind := s.queue.Delivered > committed.Delivered || len(done) > 0
	if isBehind && committed.Last() > 0 {
		_ = s.Mark(ctx, s.queue.Delivered, done) // the next poll retries
	}
}

// hasPendingThrough reports whether any event up to and including id is undelivered.
func (s *Sender) hasPendingThrough(id uint64) bool {
	oldest, ok := s.queue.Next(s.queue.Delivered)
	return ok && oldest.ID <= id
}

// enqueue adds events to the backlog, skipping those that are done or filtered out by Types.
func (s *Sender) enqueue(events iter.Seq[budget.Event]) {
	for e := range events {
		switch {
		case !s.queue.Awaits(e.ID):
		case len(s.Types) == 0 || slices.Contains(s.Types, e.Type()):
			s.backlog.add(&delivery{id: e.ID})
		default:
			s.finish(e.ID)
		}
	}
}

func (s *Sender) finish(id uint64) { s.finished = append(s.finished, budget.Span{First: id, Last: id}) }

func (s *Sender) publishStatus() {
	status := Status{Waiting: s.backlog.len() + s.inFlight, Paused: max(0, time.Until(s.breaker.until))}
	if oldest, ok := s.queue.Next(s.queue.Delivered); ok {
		status.OldestAge = max(0, s.age(oldest))
	} else {
		s.lastError = ""
	}
	status.Problem = s.lastError
	s.status.Store(&status)
}

func (s *Sender) age(e budget.Event) time.Duration { return s.Now().Sub(time.UnixMicro(int64(e.ID))) }

// send starts as many attempts as the concurrency limits allow.
func (s *Sender) send(ctx context.Context) {
	now := time.Now()
	for s.inFlight < s.breaker.concurrency(now) {
		allowRetry := s.retriesInFlight < maxInFlight/2 && !now.Before(s.nextRetryAt)
		d := s.backlog.take(now, allowRetry)
		if d == nil {
			return
		}
		if d.id <= s.queue.Gone {
			continue // evicted from the queue while it was in flight
		}
		e, _ := s.queue.Next(d.id - 1)
		if s.committed.IsErased(e) {
			s.finish(e.ID)
			continue
		}
		s.inFlight++
		if d.failures > 0 {
			s.retriesInFlight++
		}
		go func() { s.results <- result{d, e, s.Post(ctx, e)} }()
	}
}

// handleResult processes a completed attempt.
func (s *Sender) handleResult(r result) {
	now := time.Now()
	d := r.delivery
	s.inFlight--
	if d.failures > 0 {
		s.retriesInFlight--
	}
	s.breaker.observe(now, r.event.Key, r.err)
	if r.err != nil {
		s.scheduleRetry(now, d, r.err)
		s.Tried(Failed, r.err)
		return
	}
	s.finish(d.id)
	s.Tried(Delivered, nil)
}

// scheduleRetry returns a failed delivery to the backlog, with exponential backoff.
func (s *Sender) scheduleRetry(now time.Time, d *delivery, err error) {
	if d.failures > 0 {
		s.nextRetryAt = now.Add(max(0, s.nextRetryAt.Sub(now)) + retryPenalty)
	}
	const doublings = 16 // enough to reach maxBackoff without overflowing
	backoff := min(minBackoff<<min(d.failures, doublings), maxBackoff)
	d.failures++
	d.due = now.Add(jittered(max(backoff, asRefusal(err).RetryAfter)))
	s.backlog.add(d)
	s.lastError = err.Error()
}
