// Package httplimit limits the requests of a net/http server in its own process.
//
//	limit, err := httplimit.New(httplimit.Config{
//		Decide: agent.Decide, Domain: "api", OnFailure: caller.Deny,
//		Descriptors: [][]httplimit.Key{{httplimit.Header("api_key", "X-API-Key", caller.Refuse)}},
//	})
//	…
//	http.ListenAndServe(":8080", limit(mux))
//
// It answers like an agent's /v1/check: every reply has the X-RateLimit fields and the IETF pair,
// and a denied request gets 429 with Retry-After and a problem body. It also answers 400 if a
// request lacks a value by which it is counted (see caller.Missing), and 503 if nothing was decided
// (see caller.OnFailure). A browser's preflight that lacks a value passes uncounted. Behind several
// limiters, a reply has the fields of the tightest.
//
// If a shaped limit admits a request, the middleware holds it back until its turn has come, and then
// passes it on. If the client goes away before that, the request is charged but not served.
package httplimit

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"time"

	"github.com/quorate/quorate/regional/caller"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/headers"
	"github.com/quorate/quorate/regional/internal/problem"
	"github.com/quorate/quorate/regional/internal/webgate"
)

// Config says how requests are counted.
type Config struct {
	// Decide makes the decisions: Agent.Decide.
	Decide func(ctx context.Context, r enforce.Request) (enforce.Decision, error)
	// Domain is the domain of the rules.
	Domain string
	// Descriptors are the descriptors of a request: all of them are charged, or none. Each is a list
	// of keys in the order of the rules.
	Descriptors [][]Key
	// Exclude has paths that pass uncounted, like "/healthz", or "/static/*" for everything below a folder.
	Exclude []string
	// Cost returns the cost of a request; 0 charges nothing. Nil means 1.
	Cost func(r *http.Request) uint64
	// OnFailure says what to do with a request if nothing was decided. There is no default.
	OnFailure caller.OnFailure
	// MaxDelay is how long a request may be held back for shaped limits. It never waits beyond the
	// deadline of its context. If its turn comes later, it is answered 429 with Retry-After instead,
	// and charged nothing. If burst/rate of a limit is longer than MaxDelay, each decision asks the
	// region's store twice. Default caller.DefaultMaxDelay, 10 s.
	MaxDelay time.Duration
	// Headers of replies, see headers.Style.OrFull.
	Headers headers.Style
	// Explain lets clients ask with X-RateLimit-Explain for the reasons of an answer. This shows them
	// the rules.
	Explain bool
	// Logger gets a line when requests begin to be answered without a decision, with the reason, and
	// one when that ends. Nil means no log.
	Logger *slog.Logger
}

// New returns the middleware. The error is caller.ErrConfig and has all problems.
func New(cfg Config) (func(http.Handler) http.Handler, error) {
	gate, err := caller.New(caller.Config[*http.Request]{
		Decide: cfg.Decide, Domain: cfg.Domain, Descriptors: cfg.Descriptors, Cost: cfg.Cost,
		OnFailure: cfg.OnFailure, MaxDelay: cfg.MaxDelay, Logger: cfg.Logger, Preflight: webgate.IsPreflight,
	})
	excluded := webgate.Paths(cfg.Exclude)
	if bad := excluded.Check(); bad != nil {
		err = errors.Join(err, fmt.Errorf("%w: %w", caller.ErrConfig, bad))
	}
	if err != nil {
		return nil, err
	}
	cfg.Headers = cfg.Headers.OrFull()
	if cfg.MaxDelay <= 0 {
		cfg.MaxDelay = caller.DefaultMaxDelay
	}
	return func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if excluded.Has(r) {
				next.ServeHTTP(w, r)
				return
			}
			prolonged := make(chan struct{})
			held := time.AfterFunc(noticeable, func() {
				prolong(w, r, cfg.MaxDelay)
				close(prolonged)
			})
			d, err := gate.Ask(r.Context(), r)
			if !held.Stop() {
				<-prolonged
				prolong(w, r, 0)
			}
			if errors.Is(err, caller.ErrMissing) && webgate.IsPreflight(r) {
				next.ServeHTTP(w, r)
				return
			}
			if err != nil {
				fail(w, err)
				return
			}
			style := cfg.Headers
			style.Explain = style.Explain || cfg.Explain && headers.Asked(r.Header.Get(headers.Explain))
			fields := http.Header{}
			for _, h := range headers.Render(d, style, time.Now()) {
				fields.Set(h.Name, h.Value)
			}
			webgate.AddFields(w.Header(), fields)
			if d.Over {
				problem.Write(w, problem.Denied(d))
				return
			}
			next.ServeHTTP(w, r)
		})
	}, nil
}

// noticeable is how long a request waits before its deadlines are moved.
const noticeable = 100 * time.Millisecond

// prolong gives a request that is held back the time again that the server has for reading its body and for its answer, from
// the end of its wait.
func prolong(w http.ResponseWriter, r *http.Request, wait time.Duration) {
	server, ok := r.Context().Value(http.ServerContextKey).(*http.Server)
	if !ok {
		return
	}
	to, from := http.NewResponseController(w), time.Now().Add(wait)
	if server.ReadTimeout > 0 {
		_ = to.SetReadDeadline(from.Add(server.ReadTimeout)) // other writers may have no deadline
	}
	if server.WriteTimeout > 0 {
		_ = to.SetWriteDeadline(from.Add(server.WriteTimeout))
	}
}

// fail answers a request without a decision.
func fail(w http.ResponseWriter, err error) {
	p := problem.Problem{Status: http.StatusServiceUnavailable, Detail: "the rate limit cannot be asked now"}
	var refused *caller.RefusedError
	switch {
	case errors.As(err, &refused):
		p.Status, p.Detail = http.StatusBadRequest, err.Error()
	case errors.Is(err, context.Canceled):
		// The client has gone; 499 is what proxies log for it.
		p.Status, p.Title, p.Detail = 499, "Client Closed Request", ""
	case errors.Is(err, context.DeadlineExceeded):
		p.Status, p.Detail = http.StatusGatewayTimeout, ""
	default:
		w.Header().Set(headers.RetryAfter, "1")
	}
	problem.Write(w, p)
}
