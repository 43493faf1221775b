//go:build gateways

package gateways

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// heldCalls keeps the calls with the word HOLD at a model, so that something can happen before they end.
type heldCalls struct {
	waiting atomic.Int64
	release chan struct{}
}

func newHeldCalls() *heldCalls { return &heldCalls{release: make(chan struct{})} }

func (h *heldCalls) before(t *testing.T, model http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		r.Body = io.NopCloser(bytes.NewReader(body))
		if bytes.Contains(body, []byte("HOLD")) {
			h.waiting.Add(1)
			select {
			case <-h.release:
			case <-t.Context().Done():
			}
			h.waiting.Add(-1)
		}
		model(w, r)
	}
}

// serveAcross makes n calls that begin before an event, and are served after it.
func (h *heldCalls) serveAcross(t *testing.T, n int, call func() (*http.Response, error), event func()) {
	t.Helper()
	var served atomic.Int64
	var calls sync.WaitGroup
	for range n {
		calls.Go(func() {
			resp, err := call()
			if err != nil {
				return
			}
			defer resp.Body.Close()
			if _, err := io.Copy(io.Discard, resp.Body); err == nil && resp.StatusCode == http.StatusOK {
				served.Add(1)
			}
		})
	}
	harness.Await(t, "the calls reach the model", func() error {
		if have := int(h.waiting.Load()); have < n {
			return fmt.Errorf("have %d of %d", have, n)
		}
		return nil
	})
	event()
	for range n {
		h.release <- struct{}{}
	}
	calls.Wait()
	if have := int(served.Load()); have != n {
		t.Fatalf("%d of %d calls are served", have, n)
	}
}
