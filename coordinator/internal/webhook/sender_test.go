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

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

// office is the books, a leader's sender and a receiver, in virtual time.
type office struct {
	types  []string
	sender *Sender
	stop   func()

	mu    sync.Mutex
	queue budget.Queue
	// answer is what the receiver does with an event. It may take its time.
	answer   func(context.Context, budget.Event) error
	tries    map[quota.Key][]time.Time
	got      map[quota.Key]int
	outcomes map[Outcome]int
}

func inOffice(t *testing.T, play func(*office)) {
	synctest.Test(t, func(*testing.T) {
		o := &office{tries: map[quota.Key][]time.Time{}, got: map[quota.Key]int{}, outcomes: map[Outcome]int{}}
		o.stop = func() {}
		defer func() { o.stop() }()
		play(o)
	})
}

// happen adds an event for each of the customers NAME0, NAME1 and so on.
func (o *office) happen(name string, customers int, percent uint32) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for i := range customers {
		id := max(o.queue.Last()+1, uint64(time.Now().UnixMicro()))
		e := budget.Event{ID: id, Key: quota.Key(fmt.Sprint(name, i)), Percent: percent}
		o.queue.Events = append(o.queue.Events, e)
	}
}

// refuse lets the receiver fail for the customers whose names begin with a prefix.
func (o *office) refuse(prefix string, err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.answer = func(_ context.Context, e budget.Event) error {
		if strings.HasPrefix(string(e.Key), prefix) {
			return err
		}
		return nil
	}
}

// elect ends the sender, and starts that of a new term.
func (o *office) elect() {
	o.stop()
	o.sender = &Sender{Types: o.types, Queue: o.read, Mark: o.mark, Post: o.post, Tried: o.tried}
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { o.sender.Run(ctx) })
	o.stop = func() {
		cancel()
		running.Wait()
	}
}

func (o *office) pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func (o *office) read() budget.Queue {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.queue
}

func (o *office) mark(_ context.Context, upTo uint64, done []budget.Span) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.queue.Delivered = max(o.queue.Delivered, upTo)
	o.queue = o.queue.Finish(done)
	return nil
}

func (o *office) post(ctx context.Context, e budget.Event) error {
	o.mu.Lock()
	o.tries[e.Key] = append(o.tries[e.Key], time.Now())
	answer := o.answer
	o.mu.Unlock()
	if answer != nil {
		if err := answer(ctx, e); err != nil {
			return err
		}
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.got[e.Key]++
	return nil
}

func (o *office) tried(outcome Outcome, _ error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.outcomes[outcome]++
}

// counts returns how many requests the receiver has had, and how many of them it has taken.
func (o *office) counts() (requests, taken int) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for k, times := range o.tries {
		requests += len(times)
		taken += o.got[k]
	}
	return requests, taken
}

func (o *office) want(t *testing.T, when string, mostRequests, wantTaken int) {
	t.Helper()
	if requests, taken := o.counts(); requests > mostRequests || taken != wantTaken {
		t.Errorf("%s: %d of %d requests are taken, want %d of at most %d", when, taken, requests, wantTaken,
			mostRequests)
	}
}

func TestRefusedEventsHoldUpNoOthers(t *testing.T) {
	for _, status := range []int{http.StatusBadRequest, http.StatusNotFound, http.StatusInternalServerError} {
		inOffice(t, func(o *office) {
			o.refuse("unknown", &Refusal{Status: status})
			o.happen("unknown", 1500, 0)
			o.happen("known", 20, 0)
			o.elect()
			o.pass(40 * time.Second)
			o.happen("later", 1, 80)
			o.pass(lookEvery)
			o.want(t, "with ten repeats a second", 1521+410, 21)

			have := o.sender.Status()
			if have.Waiting < 1500 || have.OldestAge < 40*time.Second ||
				!strings.Contains(have.Problem, fmt.Sprint(status)) {
				t.Errorf("have %+v", have)
			}
			o.refuse("", nil)
			o.pass(time.Minute)
			if have := o.sender.Status(); have != (Status{}) || o.read().Delivered != o.read().Last() {
				t.Errorf("after the repair: have %+v", have)
			}
		})
	}
}

func TestANewEventPassesThoseOnWhichTheReceiverHangs(t *testing.T) {
	inOffice(t, func(o *office) {
		o.answer = func(ctx context.Context, e budget.Event) error {
			if e.Percent > 0 {
				return nil
			}
			ctx, cancel := context.WithTimeout(ctx, answerWithin)
			defer cancel()
			<-ctx.Done()
			return ctx.Err()
		}
		o.happen("slow", 1500, 0)
		o.elect()
		o.pass(2 * time.Minute)
		o.happen("later", 1, 80)
		o.pass(answerWithin + 2*mostBrake)
		o.want(t, "after one try and one pause", 4*atOnce, 1)
	})
}

func TestANewLeaderSendsOnlyWhatWaits(t *testing.T) {
	inOffice(t, func(o *office) {
		o.refuse("unknown", &Refusal{Status: http.StatusNotFound})
		for i := range 50 {
			o.happen(fmt.Sprint("unknown", i, "-"), 1, 0)
			o.happen(fmt.Sprint("known", i, "-"), 20, 0)
		}
		for range 3 {
			o.elect()
			o.pass(2 * lookEvery)
		}
		o.want(t, "after three terms", 1000+3*50, 1000)
		if have := len(o.read().Done); have != 50 {
			t.Errorf("the books have %d spans, want one after each refused event", have)
		}
	})
}

func TestEventsWaitForAReceiverThatIsDown(t *testing.T) {
	for _, err := range []error{errors.New("connection refused"), &Refusal{Status: http.StatusServiceUnavailable}} {
		inOffice(t, func(o *office) {
			o.refuse("", err)
			o.happen("c", 1500, 0)
			o.elect()
			o.pass(time.Minute)
			o.want(t, "while it is down", 2*atOnce+2, 0)
			o.refuse("", nil)
			o.pass(2 * mostBrake)
			o.want(t, "when it is back", 1500+2*atOnce+2, 1500)
		})
	}
}

func TestAPauseForOneCustomerHoldsForTheirEvent(t *testing.T) {
	inOffice(t, func(o *office) {
		o.refuse("busy", &Refusal{Status: http.StatusTooManyRequests, RetryAfter: 2 * time.Minute})
		o.happen("busy", 1, 100)
		o.elect()
		o.pass(time.Second)
		o.happen("other", 5, 100)
		o.pass(benefitOfDoubt - 2*time.Second)
		o.want(t, "while the pause may be for all", 1, 0)
		o.pass(110 * time.Second)
		o.want(t, "before the pause ends", 6, 5)
		o.refuse("", nil)
		o.pass(30 * time.Second)
		o.want(t, "after it", 7, 6)
	})
}

func TestTheReceiverCanPauseAllEvents(t *testing.T) {
	for _, r := range []Refusal{
		{Status: http.StatusTooManyRequests, RetryAfter: time.Hour},
		{Status: http.StatusServiceUnavailable, RetryAfter: time.Hour},
		{Status: http.StatusGone},
	} {
		inOffice(t, func(o *office) {
			o.refuse("", &r)
			o.happen("c", 500, 0)
			o.elect()
			o.pass(time.Minute)
			o.happen("later", 1, 80)
			o.refuse("", nil)
			o.pass(58 * time.Minute)
			o.want(t, r.Error(), atOnce, 0)
			if have := o.sender.Status(); have.Paused <= 0 || have.Waiting != 501 {
				t.Errorf("%v: have %+v", &r, have)
			}
			o.pass(15 * time.Minute)
			o.want(t, "after the pause", 501+atOnce, 501)
		})
	}
}

func TestRepeatsAreSpreadAndGetRarer(t *testing.T) {
	inOffice(t, func(o *office) {
		o.refuse("", &Refusal{Status: http.StatusInternalServerError})
		o.happen("c", 8, 0)
		o.elect()
		o.pass(20 * time.Minute)
		o.stop()
		var lastPauses []time.Duration
		for _, times := range o.tries {
			for i := 1; i < len(times); i++ {
				least := min(leastPause<<(i-1), mostPause)
				if have := times[i].Sub(times[i-1]); have < least || have > least+least/5+time.Second {
					t.Errorf("pause %d is %v, want %v and its jitter", i, have, least)
				}
			}
			lastPauses = append(lastPauses, times[9].Sub(times[8]))
		}
		if slices.Min(lastPauses) == slices.Max(lastPauses) {
			t.Errorf("all events come back together: %v", lastPauses)
		}
	})
}

func TestAnEventThatFailsForThreeDaysIsDropped(t *testing.T) {
	inOffice(t, func(o *office) {
		o.refuse("unknown", &Refusal{Status: http.StatusNotFound})
		o.happen("unknown", 1, 0)
		o.happen("known", 1, 0)
		o.pass(GiveUpAfter)
		o.elect()
		o.pass(time.Minute)
		o.stop()
		if o.outcomes[Dropped] != 1 || o.outcomes[Delivered] != 1 || o.queue.Delivered != o.queue.Last() {
			t.Errorf("have %v, and the mark %d", o.outcomes, o.queue.Delivered)
		}
	})
}

func TestEventsThatTheBooksDropAreForgotten(t *testing.T) {
	inOffice(t, func(o *office) {
		o.refuse("", &Refusal{Status: http.StatusGone})
		o.happen("c", 100, 0)
		o.elect()
		o.pass(time.Second)
		o.mu.Lock()
		o.queue.Gone = o.queue.Events[69].ID
		o.queue.Events = o.queue.Events[70:]
		o.mu.Unlock()
		o.pass(time.Second)
		if have := o.sender.Status().Waiting; have != 30 {
			t.Errorf("%d events wait", have)
		}
	})
}

func TestAReceiverGetsOnlyItsTypes(t *testing.T) {
	inOffice(t, func(o *office) {
		o.types = []string{budget.ThresholdReached}
		o.happen("ended", 30, 0)
		o.elect()
		o.happen("reached", 2, 80)
		o.happen("ended-later", 30, 0)
		o.pass(time.Second)
		o.want(t, "with thresholds only", 2, 2)
		if q := o.read(); q.Delivered != q.Last() {
			t.Errorf("the mark is %d, and the last event %d", q.Delivered, q.Last())
		}
	})
	if err := CheckTypes([]string{"period.end"}); err == nil || !strings.Contains(err.Error(), budget.PeriodEnded) {
		t.Errorf("have %v", err)
	}
}
