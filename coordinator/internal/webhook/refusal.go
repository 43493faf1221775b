package webhook

import (
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// mostRetryAfter bounds what a receiver can ask for, so that an event has several tries before it is dropped.
const mostRetryAfter = 24 * time.Hour

// Refusal is an answer with which the receiver does not take an event.
type Refusal struct {
	Status int
	// RetryAfter is 0 unless the answer asks for a pause.
	RetryAfter time.Duration
}

func (r *Refusal) Error() string {
	text := strings.TrimSpace(fmt.Sprintf("the receiver returned %d %s", r.Status, http.StatusText(r.Status)))
	if r.RetryAfter > 0 {
		text += fmt.Sprintf(", and asked to retry after %v", r.RetryAfter.Round(time.Second))
	}
	return text
}

// refusalIn returns the refusal in the error of a try. Its Status is 0 if there was no answer.
func refusalIn(err error) Refusal {
	if r, ok := errors.AsType[*Refusal](err); ok {
		return *r
	}
	return Refusal{}
}

// asksForPause reports whether the receiver wants fewer requests.
func (r Refusal) asksForPause() bool {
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

// retryAfter returns the pause that an answer asks for, in seconds or as a date. A date counts from the answer's own,
// because the receiver's clock may differ.
func retryAfter(h http.Header, now time.Time) time.Duration {
	text := h.Get("Retry-After")
	if seconds, err := strconv.ParseFloat(text, 64); err == nil && seconds > 0 {
		return time.Duration(min(seconds, mostRetryAfter.Seconds()) * float64(time.Second))
	}
	until, err := http.ParseTime(text)
	if err != nil {
		return 0
	}
	if date, err := http.ParseTime(h.Get("Date")); err == nil {
		now = date
	}
	return min(max(until.Sub(now), 0), mostRetryAfter)
}
