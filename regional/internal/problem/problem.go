// Package problem renders the body of an answer that is not 200 (RFC 9457). All HTTP front ends use
// it.
package problem

import (
	"encoding/json"
	"net/http"
	"strconv"

	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/headers"
)

// The problem types of the IETF draft "RateLimit header fields for HTTP".
const (
	QuotaExceeded   = "https://iana.org/assignments/http-problem-types#quota-exceeded"
	ReducedCapacity = "https://iana.org/assignments/http-problem-types#temporary-reduced-capacity"
)

// Problem is the body of an answer that is not 200.
type Problem struct {
	Type   string `json:"type,omitempty"`
	Title  string `json:"title"`
	Status int    `json:"status"`
	Detail string `json:"detail,omitempty"`
	// ViolatedPolicies names the limits that deny, as in RateLimit-Policy.
	ViolatedPolicies []string `json:"violated-policies,omitempty"`
	// Rule and Reason say which rule denies and why; the reasons are those of package enforce.
	Rule   string         `json:"rule,omitempty"`
	Reason enforce.Reason `json:"reason,omitempty"`
	// Source and Scope say whose tokens were not enough, and whether the region or the world has none
	// left.
	Source enforce.Source `json:"source,omitempty"`
	Scope  string         `json:"scope,omitempty"`
	// RetryAfterS is the Retry-After header field.
	RetryAfterS int64 `json:"retry_after_s,omitempty"`
	// Never says that the cost can never fit the limit, so that waiting does not help.
	Never bool `json:"never,omitempty"`
	// Unmatched has the positions of the descriptors that no rule matches, from 0. Only /v1/check sets it.
	Unmatched []int `json:"unmatched,omitempty"`
}

// Denied returns the problem of a decision that denies.
func Denied(d enforce.Decision) Problem {
	p := Problem{
		Type: QuotaExceeded, Status: http.StatusTooManyRequests,
		Title:       "Request cannot be satisfied as assigned quota has been exceeded",
		RetryAfterS: headers.RetrySeconds(d),
	}
	for i := range d.Statuses {
		s := &d.Statuses[i]
		p.Never = p.Never || s.Denies() && s.Never
	}
	p.ViolatedPolicies = headers.Violated(d)
	bind := headers.Binding(d)
	if bind == nil {
		return p
	}
	p.Rule, p.Reason, p.Source, p.Scope = bind.Rule.ID, bind.Reason, bind.Source, bind.Reason.Scope()
	p.Detail = detail(bind.Reason, p.RetryAfterS)
	switch bind.Reason {
	case enforce.StoreDegraded, enforce.CoordinatorUnreachable, enforce.RegionUnreachable, enforce.UnknownRegion:
		p.Type, p.Title = ReducedCapacity, "Request cannot be satisfied due to temporary server capacity constraints"
	default:
	}
	return p
}

// detail returns the reason as a sentence for people.
func detail(reason enforce.Reason, retry int64) string {
	after := ", retry after " + strconv.FormatInt(retry, 10) + " s"
	switch reason {
	case enforce.LeaseEmpty:
		return "this region's share of the limit is used up" + after
	case enforce.GlobalExhausted:
		return "the limit is used up" + after
	case enforce.QuotaHeld:
		return "running calls hold what is left of the budget" + after
	case enforce.RegionUnreachable:
		return "an unreachable region holds what is left of the limit" + after
	case enforce.CoordinatorUnreachable:
		return "this region is partitioned from the coordinators and its share of the limit is used up" + after
	case enforce.UnknownRegion:
		return "the coordinators do not know this region, so it has no share of the limit" + after
	case enforce.StoreDegraded:
		return "this region's store is unavailable and the fallback allowance is used up" + after
	case enforce.DelayTooLong:
		return "the queueing delay would exceed the request's maximum wait" + after
	case enforce.BurstExceeded:
		return "the request costs more than the limit's capacity; retrying will not help"
	case enforce.Blocked:
		return "the caller is blocked"
	case enforce.Unmatched:
		return "no rule matches the request; retrying will not help"
	case enforce.ZeroLimit:
		return "the limit is zero; retrying will not help"
	}
	return "denied" + after
}

// Write answers with p.
func Write(w http.ResponseWriter, p Problem) {
	if p.Title == "" {
		p.Title = http.StatusText(p.Status)
	}
	b, err := json.Marshal(p)
	if err != nil { // cannot happen: p has only text and numbers
		http.Error(w, "encode problem: "+err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "application/problem+json")
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(p.Status)
	_, _ = w.Write(append(b, '\n'))
}
