package client

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	"github.com/quorate/quorate/regional/internal/webgate"
)

// Middleware checks what describe returns for each request, and adds the rate limit fields to the
// response; of several limiters, those of the tightest. A request without descriptors passes uncounted.
// The handshake of a WebSocket is a request like any other. These do not reach the handler:
//
//	429  denied, with Retry-After and the agent's problem body
//	400  a value is empty, so that leaving out a header escapes no limit; a browser's preflight passes then
//	503  no agent answers, and OnFailure is Deny
//	500  the agent refuses the call as invalid; the log says why
func (c *Client) Middleware(describe func(*http.Request) Request) func(http.Handler) http.Handler {
	return func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if request := describe(r); len(request.Descriptors) == 0 || c.admit(w, r, request) {
				next.ServeHTTP(w, r)
			}
		})
	}
}

// Exclude returns a describe for Middleware that lets some paths pass uncounted: one like "/healthz", or everything
// below a folder, like "/static/*". It panics if a path is neither, as http.ServeMux does.
func Exclude(describe func(*http.Request) Request, paths ...string) func(*http.Request) Request {
	excluded := webgate.Paths(paths)
	if err := excluded.Check(); err != nil {
		panic(fmt.Errorf("%w: %w", ErrInvalid, err))
	}
	return func(r *http.Request) Request {
		if excluded.Has(r) {
			return Request{}
		}
		return describe(r)
	}
}

// admit reports whether a request may go on. If not, it has been answered.
func (c *Client) admit(w http.ResponseWriter, r *http.Request, request Request) bool {
	for _, descriptor := range request.Descriptors {
		for key, value := range descriptor {
			if value == "" && webgate.IsPreflight(r) {
				return true
			}
			if value == "" {
				refuse(w, http.StatusBadRequest, "the request has no value for "+key)
				return false
			}
		}
	}
	d, err := c.Wait(r.Context(), request, 0)
	webgate.AddFields(w.Header(), d.Header)
	switch {
	case errors.Is(err, ErrInvalid):
		c.cfg.Log.Print(err)
		refuse(w, http.StatusInternalServerError, "the rate limit cannot be checked")
	case d.Allowed:
		return true
	case err != nil || d.Failure != nil:
		refuse(w, http.StatusServiceUnavailable, "the rate limit cannot be checked now")
	default:
		writeProblem(w, http.StatusTooManyRequests, d.problem)
	}
	return false
}

func refuse(w http.ResponseWriter, status int, detail string) {
	body, _ := json.Marshal(map[string]any{"title": http.StatusText(status), "status": status, "detail": detail}) // text and a number
	writeProblem(w, status, body)
}

func writeProblem(w http.ResponseWriter, status int, body []byte) {
	w.Header().Set("Content-Type", "application/problem+json")
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(status)
	_, _ = w.Write(body) // the customer may have left
}
