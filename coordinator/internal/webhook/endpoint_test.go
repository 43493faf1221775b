package webhook

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	standard "github.com/standard-webhooks/standard-webhooks/libraries/go"
)

const oldSecret, newSecret = "whsec_b2xkIG9sZCBvbGQgb2xkIG9sZCBvbGQg", "whsec_bmV3IG5ldyBuZXcgbmV3IG5ldyBuZXcg"

func TestTheLibraryVerifiesAnEventWithEitherSecret(t *testing.T) {
	for secret, want := range map[string]string{oldSecret: "", newSecret: "", "whsec_b3RoZXI=": "401"} {
		receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			if verifier, _ := standard.NewWebhook(secret); verifier.Verify(body, r.Header) != nil ||
				r.Header.Get("Webhook-Id") != "evt_1" {
				w.WriteHeader(http.StatusUnauthorized)
			}
		}))
		e, err := NewEndpoint(receiver.URL+"?token=hush", oldSecret+"\n"+newSecret)
		if err != nil {
			t.Fatal(err)
		}
		if err := e.Post(t.Context(), "evt_1", []byte("{}")); (err == nil) != (want == "") ||
			err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: have %v, want %q", secret, err, want)
		}
		receiver.Close()
		if err := e.Post(t.Context(), "evt_1", nil); err == nil || strings.Contains(err.Error(), "hush") {
			t.Errorf("without a receiver: %v", err)
		}
	}
}

func TestWrongSettingsOfAnEndpoint(t *testing.T) {
	for _, c := range [][3]string{
		{"billing.example.com/hook", oldSecret, "webhook-url"}, {"https://billing.example.com", " ", "missing"},
		{"https://billing.example.com", "hunter2", "base64"}, {"https://billing.example.com", "whsec_b3RoZXI=", "24 bytes"},
	} {
		if _, err := NewEndpoint(c[0], c[1]); err == nil || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%v: have %v", c, err)
		}
	}
}

func TestRetryAfterInSecondsAndAsADate(t *testing.T) {
	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked, _ := io.ReadAll(r.Body)
		w.Header().Set("Date", "Mon, 03 May 2021 10:00:00 GMT")
		w.Header().Set("Retry-After", string(asked))
		w.WriteHeader(http.StatusTooManyRequests)
	}))
	defer receiver.Close()
	e, err := NewEndpoint(receiver.URL, oldSecret)
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close()
	for text, want := range map[string]time.Duration{
		"90": 90 * time.Second, "1.5": 1500 * time.Millisecond, "99999999999999999999": maxRetryAfter,
		"Mon, 03 May 2021 10:07:00 GMT": 7 * time.Minute, "Mon, 03 May 2021 09:00:00 GMT": 0,
		"": 0, "-4": 0, "NaN": 0, "soon": 0,
	} {
		have, ok := errors.AsType[*Refusal](e.Post(t.Context(), "evt_1", []byte(text)))
		if !ok || *have != (Refusal{Status: http.StatusTooManyRequests, RetryAfter: want}) {
			t.Errorf("%q: have %v, want %v", text, have, want)
		}
	}
}
