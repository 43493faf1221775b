package httpapi

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/caller"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/headers"
	"github.com/quorate/quorate/regional/internal/problem"
)

// ErrBadRequest means that the request cannot be understood; the text says why.
var ErrBadRequest = errors.New("bad request")

type decideFunc = func(ctx context.Context, r enforce.Request) (enforce.Decision, error)

// Config sets up the front end.
type Config struct {
	// Decide makes the decision for one request.
	Decide decideFunc
	// Wait is Decide, but holds a request that is denied or delayed, for up to most, until it may go.
	Wait func(ctx context.Context, r enforce.Request, most time.Duration) (enforce.Decision, error)
	// SettleOnce is Decide for a settlement that counts once for its id, however often it comes. If it is nil, there are no
	// reservations, and an Idempotency-Key is ignored.
	SettleOnce func(ctx context.Context, id string, r enforce.Request) (enforce.Decision, error)
	// Conceal removes the secrets from a check before it is written into a reservation. Default: none are removed.
	Conceal func(enforce.Request) enforce.Request
	// Region is where reservations are made and settled.
	Region string
	// Wall returns the Unix time by which reservations are dated. Default: the machine's.
	Wall func() quota.Micros
	// Agent is this agent's name. Reservations that it admits from memory have it, for enforce.Request.ChargedBy.
	Agent string
	// EscapedSource is told of each query that has a source as plain text, which is usually a mistake. It may be nil.
	EscapedSource func(domain, key string)
	// TrustQuery reports whether the query or the body of a request may have hits and override.
	TrustQuery func(r *http.Request) bool
	// Clients finds the address of a gateway's client.
	Clients *caller.Addresses
	// JSON answers a RateLimitRequest in protobuf's JSON mapping. Its error is ErrBadRequest if body
	// is not one.
	JSON func(ctx context.Context, body []byte) (reply []byte, over bool, err error)
	// NotReady returns what is missing before the agent can decide, empty when nothing is.
	NotReady func() []string
	// Stopping reports whether a shutdown has begun.
	Stopping func() bool
	// Headers of replies of /v1/check and /v1/settle.
	Headers headers.Style
	// MaxBodyBytes bounds the body of /json. Default 1 MiB.
	MaxBodyBytes int64
}

// Handler returns the front end.
func Handler(cfg Config) http.Handler {
	if cfg.MaxBodyBytes == 0 {
		cfg.MaxBodyBytes = 1 << 20
	}
	if cfg.Wall == nil {
		cfg.Wall = func() quota.Micros { return quota.Micros(time.Now().UnixMicro()) }
	}
	if cfg.Conceal == nil {
		cfg.Conceal = func(req enforce.Request) enforce.Request { return req }
	}
	mux := http.NewServeMux()
	mux.HandleFunc("POST /json", inTime(cfg.json))
	mux.HandleFunc("/v1/check", inTime(cfg.check))
	mux.HandleFunc("POST /v1/settle", inTime(cfg.settle))
	mux.HandleFunc("GET /openapi.json", describe)
	mux.HandleFunc("/healthz", alive)
	mux.HandleFunc("/healthcheck", func(w http.ResponseWriter, r *http.Request) {
		if cfg.Stopping() {
			text(w, http.StatusInternalServerError, "shutting down\n")
			return
		}
		alive(w, r)
	})
	mux.HandleFunc("/readyz", ready(cfg.NotReady))
	mux.HandleFunc("/ready", ready(cfg.NotReady))
	return cfg.closeWhileStopping(mux)
}

// closeWhileStopping ends each connection after its next answer once a shutdown has begun, so that callers move to
// other agents. Idle connections stay open, because a request may be on its way.
func (cfg *Config) closeWhileStopping(next http.Handler) http.Handler {
	if cfg.Stopping == nil {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if cfg.Stopping() {
			w.Header().Set("Connection", "close")
		}
		next.ServeHTTP(w, r)
	})
}

// requestTimeout is how long a client may take to send a request. On a new connection, it includes the silence before
// the first byte, which lasts many seconds if the client's event loop stalls after it has connected.
const requestTimeout = time.Minute

// NewServer returns a server for h with limits against slow and hostile clients. Errors of package
// net/http go to log.
func NewServer(h http.Handler, log *slog.Logger) *http.Server {
	// No HTTP/2, where a client that gives up on a request keeps its connection. Node's fetch then never notices that the
	// connection has died.
	var protocols http.Protocols
	protocols.SetHTTP1(true)
	return &http.Server{
		Protocols:         &protocols,
		Handler:           h,
		ReadHeaderTimeout: requestTimeout,
		ReadTimeout:       requestTimeout,
		WriteTimeout:      60 * time.Second, // a CPU profile takes 30 s
		IdleTimeout:       2 * time.Minute,
		MaxHeaderBytes:    64 << 10,
		ErrorLog:          slog.NewLogLogger(log.Handler(), slog.LevelDebug),
	}
}

// Timeout is the header field with the milliseconds that a caller waits for the answer. Envoy sends
// it with every request to one of its clusters.
const Timeout = "X-Envoy-Expected-Rq-Timeout-Ms"

// inTime gives a request the deadline of its caller, so that the answer is not too late.
func inTime(serve http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if ms, err := strconv.ParseUint(r.Header.Get(Timeout), 10, 31); err == nil && ms > 0 {
			ctx, cancel := context.WithTimeout(r.Context(), time.Duration(ms)*time.Millisecond)
			defer cancel()
			r = r.WithContext(ctx)
		}
		serve(w, r)
	}
}

func (cfg *Config) json(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, cfg.MaxBodyBytes))
	if err != nil {
		var tooLarge *http.MaxBytesError
		if errors.As(err, &tooLarge) {
			problem.Write(w, problem.Problem{Status: http.StatusRequestEntityTooLarge, Detail: err.Error()})
			return
		}
		problem.Write(w, problem.Problem{Status: http.StatusBadRequest, Detail: "read body: " + err.Error()})
		return
	}
	reply, over, err := cfg.JSON(r.Context(), body)
	if err != nil {
		fail(w, err)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	if over {
		w.WriteHeader(http.StatusTooManyRequests)
	}
	_, _ = w.Write(reply)
}

func alive(w http.ResponseWriter, _ *http.Request) { text(w, http.StatusOK, "ok\n") }

func ready(notReady func() []string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		if missing := notReady(); len(missing) > 0 {
			text(w, http.StatusServiceUnavailable, "not ready: "+strings.Join(missing, "; ")+"\n")
			return
		}
		text(w, http.StatusOK, "ok\n")
	}
}

func text(w http.ResponseWriter, status int, s string) {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.WriteHeader(status)
	_, _ = io.WriteString(w, s)
}

func writeJSON(w http.ResponseWriter, v any) { writeJSONAs(w, http.StatusOK, v) }

func writeJSONAs(w http.ResponseWriter, status int, v any) {
	b, err := json.Marshal(v)
	if err != nil { // cannot happen: v comes from this agent
		text(w, http.StatusInternalServerError, "encode reply: "+err.Error()+"\n")
		return
	}
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(status)
	_, _ = w.Write(append(b, '\n'))
}
