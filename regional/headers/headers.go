// Package headers renders one decision as HTTP header fields. All front ends use it, so that an Envoy
// that copies the fields and a client that asks over HTTP read the same numbers.
//
// There are three conventions, and each has its readers:
//
//   - X-RateLimit-Limit, -Remaining, -Reset (and -Retry-After on a denial) describe the one limit that
//     binds. If the request is denied, that is the one with the longest wait, otherwise the one with
//     the fewest requests left. Reset is in seconds from now, or a Unix time (Style.Epoch).
//   - RateLimit-Policy and RateLimit, of draft-ietf-httpapi-ratelimit-headers-11 and -12, describe
//     every limit that counted the request, each under a name of its own.
//   - Retry-After (RFC 9110, section 10.2.3) appears on denials only. A cost above the whole limit gets none, because
//     no wait helps.
//
// Two fields are our own. X-RateLimit-Delay-Ms says for how many milliseconds to hold back a request
// that a shaped limit has admitted. It is absent if there is nothing to wait for, and it is the only
// field that is not in seconds. X-RateLimit-Explain says why every descriptor was answered as it was.
//
// If nobody here knows what is left of the whole limit (enforce.Status.Partial), Remaining, Reset and the item of RateLimit are left
// out. A part of the limit would make clients slow down without need.
//
// All numbers are whole and never negative. Times are rounded up, so that a client that waits exactly
// that long is served. On a denial they are at least 1.
package headers

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// The names of the header fields.
const (
	Limit      = "X-RateLimit-Limit"
	Remaining  = "X-RateLimit-Remaining"
	Reset      = "X-RateLimit-Reset"
	XRetry     = "X-RateLimit-Retry-After"
	Rule       = "X-RateLimit-Rule"
	Reason     = "X-RateLimit-Reason"
	RetryAfter = "Retry-After"
	RateLimit  = "RateLimit"
	Policy     = "RateLimit-Policy"
	Delay      = "X-RateLimit-Delay-Ms"
	Explain    = "X-RateLimit-Explain" // also of requests: see Asked
)

// Header is one header field.
type Header struct{ Name, Value string }

// Style says which conventions to render.
type Style struct {
	// Legacy renders the X-RateLimit fields.
	Legacy bool
	// IETF renders RateLimit and RateLimit-Policy.
	IETF bool
	// RetryAfter renders Retry-After on denials.
	RetryAfter bool
	// Reason renders X-RateLimit-Rule and X-RateLimit-Reason on denials. If no rule matches any
	// descriptor, it renders the reason no_rule, because that looks like a limit that does not work.
	Reason bool
	// Delay renders X-RateLimit-Delay-Ms on admissions that must be held back.
	Delay bool
	// Explain renders X-RateLimit-Explain, on admissions too.
	Explain bool
	// Epoch makes X-RateLimit-Reset a Unix time in seconds, like GitHub's, instead of seconds from
	// now. The other fields never have a time of day.
	Epoch bool
	// Envoyproxy renders RateLimit-Limit, -Remaining and -Reset, as envoyproxy/ratelimit names them.
	Envoyproxy bool
	// PerUnit renders envoyproxy/ratelimit's limit and remainder for each unit, like RateLimit-Limit-Minutes.
	PerUnit bool
	// Request names the fields that Envoy adds to the request to its backend, nil for none: see ForRequest.
	Request *Names
}

// Full renders everything but the fields of envoyproxy/ratelimit, and Explain, which a client has to ask for.
func Full() Style {
	return Style{Legacy: true, IETF: true, RetryAfter: true, Reason: true, Delay: true}
}

// OrFull returns Full if the style renders nothing. Epoch stays as it is.
func (s Style) OrFull() Style {
	if s != (Style{Epoch: s.Epoch}) {
		return s
	}
	full := Full()
	full.Epoch = s.Epoch
	return full
}

// Render returns the header fields of d, in a fixed order. now is the time of day; only Style.Epoch
// needs it.
func Render(d enforce.Decision, style Style, now time.Time) []Header {
	if style == (Style{Epoch: style.Epoch}) {
		return nil
	}
	var out []Header
	bind := Binding(d)
	if style.Legacy && bind != nil {
		reset := Seconds(until(*bind))
		if style.Epoch {
			reset = epoch(now.Add(until(*bind)))
		}
		out = append(out, Header{Limit, strconv.FormatUint(uint64(Size(bind)), 10)})
		if !bind.Partial {
			out = append(out, Header{Remaining, strconv.FormatUint(uint64(bind.Remaining), 10)}, Header{Reset, strconv.FormatInt(reset, 10)})
		}
		if d.Over && !isTooLarge(d) {
			out = append(out, Header{XRetry, strconv.FormatInt(RetrySeconds(d), 10)})
		}
	}
	if style.PerUnit {
		out = appendPerUnit(out, &d)
	}
	if style.Envoyproxy {
		out = appendEnvoyproxy(out, d)
	}
	if style.IETF {
		limits, terms := structured(d)
		if limits != "" {
			out = append(out, Header{RateLimit, limits})
		}
		if terms != "" {
			out = append(out, Header{Policy, terms})
		}
	}
	if style.Delay && d.Delay > 0 && !d.Over {
		out = append(out, Header{Delay, strconv.FormatInt(Milliseconds(d.Delay), 10)})
	}
	if style.Explain && len(d.Statuses) > 0 {
		out = append(out, Header{Explain, Explanation(d)})
	}
	if !d.Over {
		if style.Reason && unmatched(d) {
			out = append(out, Header{Reason, string(enforce.NoRule)})
		}
		return out
	}
	if style.RetryAfter && !isTooLarge(d) {
		out = append(out, Header{RetryAfter, strconv.FormatInt(RetrySeconds(d), 10)})
	}
	if style.Reason && bind != nil {
		out = append(out, Header{Rule, printable(bind.Rule.ID)}, Header{Reason, string(bind.Reason)})
	}
	return out
}

// Size returns the limit of s as clients see it. They subtract what remains from it, so a larger burst, or a
// remainder that includes a balance, takes the place of requests_per_unit. s must have a limit.
func Size(s *enforce.Status) uint32 {
	burst := uint32(min(s.Limit.Burst.Floor(), math.MaxUint32))
	return max(s.Limit.RequestsPerUnit, burst, s.Remaining)
}

// isTooLarge reports whether d denies a cost that is above a whole limit.
func isTooLarge(d enforce.Decision) bool {
	return slices.ContainsFunc(d.Statuses, func(s enforce.Status) bool {
		return s.Denies() && s.Reason == enforce.BurstExceeded
	})
}

// unmatched reports whether d has descriptors, and no rule matches any of them.
func unmatched(d enforce.Decision) bool {
	return len(d.Statuses) > 0 && !slices.ContainsFunc(d.Statuses, func(s enforce.Status) bool { return s.Reason != enforce.NoRule })
}

// Binding returns the status that a client has to respect: on a denial the one with the longest wait,
// otherwise the one with the least remaining. If two have the same, it is the one that takes longer to
// refill. A shadow rule does not bind once it is exceeded, nor does a shadow rate limit beside an enforced limit.
// It returns nil if no limit counted the request.
func Binding(d enforce.Decision) *enforce.Status {
	var bind *enforce.Status
	for i := range d.Statuses {
		s := &d.Statuses[i]
		if s.Limit == nil || s.Shadowed || s.Over != d.Over || s.Spared || isHidden(&d, s) {
			continue
		}
		if !d.Over && s.Role == enforce.UsedUp {
			continue // it may have room, but another quota group has paid
		}
		if bind == nil || !d.Over && s.Remaining < bind.Remaining ||
			(d.Over || s.Remaining == bind.Remaining) && wait(*s) > wait(*bind) {
			bind = s
		}
	}
	if bind == nil && d.Over {
		// A request may be over although each status that has a limit is not.
		return Binding(enforce.Decision{Statuses: d.Statuses})
	}
	return bind
}

// RetrySeconds returns the Retry-After of a denial in whole seconds, at least 1. It is the longest of
// all statuses that deny, because the request is served only when none of them does.
func RetrySeconds(d enforce.Decision) int64 {
	var longest time.Duration
	for _, s := range d.Statuses {
		if s.Denies() && !s.Shadowed {
			longest = max(longest, wait(s))
		}
	}
	if longest == 0 {
		longest = d.Retry
	}
	return max(1, Seconds(longest))
}

// until returns when to come back for s. On a denial, this is what Retry-After says for it.
func until(s enforce.Status) time.Duration {
	if s.Over {
		return max(time.Second, wait(s))
	}
	return max(0, s.Reset)
}

// wait returns how long to wait for s. If the request can never be served, or nobody knows when, it
// returns the longest time that the limit can need, because a small number would make clients repeat
// it all the time (case K11). That is never beyond the end of a fixed window.
func wait(s enforce.Status) time.Duration {
	if s.Limit == nil || s.Retry > 0 && (!s.Never || s.WindowSeconds > 0) {
		return s.Retry
	}
	longest := s.Limit.Rate.Per.Duration()
	if full, ok := s.Limit.TimeTo(0, s.Limit.Burst); ok {
		longest = max(longest, full.Duration())
	}
	return longest
}

// Seconds rounds d up to whole seconds, never negative.
func Seconds(d time.Duration) int64 {
	if d <= 0 {
		return 0
	}
	return int64((d-1)/time.Second) + 1
}

// Milliseconds rounds d up to whole milliseconds, never negative.
func Milliseconds(d time.Duration) int64 {
	if d <= 0 {
		return 0
	}
	return int64((d-1)/time.Millisecond) + 1
}

// epoch rounds t up to a Unix time in whole seconds, never negative.
func epoch(t time.Time) int64 {
	s := t.Unix()
	if t.Nanosecond() > 0 {
		s++
	}
	return max(0, s)
}

// PolicyName returns the name of a limit for clients: its name in the rule document, or else the
// rule's name or id.
func PolicyName(r *rules.Rule, l *rules.Limit) string {
	switch {
	case l != nil && l.Name != "":
		return l.Name
	case r.Name != "":
		return r.Name
	}
	return r.ID
}

var escapeQuotes = strings.NewReplacer(`\`, `\\`, `"`, `\"`)

// quoted renders a String of RFC 8941: printable ASCII in quotes.
func quoted(s string) string {
	return `"` + escapeQuotes.Replace(printable(s)) + `"`
}

// printable percent-encodes characters that a header field must not have. Names come from the rule
// document, which allows any text.
func printable(s string) string {
	clean := true
	for i := range len(s) {
		clean = clean && s[i] >= 0x20 && s[i] < 0x7f
	}
	if clean {
		return s
	}
	const hex = "0123456789ABCDEF"
	var b strings.Builder
	for i := range len(s) {
		if c := s[i]; c >= 0x20 && c < 0x7f {
			b.WriteByte(c)
		} else {
			b.WriteString(string([]byte{'%', hex[c>>4], hex[c&15]}))
		}
	}
	return b.String()
}
