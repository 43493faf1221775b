package webhook

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

// harness connects a Sender to a fake queue and a fake receiver, in virtual time.
type harness struct {
	types  []string
	sender *Sender
	stop   func()

	mu    sync.Mutex
	queue budget.Queue
	// respond is the receiver's handler. It may block.
	respond   func(context.Context, budget.Event) error
	attempts  map[quota.Key][]time.Time
	delivered map[quota.Key]int
	outcomes  map[Outcome]int
}

func withHarness(t *testing.T, test func(*harness)) {
	synctest.Test(t, func(*testing.T) {
		h := &harness{attempts: map[quota.Key][]time.Time{}, delivered: map[quota.Key]int{}, outcomes: map[Outcome]int{}}
		h.stop = func() {}
		defer func() { h.stop() }()
		test(h)
	})
}

// emit adds an event for each of the customers NAME0, NAME1 and so on.
func (h *harness) emit(name string, customers int, percent uint32) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for i := range customers {
		id := max(h.queue.Last()+1, uint64(time.Now().UnixMicro()))
		e := budget.Event{ID: id, Key: quota.Key(fmt.Sprint(name, i)), Percent: percent}
		h.queue.Events = append(h.queue.Events, e)
	}
}

// failFor makes the receiver return err for customers whose names start with prefix.
func (h *harness) failFor(prefix string, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.respond = func(_ context.Context, e budget.Event) error {
		if strings.HasPrefix(string(e.Key), prefix) {
			return err
		}
		return nil
	}
}

// elect simulates a leader change by replacing the sender.
func (h *harness) elect() {
	h.stop()
	h.sender = &Sender{Types: h.types, Queue: h.read, Mark: h.mark, Post: h.post, Tried: h.tried, Now: time.Now}
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { h.sender.Run(ctx) })
	h.stop = func() {
		cancel()
		running.Wait()
	}
}

func (h *harness) advance(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func (h *harness) read() budget.Queue {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.queue
}

func (h *harness) mark(_ context.Context, upTo uint64, done []budget.Span) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.queue.Delivered = max(h.queue.Delivered, upTo)
	h.queue = h.queue.Finish(done)
	return nil
}

func (h *harness) post(ctx context.Context, e budget.Event) error {
	h.mu.Lock()
	h.attempts[e.Key] = append(h.attempts[e.Key], time.Now())
	respond := h.respond
	h.mu.Unlock()
	if respond != nil {
		if err := respond(ctx, e); err != nil {
			return err
		}
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.delivered[e.Key]++
	return nil
}

func (h *harness) tried(outcome Outcome, _ error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.outcomes[outcome]++
}

// counts returns how many requests the receiver has seen, and how many it accepted.
func (h *harness) counts() (requests, accepted int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for k, times := range h.attempts {
		requests += len(times)
		accepted += h.delivered[k]
	}
	return requests, accepted
}

func (h *harness) wantCounts(t *testing.T, when string, maxRequests, wantAccepted int) {
	t.Helper()
	if requests, accepted := h.counts(); requests > maxRequests || accepted != wantAccepted {
		t.Errorf("%s: %d of %d requests are taken, want %d of at most %d", when, accepted, requests, wantAccepted,
			maxRequests)
	}
}

func TestRefusedEventsHoldUpNoOthers(t *testing.T) {
	for _, status := range []int{http.StatusBadRequest, http.StatusNotFound, http.StatusInternalServerError} {
		withHarness(t, func(h *harness) {
			h.failFor("unknown", &Refusal{Status: status})
			h.emit("unknown", 1500, 0)
			h.emit("known", 20, 0)
			h.elect()
			h.advance(40 * time.Second)
			h.emit("later", 1, 80)
			h.advance(pollInterval)
			h.wantCounts(t, "with ten repeats a second", 1521+410, 21)

			have := h.sender.Status()
			if have.Waiting < 1500 || have.OldestAge < 40*time.Second ||
				!strings.Contains(have.Problem, fmt.Sprint(status)) {
				t.Errorf("have %+v", have)
			}
			h.failFor("", nil)
			h.advance(time.Minute)
			if have := h.sender.Status(); have != (Status{}) || h.read().Delivered != h.read().Last() {
				t.Errorf("after the repair: have %+v", have)
			}
		})
	}
}

func TestANewEventPassesThoseOnWhichTheReceiverHangs(t *testing.T) {
	withHarness(t, func(h *harness) {
		h.respond = func(ctx context.Context, e budget.Event) error {
			if e.Percent > 0 {
				return nil
			}
			ctx, cancel := context.WithTimeout(ctx, attemptTimeout)
			defer cancel()
			<-ctx.Done()
			return ctx.Err()
		}
		h.emit("slow", 1500, 0)
		h.elect()
		h.advance(2 * time.Minute)
		h.emit("later", 1, 80)
		h.advance(attemptTimeout + 2*maxBreakerPause)
		h.wantCounts(t, "after one try and one pause", 4*maxInFlight, 1)
	})
}

func TestANewLeaderSendsOnlyWhatWaits(t *testing.T) {
	withHarness(t, func(h *harness) {
		h.failFor("unknown", &Refusal{Status: http.StatusNotFound})
		for i := range 50 {
			h.emit(fmt.Sprint("unknown", i, "-"), 1, 0)
			h.emit(fmt.Sprint("known", i, "-"), 20, 0)
		}
		for range 3 {
			h.elect()
			h.advance(2 * pollInterval)
		}
		h.wantCounts(t, "after three terms", 1000+3*50, 1000)
		if have := len(h.read().Done); have != 50 {
			t.Errorf("the books have %d spans, want one after each refused event", have)
		}
	})
}

func TestEventsWaitForAReceiverThatIsDown(t *testing.T) {
	for _, err := range []error{errors.New("connection refused"), &Refusal{Status: http.StatusServiceUnavailable}} {
		withHarness(t, func(h *harness) {
			h.failFor("", err)
			h.emit("c", 1500, 0)
			h.elect()
			h.advance(time.Minute)
			h.wantCounts(t, "while it is down", 2*maxInFlight+2, 0)
			h.failFor("", nil)
			h.advance(2 * maxBreakerPause)
			h.wantCounts(t, "when it is back", 1500+2*maxInFlight+2, 1500)
		})
	}
}

func TestAPauseForOneCustomerHoldsForTheirEvent(t *testing.T) {
	withHarness(t, func(h *harness) {
		h.failFor("busy", &Refusal{Status: http.StatusTooManyRequests, RetryAfter: 2 * time.Minute})
		h.emit("busy", 1, 100)
		h.elect()
		h.advance(time.Second)
		h.emit("other", 5, 100)
		h.advance(maxUnconfirmedPause - 2*time.Second)
		h.wantCounts(t, "while the pause may be for all", 1, 0)
		h.advance(110 * time.Second)
		h.wantCounts(t, "before the pause ends", 6, 5)
		h.failFor("", nil)
		h.advance(30 * time.Second)
		h.wantCounts(t, "after it", 7, 6)
	})
}

func TestTheReceiverCanPauseAllEvents(t *testing.T) {
	for _, r := range []Refusal{
		{Status: http.StatusTooManyRequests, RetryAfter: time.Hour},
		{Status: http.StatusServiceUnavailable, RetryAfter: time.Hour},
		{Status: http.StatusGone},
	} {
		withHarness(t, func(h *harness) {
			h.failFor("", &r)
			h.emit("c", 500, 0)
			h.elect()
			h.advance(time.Minute)
			h.emit("later", 1, 80)
			h.failFor("", nil)
			h.advance(58 * time.Minute)
			h.wantCounts(t, r.Error(), maxInFlight, 0)
			if have := h.sender.Status(); have.Paused <= 0 || have.Waiting != 501 {
				t.Errorf("%v: have %+v", &r, have)
			}
			h.advance(15 * time.Minute)
			h.wantCounts(t, "after the pause", 501+maxInFlight, 501)
		})
	}
}

func TestRepeatsAreSpreadAndGetRarer(t *testing.T) {
	withHarness(t, func(h *harness) {
		h.failFor("", &Refusal{Status: http.StatusInternalServerError})
		h.emit("c", 8, 0)
		h.elect()
		h.advance(20 * time.Minute)
		h.stop()
		var lastPauses []time.Duration
		for _, times := range h.attempts {
			for i := 1; i < len(times); i++ {
				backoff := min(minBackoff<<(i-1), maxBackoff)
				if have := times[i].Sub(times[i-1]); have < backoff || have > backoff+backoff/5+time.Second {
					t.Errorf("pause %d is %v, want %v and its jitter", i, have, backoff)
				}
			}
			lastPauses = append(lastPauses, times[9].Sub(times[8]))
		}
		if slices.Min(lastPauses) == slices.Max(lastPauses) {
			t.Errorf("all events come back together: %v", lastPauses)
		}
	})
}

func TestAFailingEventIsRetriedAsLongAsItIsKept(t *testing.T) {
	withHarness(t, func(h *harness) {
		h.failFor("unknown", &Refusal{Status: http.StatusNotFound})
		h.emit("unknown", 1, 0)
		h.emit("known", 1, 0)
		h.advance(budget.KeepEvents.Duration() - time.Hour)
		h.elect()
		h.advance(time.Minute)
		h.failFor("nobody", nil)
		h.advance(2 * maxBackoff)
		h.stop()
		if h.outcomes[Failed] == 0 || h.outcomes[Delivered] != 2 || h.queue.Delivered != h.queue.Last() {
			t.Errorf("have %v, and the mark %d", h.outcomes, h.queue.Delivered)
		}
	})
}

func TestEventsThatTheBooksDropAreForgotten(t *testing.T) {
	withHarness(t, func(h *harness) {
		h.failFor("", &Refusal{Status: http.StatusGone})
		h.emit("c", 100, 0)
		h.elect()
		h.advance(time.Second)
		h.mu.Lock()
		h.queue.Gone = h.queue.Events[69].ID
		h.queue.Events = h.queue.Events[70:]
		h.mu.Unlock()
		h.advance(time.Second)
		if have := h.sender.Status().Waiting; have != 30 {
			t.Errorf("%d events wait", have)
		}
	})
}

func TestAReceiverGetsOnlyItsTypes(t *testing.T) {
	withHarness(t, func(h *harness) {
		h.types = []string{budget.ThresholdReached}
		h.emit("ended", 30, 0)
		h.elect()
		h.emit("reached", 2, 80)
		h.emit("ended-later", 30, 0)
		h.advance(time.Second)
		h.wantCounts(t, "with thresholds only", 2, 2)
		if q := h.read(); q.Delivered != q.Last() {
			t.Errorf("the mark is %d, and the last event %d", q.Delivered, q.Last())
		}
	})
	if err := CheckTypes([]string{"period.end"}); err == nil || !strings.Contains(err.Error(), budget.PeriodEnded) {
		t.Errorf("have %v", err)
	}
}
