package regional

import (
	"context"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"time"

	rls "github.com/envoyproxy/go-control-plane/envoy/service/ratelimit/v3"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/httpapi"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

const deadlineWarning = "too short a deadline"

func TestShortDeadlinesAreLoggedOnceIfMostStrictChecksHaveThem(t *testing.T) {
	strict := []enforce.Status{{Limit: &rules.Limit{}}}
	localRate := []enforce.Status{{Limit: &rules.Limit{}}}
	localRate[0].Limit.Whole = true
	localBudget := []enforce.Status{{Limit: &rules.Limit{Enforcement: rules.EnforcementLocalFirst}}}
	shadow := []enforce.Status{{Limit: &rules.Limit{}, Rule: &rules.Rule{Shadow: true}}}
	short, cancelShort := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancelShort()
	long, cancelLong := context.WithTimeout(t.Context(), time.Hour)
	defer cancelLong()
	callers := map[rune]context.Context{'s': short, 'l': long, '-': t.Context()}
	for _, tt := range []struct {
		name             string
		statuses, limits []enforce.Status
		deadlines        string
		want             int
	}{
		{"all", strict, nil, strings.Repeat("s", 500), 1},
		{"most", strict, nil, strings.Repeat("ssl", 500), 1},
		{"half", strict, nil, strings.Repeat("ssl-", 500), 0},
		{"a few", strict, nil, "sssss", 0},
		{"a burst", strict, nil, strings.Repeat("l", 9000) + strings.Repeat("s", 500), 0},
		{"a changed timeout", strict, nil, strings.Repeat("l", 9000) + strings.Repeat("s", 2000), 1},
		{"a strict limit that does not decide", localRate, strict, strings.Repeat("s", 500), 1},
		{"local-first", localRate, localBudget, strings.Repeat("s", 500), 0},
		{"shadow mode", shadow, nil, strings.Repeat("s", 500), 0},
		{"no rule", []enforce.Status{{}}, nil, strings.Repeat("s", 500), 0},
	} {
		var text strings.Builder
		logger := slog.New(slog.NewTextHandler(&text, nil))
		var l deadlineLog
		d := enforce.Decision{Statuses: tt.statuses, Limits: tt.limits}
		for _, kind := range tt.deadlines {
			l.saw(logger, &enforce.Request{}, &d, l.isShort(callers[kind]))
		}
		if have := strings.Count(text.String(), deadlineWarning); have != tt.want {
			t.Errorf("%s: have %d warnings, want %d", tt.name, have, tt.want)
		}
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
				return strings.Contains(a.log.String(), deadlineWarning)
			})
		})
	}
}
