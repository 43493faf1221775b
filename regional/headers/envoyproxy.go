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
	out = append(out, Header{envoyproxyLimit, strconv.FormatUint(uint64(bind.Limit.RequestsPerUnit), 10)})
	remaining := bind.Remaining
	switch {
	case bind.Over || bind.Shadowed:
		remaining = 0
	case bind.Partial:
		return out
	}
	return append(out,
		Header{envoyproxyRemaining, strconv.FormatUint(uint64(remaining), 10)},
		Header{envoyproxyReset, strconv.FormatInt(Seconds(until(*bind)), 10)})
}
