package httpapi

import (
	"context"
	"errors"
	"net/http"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/internal/once"
	"github.com/quorate/quorate/regional/internal/problem"
	"github.com/quorate/quorate/regional/internal/shed"
	"github.com/quorate/quorate/regional/internal/waiting"
)

// fail answers a request without a decision.
func fail(w http.ResponseWriter, err error) {
	if errors.Is(err, waiting.ErrHandedBack) {
		handBack(w, err)
		return
	}
	if errors.Is(err, shed.ErrOverloaded) {
		refuse(w, err)
		return
	}
	status := http.StatusInternalServerError
	switch {
	case errors.Is(err, ErrBadRequest), errors.Is(err, enforce.ErrEmptyDomain), errors.Is(err, enforce.ErrNoDescriptors),
		errors.Is(err, enforce.ErrTooManyDescriptors), errors.Is(err, enforce.ErrCost), errors.Is(err, rules.ErrOverride),
		errors.Is(err, enforce.ErrClearCredential):
		status = http.StatusBadRequest
	case errors.Is(err, enforce.ErrGiveBack):
		status = http.StatusForbidden
	case errors.Is(err, once.ErrDifferent), errors.Is(err, errOtherRegion):
		status = http.StatusUnprocessableEntity
	case errors.Is(err, enforce.ErrNoConfig), errors.Is(err, once.ErrFull):
		status = http.StatusServiceUnavailable
	case errors.Is(err, context.Canceled):
		// The client has gone; 499 is what proxies log for it.
		status = 499
	case errors.Is(err, context.DeadlineExceeded):
		status = http.StatusGatewayTimeout
	}
	problem.Write(w, problem.Problem{Status: status, Title: title(status), Detail: err.Error()})
}

// handBack tells a waiting caller to ask again. It is a denial, because clients that fail open would take a 503 for
// leave to go.
func handBack(w http.ResponseWriter, why error) {
	w.Header().Set("Retry-After", "1")
	if errors.Is(why, waiting.ErrStopping) {
		w.Header().Set("Connection", "close") // so that the next try reaches another agent
	}
	problem.Write(w, problem.Problem{
		Type: problem.ReducedCapacity, Status: http.StatusTooManyRequests, Detail: why.Error(), RetryAfterS: 1,
	})
}

// refuse answers a request that was shed. The status is not 503, which gateways retry at other agents.
func refuse(w http.ResponseWriter, why error) {
	w.Header().Set("Retry-After", "1")
	problem.Write(w, problem.Problem{
		Type: problem.ReducedCapacity, Status: http.StatusGatewayTimeout, Reason: "overloaded", Detail: why.Error(),
		RetryAfterS: 1,
	})
}

func title(status int) string {
	if status == 499 {
		return "Client Closed Request"
	}
	return http.StatusText(status)
}
