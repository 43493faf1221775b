package harness

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	standard "github.com/standard-webhooks/standard-webhooks/libraries/go"
)

// ReceiveWebhooks runs a receiver until the test ends, and returns its URL. It verifies each signature with the library
// of Standard Webhooks, and answers with the status that handle returns. handle is called concurrently.
func ReceiveWebhooks(t testing.TB, secret string, handle func(id string, body []byte) (status int)) string {
	t.Helper()
	verifier, err := standard.NewWebhook(secret)
	Must(t, err)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		body, err := io.ReadAll(req.Body)
		if err != nil { // the sender was killed
			return
		}
		if err := verifier.Verify(body, req.Header); err != nil {
			t.Errorf("the webhook %s is not signed as the standard says: %v", body, err)
		}
		w.WriteHeader(handle(req.Header.Get(standard.HeaderWebhookID), body))
	}))
	t.Cleanup(server.Close)
	return server.URL
}
