package envoyrls

import (
	"fmt"
	"math"
	"time"

	rls "github.com/envoyproxy/go-control-plane/envoy/service/ratelimit/v3"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/headers"
)

// write appends an envoy.service.ratelimit.v3.RateLimitResponse to m. If of is not nil, it adds dynamic
// metadata about this request.
func write(m []byte, d *enforce.Decision, style headers.Style, of *enforce.Request) ([]byte, error) {
	m = appendNumber(m, responseOverallCode, codeOf(d.Over))
	at := 0
	for i := range d.Statuses {
		m, at = begin(m, responseStatuses)
		m = end(writeStatus(m, d, &d.Statuses[i]), at)
	}
	if style != (headers.Style{}) {
		m = writeHeaders(m, d, style)
	}
	if of != nil {
		var err error
		m, at = begin(m, responseDynamicMetadata)
		if m, err = (proto.MarshalOptions{}).MarshalAppend(m, metadataOf(d, of)); err != nil {
			return nil, fmt.Errorf("encode dynamic metadata: %w", err)
		}
		m = end(m, at)
	}
	return m, nil
}

func writeStatus(m []byte, d *enforce.Decision, s *enforce.Status) []byte {
	m = appendNumber(m, statusCode, codeOf(s.Over))
	switch {
	case s.Reason == enforce.Unlimited:
		m = appendNumber(m, statusLimitRemaining, math.MaxUint32)
	case s.Limit != nil:
		name := s.Limit.Name
		if name == "" && s.Rule != nil {
			name = s.Rule.Name
		}
		m, at := begin(m, statusCurrentLimit)
		m = appendNumber(m, limitRequestsPerUnit, uint64(headers.Size(s)))
		unit, multiplier := periodOf(s.Limit)
		m = appendText(appendNumber(m, limitUnit, uint64(unit)), limitName, name)
		if multiplier > 1 {
			inner := 0
			m, inner = begin(m, limitUnitMultiplier)
			m = end(appendNumber(m, wrapperValue, uint64(multiplier)), inner)
		}
		m = end(m, at)
		if !s.Over || d.CheckOnly {
			// A denial says 0, as in envoyproxy/ratelimit: Envoy's header fields are about the limit with the
			// least remaining. But the protocol demands the real amount for a CHECK.
			m = appendNumber(m, statusLimitRemaining, uint64(s.Remaining))
		}
		// In whole seconds, rounded up, because Envoy drops the rest.
		m, at = begin(m, statusDurationUntilReset)
		return end(appendNumber(m, durationSeconds, uint64(headers.Seconds(resetOf(d, s)))), at)
	}
	return m
}

// resetOf returns the duration_until_reset of a status. Envoy's Retry-After is the longest of all statuses that are
// over their limit. So in a denial, an alternative that the client need not wait for says at most the request's wait.
func resetOf(d *enforce.Decision, s *enforce.Status) time.Duration {
	if d.Over && s.Spared {
		return min(s.Reset, d.Retry)
	}
	return s.Reset
}

func codeOf(over bool) uint64 {
	if over {
		return uint64(rls.RateLimitResponse_OVER_LIMIT)
	}
	return uint64(rls.RateLimitResponse_OK)
}

// periodOf returns the period of a limit as Envoy's unit, whose numbers are those of rules.Unit, and a multiplier. A period
// that is one unit has none, because older Envoys do not read it.
func periodOf(l *rules.Limit) (unit rls.RateLimitResponse_RateLimit_Unit, multiplier uint32) {
	if l.Prepaid() { // a balance has no period
		return rls.RateLimitResponse_RateLimit_UNKNOWN, 1
	}
	if unit = unitOf(l.Rate.Per.Duration()); unit != rls.RateLimitResponse_RateLimit_UNKNOWN {
		return unit, 1
	}
	return rls.RateLimitResponse_RateLimit_Unit(l.Unit), l.Multiplier
}

// unitOf returns a period as Envoy's unit, UNKNOWN if it is not one.
func unitOf(period time.Duration) rls.RateLimitResponse_RateLimit_Unit {
	const day = 24 * time.Hour
	switch period {
	case time.Second:
		return rls.RateLimitResponse_RateLimit_SECOND
	case time.Minute:
		return rls.RateLimitResponse_RateLimit_MINUTE
	case time.Hour:
		return rls.RateLimitResponse_RateLimit_HOUR
	case day:
		return rls.RateLimitResponse_RateLimit_DAY
	case 7 * day:
		return rls.RateLimitResponse_RateLimit_WEEK
	case 30 * day:
		return rls.RateLimitResponse_RateLimit_MONTH
	case 365 * day:
		return rls.RateLimitResponse_RateLimit_YEAR
	}
	return rls.RateLimitResponse_RateLimit_UNKNOWN
}
