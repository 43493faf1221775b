package webhook

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/budget"
)

func TestAnEventThatIsErasedWhileItWaitsIsNotSent(t *testing.T) {
	inOffice(t, func(o *office) {
		o.refuse("ann", errors.New("the receiver is down"))
		o.happen("ann", 2, 80)
		o.elect()
		o.pass(time.Minute)

		o.mu.Lock()
		o.queue.Events = slices.Clone(o.queue.Events)
		o.queue.Events[0] = budget.Event{ID: o.queue.Events[0].ID}
		o.answer = nil
		o.mu.Unlock()
		o.pass(10 * time.Minute)

		if _, taken := o.counts(); taken != 1 || o.got["ann1"] != 1 {
			t.Errorf("the receiver has taken %v, want only ann1", o.got)
		}
		if q := o.read(); q.Delivered != q.Last() {
			t.Errorf("the books still wait for events after %d", q.Delivered)
		}
	})
}
