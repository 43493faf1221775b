package httpapi

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/quorate/quorate/regional/enforce"
)

func TestOnlyAPreflightSkipsTheLimitsWhoseValueItLacks(t *testing.T) {
	const (
		both      = "user=header:X-User&descriptor=ip%3D1"
		preflight = "Origin=https://a.example Access-Control-Request-Method=GET"
	)
	for _, c := range []struct{ reason, method, query, fields, want string }{
		{"a preflight", "OPTIONS", both, preflight, "ip"},
		{"in a further descriptor", "OPTIONS", "ip=1&descriptor=key%3Drequest:bearer&descriptor=a%3D1", preflight, "ip a"},
		{"nothing is left to count", "OPTIONS", "plan=free&user=header:X-User&body=true", preflight, ""},
		{"it has the value", "OPTIONS", both, preflight + " X-User=ann", "user ip"},
		{"an empty literal is a value", "OPTIONS", "user=", preflight, "user"},
		{"no origin", "OPTIONS", both, "Origin= Access-Control-Request-Method=GET", "user ip"},
		{"no method to ask for", "OPTIONS", both, "Origin=https://a.example", "user ip"},
		{"a client may have written the method", "GET", both, preflight + " X-Forwarded-Method=OPTIONS", "user ip"},
	} {
		var counted []string
		h := Handler(Config{Decide: func(_ context.Context, r enforce.Request) (enforce.Decision, error) {
			if len(r.Descriptors) == 0 {
				return enforce.Decision{}, ErrBadRequest
			}
			for _, d := range r.Descriptors {
				counted = append(counted, d.Entries[0].Key)
			}
			return admitted, nil
		}})
		r := httptest.NewRequest(c.method, "/v1/check?domain=api&"+c.query, nil)
		for field := range strings.FieldsSeq(c.fields) {
			name, value, _ := strings.Cut(field, "=")
			r.Header.Set(name, value)
		}
		w := httptest.NewRecorder()
		h.ServeHTTP(w, r)
		if have := strings.Join(counted, " "); w.Code != http.StatusOK || have != c.want {
			t.Errorf("%s: have %d and the descriptors %q, want 200 and %q", c.reason, w.Code, have, c.want)
		}
	}
}

func TestADeniedGRPCCallGetsAStatusInsteadOfABody(t *testing.T) {
	for kind, want := range map[string]string{"application/grpc": "8", "application/grpc+proto": "8", jsonType: ""} {
		r := httptest.NewRequest(http.MethodPost, "/v1/check?domain=api&user=ann", nil)
		r.Header.Set("Content-Type", kind)
		w := httptest.NewRecorder()
		handler(deniedOnce, nil).ServeHTTP(w, r)
		hasBody := w.Body.Len() > 0
		if w.Code != http.StatusTooManyRequests || w.Header().Get("Grpc-Status") != want || hasBody != (want == "") {
			t.Errorf("%s: have %d, %v and %q", kind, w.Code, w.Header(), w.Body)
		}
	}
}
