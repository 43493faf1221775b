package rules

import (
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/typed"
)

// Unit is the time unit of a limit. It has the numbers of Envoy's
// RateLimitResponse.RateLimit.Unit.
type Unit uint8

// The units a document may name.
const (
	UnitUnknown Unit = iota
	UnitSecond
	UnitMinute
	UnitHour
	UnitDay
	UnitMonth // 30 days
	UnitYear  // 365 days
	UnitWeek  // 7 days
)

const day = 24 * time.Hour

var (
	unitNames = []string{"unknown", "second", "minute", "hour", "day", "month", "year", "week"}
	// A month has 30 days and a year 365: a bucket has no calendar, and these
	// are the lengths envoyproxy/ratelimit uses.
	unitLengths = []time.Duration{0, time.Second, time.Minute, time.Hour, day, 30 * day, 365 * day, 7 * day}
	// unitsByLength lists the legal units for messages.
	unitsByLength = []string{"second", "minute", "hour", "day", "week", "month", "year"}
)

// String returns the unit as the document writes it.
func (u Unit) String() string { return nameOf(unitNames, int(u)) }

// Period returns the length of the unit, 0 for an unknown one.
func (u Unit) Period() quota.Micros {
	if int(u) >= len(unitLengths) {
		return 0
	}
	return quota.MicrosOf(unitLengths[u])
}

// Algorithm is how a region counts requests.
type Algorithm uint8

// The algorithms.
const (
	TokenBucket Algorithm = iota
	// LeakyBucket differs from TokenBucket only with Limit.Shape. See the package comment.
	LeakyBucket
	FixedWindow
	SlidingWindow
)

// algorithmNames are the names in documents, and algorithms their meanings. The last two names
// mean the same.
var (
	algorithmNames = []string{"token_bucket", "leaky_bucket", "fixed_window", "sliding_window_log", "sliding_window_counter"}
	algorithms     = []Algorithm{TokenBucket, LeakyBucket, FixedWindow, SlidingWindow, SlidingWindow}
)

// String returns the algorithm as the document writes it.
func (a Algorithm) String() string { return nameOf(algorithmNames, int(a)) }

// OnDisconnect is what a region does when its leases have expired because it does not reach
// the coordinators.
type OnDisconnect uint8

const (
	// OnDisconnectStanding serves the standing share. The Bound holds.
	OnDisconnectStanding OnDisconnect = iota
	// OnDisconnectHold keeps the last lease. Other regions may get the same tokens, so the
	// regions together can exceed the limit.
	OnDisconnectHold
	// OnDisconnectDeny denies everything.
	OnDisconnectDeny
	// OnDisconnectAllow admits everything and counts nothing.
	OnDisconnectAllow
)

var onDisconnectNames = []string{"standing", "hold", "deny", "allow"}

// String returns the policy as the document writes it.
func (o OnDisconnect) String() string { return nameOf(onDisconnectNames, int(o)) }

// OnStoreFailure is what an agent does when it does not reach its region's Redis.
type OnStoreFailure uint8

const (
	// OnStoreFailureLocal serves this agent's part of the standing share.
	OnStoreFailureLocal OnStoreFailure = iota
	// OnStoreFailureDeny denies everything.
	OnStoreFailureDeny
	// OnStoreFailureAllow admits everything.
	OnStoreFailureAllow
	// OnStoreFailureLocalFull is OnStoreFailureLocal with a part that begins full, and is at least one request.
	OnStoreFailureLocalFull
	// OnStoreFailureBounded serves this agent's part of the standing share, then remote charges, and then one hit on
	// credit. Its overshoot does not grow with the length or the number of outages.
	OnStoreFailureBounded
)

var onStoreFailureNames = []string{"local", "deny", "allow", "local_full", "bounded"}

// String returns the policy as the document writes it.
func (o OnStoreFailure) String() string { return nameOf(onStoreFailureNames, int(o)) }

// OnColdStart is what an agent does with a request if the standing share is spent and the
// region's first lease of the key has not come in time.
type OnColdStart uint8

const (
	// OnColdStartDeny denies it.
	OnColdStartDeny OnColdStart = iota
	// OnColdStartAdmit admits it and charges it at once. The lease pays the debt.
	OnColdStartAdmit
)

var onColdStartNames = []string{"deny", "admit"}

// String returns the policy as the document writes it.
func (o OnColdStart) String() string { return nameOf(onColdStartNames, int(o)) }

func nameOf(names []string, i int) string {
	if i >= len(names) {
		return "unknown"
	}
	return names[i]
}

// unitOf returns the unit of the given length, or UnitUnknown.
func unitOf(length time.Duration) Unit { return Unit(max(0, slices.Index(unitLengths, length))) }

// unit parses a limit's unit. Aliases like minutes, min and 1d require a newer cluster version.
func (b *builder) unit(f field) (Unit, bool) {
	equalsValue := func(name string) bool { return strings.EqualFold(name, f.Value.Value) }
	if f.Exists() && f.Value.Kind == yaml.ScalarNode && !slices.ContainsFunc(unitsByLength, equalsValue) {
		switch length, err := typed.Period(f.Value.Value); {
		case err != nil || length < time.Second:
		case unitOf(length) == UnitUnknown:
			f.Problem("`unit` is %s, which is not a single unit; use a multiplier, like `unit: "+
				"minute` and `unit_multiplier: 5`", quoted(f.Value.Value))
			return UnitSecond, false
		default:
			b.since(quota.CustomerVersion, f)
			return unitOf(length), true
		}
	}
	i, ok := f.Word(unitsByLength, true)
	return Unit(slices.Index(unitNames, unitsByLength[i])), ok
}

const (
	// DefaultStanding is the default standing_share of token and leaky buckets, in parts per million. It can be large
	// because other regions can borrow an idle share.
	DefaultStanding = 900_000
	// DefaultWindowStanding is the default standing_share of fixed and sliding windows. It is
	// small, because other regions cannot use these shares.
	DefaultWindowStanding = 100_000
	// fillsSoon is the longest refill time at which a lone region gets the entire bucket by default. For slower buckets
	// the coordinators keep a reserve, so that Redis data loss does not lock customers out for long.
	fillsSoon = 60 * quota.Second
)
