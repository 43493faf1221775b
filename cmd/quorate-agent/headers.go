package main

import (
	"errors"
	"fmt"
	"strings"

	"golang.org/x/net/http/httpguts"

	"github.com/quorate/quorate/regional/headers"
)

// style returns the header fields that the settings headers and request_headers select.
func (o options) style() (headers.Style, error) {
	style, responseErr := responseStyle(o.Headers)
	names, requestErr := requestNames(o.RequestHeaders)
	style.Request = names
	return style, errors.Join(responseErr, requestErr)
}

// responseStyle returns the header fields that the setting headers selects.
func responseStyle(kinds []string) (s headers.Style, err error) {
	for _, k := range kinds {
		switch strings.ToLower(strings.TrimSpace(k)) {
		case "all":
			s.Legacy = true
			s.IETF = true
			s.RetryAfter = true
			s.Reason = true
			s.Delay = true
		case "x-ratelimit":
			s.Legacy = true
		case "ietf":
			s.IETF = true
		case "retry-after":
			s.RetryAfter = true
		case "reason":
			s.Reason = true
		case "delay":
			s.Delay = true
		case "envoyproxy":
			s.Envoyproxy = true
		case "per-unit":
			s.PerUnit = true
		case "explain":
			s.Explain = true
		case "epoch":
			s.Epoch = true
		case "", "none":
		default:
			return s, fmt.Errorf("headers: %q is not one of x-ratelimit, ietf, retry-after, reason, delay, all, "+
				"explain, epoch, envoyproxy, per-unit", k)
		}
	}
	return s, nil
}

// requestNames reads the setting request_headers. It returns nil for an empty list.
func requestNames(names []string) (*headers.Names, error) {
	if len(names) == 0 {
		return nil, nil
	}
	if len(names) != 3 {
		return nil, fmt.Errorf("request_headers: expected three names, got %d; "+
			"use a list like RateLimit-Limit,RateLimit-Remaining,RateLimit-Reset", len(names))
	}
	for _, name := range names {
		if !httpguts.ValidHeaderFieldName(name) {
			return nil, fmt.Errorf("request_headers: %q is not a valid header name; use letters, digits and hyphens", name)
		}
	}
	return &headers.Names{Limit: names[0], Remaining: names[1], Reset: names[2]}, nil
}
