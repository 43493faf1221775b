package rules

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/typed"
)

// Ban says when a rate limit blocks a client who keeps exceeding it. All durations are whole seconds.
type Ban struct {
	// After is how many seconds of any period Within must reach the Threshold. It is at most Within.
	After, Within time.Duration
	// For is how long the client is blocked.
	For time.Duration
	// DenialsPerSecond is 0 if the document leaves it out. See Threshold.
	DenialsPerSecond int
}

// Threshold returns how many denials a second needs to count towards the ban.
func (b Ban) Threshold() int { return cmp.Or(b.DenialsPerSecond, quota.DenialsPerStrike) }

// String returns the ban for people: "for 10m after 10s of denials within 1m".
func (b Ban) String() string {
	denials := "denials"
	if b.Threshold() != quota.DenialsPerStrike {
		denials = fmt.Sprintf("%d or more denials a second", b.Threshold())
	}
	return fmt.Sprintf("for %s after %s of %s within %s", shortest(b.For), shortest(b.After), denials, shortest(b.Within))
}

// shortest writes whole seconds in the largest unit that divides them.
func shortest(d time.Duration) string {
	switch {
	case d%day == 0:
		return fmt.Sprintf("%dd", d/day)
	case d%time.Hour == 0:
		return fmt.Sprintf("%dh", d/time.Hour)
	case d%time.Minute == 0:
		return fmt.Sprintf("%dm", d/time.Minute)
	}
	return fmt.Sprintf("%ds", d/time.Second)
}

const (
	// maxBanAfter bounds the leader's memory, which has each second that counts.
	maxBanAfter  = 5 * time.Minute
	maxBanWithin = day
	maxBanFor    = 365 * day
	// maxBanThreshold bounds the agents' reports, which have the time of each denial up to the threshold.
	maxBanThreshold = 1000
	// oneBurst is how many seconds a single burst of requests can touch.
	oneBurst = 2 * time.Second

	banExample = "{after: 10s, within: 1m, for: 10m}"
)

var (
	requiredBanKeys = []string{"after", "within", "for"}
	banKeys         = slices.Concat(requiredBanKeys, []string{"denials_per_second"})
)

// ban reads the key `ban` of a limit that is complete otherwise.
func (b *builder) ban(rule *Rule, l *Limit, f field) {
	if !b.since(quota.ResilienceVersion, f).Exists() {
		return
	}
	if f.Value.Kind != yaml.MappingNode {
		f.Want("a mapping like " + banExample)
		return
	}
	for _, obstacle := range []string{l.obstacleToBan(), rule.obstacleToBan()} {
		if obstacle != "" {
			f.KeyProblem("`ban` does not work %s", obstacle)
		}
	}
	fields := f.Mapping(banKeys...)
	for _, key := range requiredBanKeys {
		if !fields.Get(key).Exists() {
			f.Problem("`%s` is missing; use `ban: %s`", key, banExample)
		}
	}
	after := fields.Get("after")
	l.Ban = &Ban{
		After:  wholeSeconds(after, maxBanAfter, "10s (how long a client keeps being denied, not how often)"),
		Within: wholeSeconds(fields.Get("within"), maxBanWithin, "1m"),
		For:    wholeSeconds(fields.Get("for"), maxBanFor, "10m"),
	}
	if n, ok := b.since(quota.FleetVersion, fields.Get("denials_per_second")).Whole(1, maxBanThreshold); ok {
		l.Ban.DenialsPerSecond = int(n)
	}
	switch {
	case l.Ban.After == 0 || l.Ban.Within == 0: // reported already
	case l.Ban.After > l.Ban.Within:
		after.Problem("`after` is longer than `within`, so no client would ever be banned; use at most %s",
			shortest(l.Ban.Within))
	case l.Ban.After <= oneBurst:
		b.doubt(rule.node, "with `after: %s`, one burst of requests, like a page load, can ban a client; 10s is safer",
			shortest(l.Ban.After))
	}
}

// wholeSeconds reads a duration of at least a second. It returns 0 if there is none.
func wholeSeconds(f field, most time.Duration, example string) time.Duration {
	if !f.Exists() {
		return 0
	}
	d, err := typed.Duration(f.Value.Value)
	switch {
	case err != nil:
		f.Want("a duration with a unit, like " + example)
	case d < time.Second || d > most || d%time.Second != 0:
		f.Want("a whole number of seconds from 1s to " + shortest(most))
	default:
		return d
	}
	return 0
}

// obstacleToBan says why the denials of a limit do not show abuse and what to write instead, or nothing if they do.
func (l *Limit) obstacleToBan() string {
	const deniesEarly = "with a strict limit, which can deny a client who is below it; "
	switch {
	case l.Rate.Per >= quota.MicrosOf(day):
		return "with a budget: exhausting a budget is not abuse; " +
			"put `ban` on a limit per second, minute or hour, next to the budget in `rate_limits`"
	case !l.Whole && l.obstacleTo(EnforcementLocalFirst) != "":
		return deniesEarly + "set `enforcement: per_region` on the limit"
	case !l.Whole:
		return deniesEarly + "set `enforcement: local_first` or `per_region` on the limit"
	case l.RequestsPerUnit == 0:
		return "with a limit of 0, which already denies everything; remove it, or set `requests_per_unit` above 0"
	}
	return ""
}

// obstacleToBan says why a block cannot name one client of a rule and what to write instead, or nothing if it can.
func (r *Rule) obstacleToBan() string {
	const instead = "put it on a rule that counts each client separately, like `key: remote_address` without a `value`"
	path := r.node.path()
	seen := map[string]bool{}
	separates := false
	for _, n := range path {
		if n.share {
			return "with `share_threshold`, which counts many values together; " + instead
		}
		if seen[n.key] {
			return "with the key " + quoted(n.key) + " on two levels, because a block cannot repeat a key; rename one of them"
		}
		seen[n.key] = true
		separates = separates || n.value == "" || n.pieces != nil
	}
	switch {
	case !separates:
		return "on a rule with only fixed values: one client would get all its callers banned; " + instead
	case len(path) > maxBlockEntries:
		return fmt.Sprintf("on a rule with %d levels, because a block has at most %d keys; put it on a rule with fewer",
			len(path), maxBlockEntries)
	case r.QuotaMode:
		return "with `quota_mode`, where a request may exceed this limit and still be allowed; remove one of them"
	}
	return ""
}
