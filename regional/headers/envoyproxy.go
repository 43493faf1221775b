package headers

import (
	"strconv"

	"github.com/quorate/quorate/regional/enforce"
)

// The default names of envoyproxy/ratelimit.
const (
	envoyproxyLimit     = "RateLimit-Limit"
	envoyproxyRemaining = "RateLimit-Remaining"
	envoyproxyReset     = "RateLimit-Reset"
)

// Names are those of the three fields that describe one limit.
type Names struct{ Limit, Remaining, Reset string }

// EnvoyproxyNames returns the default names of envoyproxy/ratelimit, in responses and in requests.
func EnvoyproxyNames() Names {
	return Names{envoyproxyLimit, envoyproxyRemaining, envoyproxyReset}
}

// appendEnvoyproxy appends the fields of Style.Envoyproxy. As in envoyproxy/ratelimit, a limit that is exceeded is
// also shown in shadow mode.
func appendEnvoyproxy(out []Header, d enforce.Decision) []Header {
	d.Over = d.Over || d.Shadowed
	bind := Binding(d)
	for i := range d.Statuses {
		if s := &d.Statuses[i]; !d.Over && s.Shadowed && s.Limit != nil && !isHidden(&d, s) {
			bind = s
			break
		}
	}
	if bind == nil {
		return out
	}
	return appendAll(out, &d, bind, EnvoyproxyNames())
}

// appendAll appends the limit of s, its remainder and its reset. It leaves out the last two if they are unknown.
func appendAll(out []Header, d *enforce.Decision, s *enforce.Status, names Names) []Header {
	out = appendAmounts(out, d, s, names.Limit, names.Remaining)
	if _, isKnown := remainder(d, s); !isKnown {
		return out
	}
	return append(out, Header{names.Reset, strconv.FormatInt(Seconds(until(*s)), 10)})
}

// appendAmounts appends the limit of s, and its remainder if that is known.
func appendAmounts(out []Header, d *enforce.Decision, s *enforce.Status, limitName, remainingName string) []Header {
	out = append(out, Header{limitName, strconv.FormatUint(uint64(Size(s)), 10)})
	left, isKnown := remainder(d, s)
	if !isKnown {
		return out
	}
	return append(out, Header{remainingName, strconv.FormatUint(uint64(left), 10)})
}

// remainder returns what envoyproxy/ratelimit calls remaining. That is nothing once a limit is exceeded, except in the
// answer to a CHECK.
func remainder(d *enforce.Decision, s *enforce.Status) (left uint32, isKnown bool) {
	if (s.Over || s.Shadowed) && !d.CheckOnly {
		return 0, true
	}
	return s.Remaining, !s.Partial
}
