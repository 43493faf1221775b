//go:build gateways

package gateways

import (
	"errors"
	"net/http"
	"strings"
	"syscall"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// testStopOfProxy wants all calls billed that end together after a SIGTERM.
func testStopOfProxy(t *testing.T, proxy *harness.Process, url string, held *heldCalls, books *hookBooks) {
	const calls = 40
	const body = `{"model": "standin", "max_tokens": 100, "messages": [{"role": "user", "content": "HOLD"}]}`
	c := customer{t, url, "last-calls"}
	call := func() (*http.Response, error) { return c.send(t.Context(), "POST /v1/chat/completions", body) }
	held.serveAcross(t, calls, call, func() {
		proxy.Signal(t, syscall.SIGTERM)
		harness.Await(t, "the proxy begins to stop", func() error {
			if !strings.Contains(proxy.Log(t), "Shutting down") {
				return errors.New("it has not logged that")
			}
			return nil
		})
	})
	books.await(t, c.name, span{calls * 100, calls * 140}, exactly(calls*answerTokens))
}
