package httplimit

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/caller"
	"github.com/quorate/quorate/regional/enforce"
)

func TestPreflightsAndExcludedPathsNeedNoKey(t *testing.T) {
	cfg := Config{
		Decide: new(deciding).decide, Domain: "api", OnFailure: caller.Deny, Exclude: []string{"/up", "/static/*"},
		Descriptors: [][]Key{{Header("api_key", "X-API-Key", caller.Refuse)}},
	}
	h := middleware(t, cfg)
	for _, c := range []struct {
		method, path, origin string
		status               int
	}{
		{"OPTIONS", "/orders", "https://app.test", 200},
		{"OPTIONS", "/orders", "", 400},
		{"GET", "/orders", "https://app.test", 400},
		{"GET", "/up", "", 200},
		{"GET", "/upload", "", 400},
		{"GET", "/static/a.css", "", 200},
		{"GET", "/static/%2e%2e/orders", "", 400},
	} {
		r := httptest.NewRequest(c.method, c.path, nil)
		r.Header = http.Header{"Origin": {c.origin}, "Access-Control-Request-Method": {"GET"}}
		w := httptest.NewRecorder()
		if h.ServeHTTP(w, r); w.Code != c.status {
			t.Errorf("%+v: have %d", c, w.Code)
		}
	}
	cfg.Exclude = []string{"/*.css"}
	if _, err := New(cfg); !errors.Is(err, caller.ErrConfig) {
		t.Errorf("a pattern that cannot match: have %v", err)
	}
}

func TestTwoLimitersGiveTheFieldsOfTheTighter(t *testing.T) {
	leaving := func(left uint32, next http.Handler) http.Handler {
		s := enforce.Status{Rule: &rules.Rule{ID: "r"}, Limit: &rules.Limit{RequestsPerUnit: 100}, Remaining: left}
		d := &deciding{answer: enforce.Decision{Statuses: []enforce.Status{s}}}
		limit, err := New(Config{
			Decide: d.decide, Domain: "api", OnFailure: caller.Deny, Descriptors: [][]Key{{Value("all", "1")}},
		})
		if err != nil {
			t.Fatal(err)
		}
		return limit(next)
	}
	for _, h := range []http.Handler{leaving(9, leaving(80, served)), leaving(80, leaving(9, served))} {
		have := get(h, nil).Header()
		if have.Get("X-RateLimit-Remaining") != "9" || have.Get("RateLimit") != `"r";r=9;t=0;a=9;w=0` {
			t.Errorf("have %v", have)
		}
	}
}
