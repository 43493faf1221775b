//go:build clients

package clients

import (
	"errors"
	"net/http"
	"sync/atomic"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// A proxy refuses the three tries of the call, and the first two in the background.
func (c caller) settleLater(t *testing.T) {
	var arrived atomic.Bool
	restarting := c.before(t, func(n int32, w http.ResponseWriter, r *http.Request, agent http.Handler) {
		if refusals := []int{429, 408, 503, 429, 503}; int(n) <= len(refusals) {
			w.WriteHeader(refusals[n-1])
			return
		}
		agent.ServeHTTP(w, r)
		arrived.Store(true)
	})
	reservation := c.do(t, call{Word: "reserve", Descriptors: mine(t, "tokens"), Hits: 600}).Reservation
	r := c.do(t, call{URL: restarting, Word: "settle", Reservation: reservation, Hits: 100})
	expect(t, "the call does not wait for the agent", r, r.Outcome == "no_agent")
	harness.Await(t, "the settlement arrives", func() error {
		if !arrived.Load() {
			return errors.New("the agent has got nothing")
		}
		return nil
	})
	r = c.do(t, call{Word: "settle", Reservation: reservation, Hits: 100})
	expect(t, "it had the same id and cost", r, r.Outcome == "repeated")
}
