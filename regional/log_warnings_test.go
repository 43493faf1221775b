package regional

import (
	"context"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"time"

	rls "github.com/envoyproxy/go-control-plane/envoy/service/ratelimit/v3"

	"github.com/quorate/quorate/regional/internal/httpapi"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

func TestAnEscapedSourceIsLoggedOnceAndWithoutItsValue(t *testing.T) {
	var lines log
	logger := slog.New(slog.NewTextHandler(&lines, nil))
	a := openPatiently(t, Config{Region: "here", Alone: true, Store: settlingStore(t), Logger: logger})
	for range 2 {
		postJSON(t, a, "/v1/check?domain=ai&body=true&rate=header%3AX-Private", "")
	}
	if text := lines.String(); strings.Count(text, "domain=ai key=rate") != 1 || strings.Contains(text, "X-Private") {
		t.Errorf("have %s", text)
	}
}

func TestBothFrontEndsNoticeShortDeadlines(t *testing.T) {
	const doc = `{domain: api, descriptors: [{key: user, rate_limit: {unit: second, requests_per_unit: 9000}}]}`
	// On a busy machine some checks time out, so their errors are ignored.
	for name, check := range map[string]func(*running){
		"gRPC": func(a *running) {
			ctx, cancel := context.WithTimeout(t.Context(), 250*time.Millisecond)
			defer cancel()
			_, _ = a.rls.ShouldRateLimit(ctx, &rls.RateLimitRequest{Domain: "api", Descriptors: descriptors("user=ann")})
		},
		"HTTP": func(a *running) {
			req, _ := http.NewRequest(http.MethodGet, a.http+"/v1/check?domain=api&user=ann", nil)
			req.Header.Set(httpapi.Timeout, "250")
			if resp, err := a.client.Do(req); err == nil {
				_ = resp.Body.Close()
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			a := startAgent(t, redistest.Run(t).URL(), nil, startCoordinator(t, doc).addr)
			a.ready(t)
			eventually(t, "the warning", func() bool {
				for range 10 {
					check(a)
				}
				return strings.Contains(a.log.String(), "too short a deadline")
			})
		})
	}
}
