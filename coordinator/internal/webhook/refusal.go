package webhook

import (
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// maxRetryAfter caps Retry-After, so that an event gets several attempts before it is dropped.
const maxRetryAfter = 24 * time.Hour

// Refusal is a non-2xx response from the receiver.
type Refusal struct {
	Status int
	// RetryAfter is the delay from the Retry-After header, or 0.
	RetryAfter time.Duration
}

func (r *Refusal) Error() string {
	text := strings.TrimSpace(fmt.Sprintf("the receiver returned %d %s", r.Status, http.StatusText(r.Status)))
	if r.RetryAfter > 0 {
		text += fmt.Sprintf(", and asked to retry after %v", r.RetryAfter.Round(time.Second))
	}
	return text
}

// asRefusal extracts the Refusal from err. Its Status is 0 if there was no response.
func asRefusal(err error) Refusal {
	if r, ok := errors.AsType[*Refusal](err); ok {
		return *r
	}
	return Refusal{}
}

// isThrottled reports whether the receiver asked the sender to slow down.
func (r Refusal) isThrottled() bool {
	return r.Status == http.StatusTooManyRequests || r.RetryAfter > 0
}

// unavailable reports whether the receiver is down or overloaded, as opposed to failing on one event.
func (r Refusal) unavailable() bool {
	switch r.Status {
	case 0, http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		return true
	}
	return false
}

// retryAfter parses the Retry-After header, which is a number of seconds or a date. A date is taken relative to the
// Date header, to allow for clock skew.
func retryAfter(h http.Header, now time.Time) time.Duration {
	text := h.Get("Retry-After")
	if seconds, err := strconv.ParseFloat(text, 64); err == nil && seconds > 0 {
		return time.Duration(min(seconds, maxRetryAfter.Seconds()) * float64(time.Second))
	}
	until, err := http.ParseTime(text)
	if err != nil {
		return 0
	}
	if date, err := http.ParseTime(h.Get("Date")); err == nil {
		now = date
	}
	return min(max(until.Sub(now), 0), maxRetryAfter)
}
