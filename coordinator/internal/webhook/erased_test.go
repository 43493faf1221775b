package webhook

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
)

func TestAnEventThatIsErasedWhileItWaitsIsNotSent(t *testing.T) {
	withHarness(t, func(h *harness) {
		h.failFor("ann", errors.New("the receiver is down"))
		h.emit("ann", 2, 80)
		h.elect()
		h.advance(time.Minute)

		h.mu.Lock()
		h.queue.Events = slices.Clone(h.queue.Events)
		h.queue.Events[0] = budget.Event{ID: h.queue.Events[0].ID}
		h.respond = nil
		h.mu.Unlock()
		h.advance(10 * time.Minute)

		if _, accepted := h.counts(); accepted != 1 || h.delivered["ann1"] != 1 {
			t.Errorf("the receiver has taken %v, want only ann1", h.delivered)
		}
		if q := h.read(); q.Delivered != q.Last() {
			t.Errorf("the books still wait for events after %d", q.Delivered)
		}
	})
}
