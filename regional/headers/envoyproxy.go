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

// appendEnvoyproxy appends the fields of Style.Envoyproxy. As in envoyproxy/ratelimit, a limit that is exceeded has
// nothing remaining, and is also shown in shadow mode.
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
	return appendAll(out, bind, EnvoyproxyNames())
}

// appendAll appends the limit of s, its remainder and its reset. It leaves out the last two if they are unknown.
func appendAll(out []Header, s *enforce.Status, names Names) []Header {
	out = appendAmounts(out, s, names.Limit, names.Remaining)
	if !isRemainderKnown(s) {
		return out
	}
	return append(out, Header{names.Reset, strconv.FormatInt(Seconds(until(*s)), 10)})
}

// appendAmounts appends the limit of s, and its remainder if that is known.
func appendAmounts(out []Header, s *enforce.Status, limitName, remainingName string) []Header {
	out = append(out, Header{limitName, strconv.FormatUint(uint64(s.Limit.RequestsPerUnit), 10)})
	if !isRemainderKnown(s) {
		return out
	}
	return append(out, Header{remainingName, strconv.FormatUint(uint64(remainder(s)), 10)})
}

func isRemainderKnown(s *enforce.Status) bool { return s.Over || s.Shadowed || !s.Partial }

// remainder returns what envoyproxy/ratelimit calls remaining: nothing, once a limit is exceeded.
func remainder(s *enforce.Status) uint32 {
	if s.Over || s.Shadowed {
		return 0
	}
	return s.Remaining
}
