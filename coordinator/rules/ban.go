package rules

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/normal"
	"github.com/quorate/quorate/coordinator/rules/typed"
)

// Ban configures the automatic blocking of clients that keep exceeding a rate limit. All durations are whole seconds.
type Ban struct {
	// A client is banned once it has reached Threshold for a total of After in any interval of length Within. After
	// never exceeds Within.
	After, Within time.Duration
	// For is how long the client is blocked.
	For time.Duration
	// DenialsPerSecond is 0 if unset. See Threshold.
	DenialsPerSecond int
}

// Threshold returns the number of denials at which a second counts towards the ban.
func (b Ban) Threshold() int { return cmp.Or(b.DenialsPerSecond, quota.DenialsPerStrike) }

// String describes the ban, like "for 10m after 10s of denials within 1m".
func (b Ban) String() string {
	denials := "denials"
	if b.Threshold() != quota.DenialsPerStrike {
		denials = fmt.Sprintf("%d or more denials a second", b.Threshold())
	}
	return fmt.Sprintf("for %s after %s of %s within %s", formatDuration(b.For), formatDuration(b.After), denials,
		formatDuration(b.Within))
}

// formatDuration formats a whole number of seconds in the largest unit that divides it evenly.
func formatDuration(d time.Duration) string {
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
	// maxBanAfter bounds memory use on the leader, which tracks every second that reached the threshold.
	maxBanAfter  = 5 * time.Minute
	maxBanWithin = day
	maxBanFor    = 365 * day
	// maxBanThreshold bounds the size of agent reports, which carry a timestamp per denial up to the threshold.
	maxBanThreshold = 1000
	// burstSpan is the number of distinct seconds that a single burst of requests can span.
	burstSpan = 2 * time.Second

	banExample = "{after: 10s, within: 1m, for: 10m}"
)

var (
	requiredBanKeys = []string{"after", "within", "for"}
	banKeys         = slices.Concat(requiredBanKeys, []string{"denials_per_second"})
)

// ban parses the `ban` field. The rest of the limit must already be parsed.
func (b *builder) ban(rule *Rule, l *Limit, f field) {
	if !b.since(quota.ResilienceVersion, f).Exists() {
		return
	}
	if f.Value.Kind != yaml.MappingNode {
		f.Want("a mapping like " + banExample)
		return
	}
	for _, conflict := range []string{l.banConflict(), rule.banConflict()} {
		if conflict != "" {
			f.KeyProblem("`ban` does not work %s", conflict)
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
		After:  parseSeconds(after, maxBanAfter, "10s (how long a client keeps being denied, not how often)"),
		Within: parseSeconds(fields.Get("within"), maxBanWithin, "1m"),
		For:    parseSeconds(fields.Get("for"), maxBanFor, "10m"),
	}
	if n, ok := b.since(quota.FleetVersion, fields.Get("denials_per_second")).Whole(1, maxBanThreshold); ok {
		l.Ban.DenialsPerSecond = int(n)
	}
	switch {
	case l.Ban.After == 0 || l.Ban.Within == 0: // already reported
	case l.Ban.After > l.Ban.Within:
		after.Problem("`after` is longer than `within`, so no client would ever be banned; use at most %s",
			formatDuration(l.Ban.Within))
	case l.Ban.After <= burstSpan:
		b.doubt(rule.node, "with `after: %s`, one burst of requests, like a page load, can ban a client; 10s is safer",
			formatDuration(l.Ban.After))
	}
}

// parseSeconds parses a duration of at least one second. It returns 0 if the field is missing or invalid.
func parseSeconds(f field, maximum time.Duration, example string) time.Duration {
	if !f.Exists() {
		return 0
	}
	d, err := typed.Duration(f.Value.Value)
	switch {
	case err != nil:
		f.Want("a duration with a unit, like " + example)
	case d < time.Second || d > maximum || d%time.Second != 0:
		f.Want("a whole number of seconds from 1s to " + formatDuration(maximum))
	default:
		return d
	}
	return 0
}

// banConflict explains why the limit's denials do not indicate abuse, and suggests a fix. It returns "" if the limit
// supports bans.
func (l *Limit) banConflict() string {
	const deniesEarly = "with a strict limit, which can deny a client who is below it; "
	switch {
	case l.Rate.Per >= quota.MicrosOf(day):
		return "with a budget: exhausting a budget is not abuse; " +
			"put `ban` on a limit per second, minute or hour, next to the budget in `rate_limits`"
	case !l.Whole && l.EnforcementConflict(EnforcementLocalFirst) != "":
		return "with a window or `shape`, which stay strict, and so can deny a client who is below the limit; " +
			"use a token bucket with `enforcement: local_first`, or set `enforcement: per_region` on the limit"
	case !l.Whole:
		return deniesEarly + "set `enforcement: local_first` or `per_region` on the limit"
	case l.RequestsPerUnit == 0:
		return "with a limit of 0, which already denies everything; remove it, or set `requests_per_unit` above 0"
	}
	return ""
}

// banConflict explains why a block cannot target a single client of the rule, and suggests a fix. It returns "" if
// the rule supports bans.
func (r *Rule) banConflict() string {
	const advice = "put it on a rule that counts each client separately, like `key: remote_address` without a `value`"
	path := r.node.path()
	seen := map[string]bool{}
	perClient := false
	for _, n := range path {
		if n.share {
			return "with `share_threshold`, which counts many values together; " + advice
		}
		if seen[n.key] {
			return "with the key " + quoted(n.key) + " on two levels, because a block cannot repeat a key; rename one of them"
		}
		seen[n.key] = true
		perClient = perClient || n.value == "" || n.pieces != nil
	}
	switch {
	case !perClient:
		return "on a rule with only fixed values: one client would get all its callers banned; " + advice
	case len(path) > maxBlockEntries:
		return fmt.Sprintf("on a rule with %d levels, because a block has at most %d keys; put it on a rule with fewer",
			len(path), maxBlockEntries)
	case r.QuotaMode:
		return "with `quota_mode`, where a request may exceed this limit and still be allowed; remove one of them"
	}
	return ""
}

// A ban is a block whose key ends with banSuffix, like api|remote_address=203.0.113.9#ban, so it never overwrites an
// operator's block. Its values are client-controlled and therefore match literally: 0.0.0.0/0 is not treated as a
// network.

const (
	banSuffix = "#ban"
	// maxPlainBanKey is the key length above which all values are hashed, to bound memory use on the leader.
	maxPlainBanKey = 256
)

// IsBan reports whether a block key belongs to a ban.
func IsBan(k quota.Key) bool { return strings.HasSuffix(string(k), banSuffix) }

// BanKey returns the key that bans a descriptor, given the request's raw entries. ok is false if they cannot be
// blocked, for example because a value is empty.
func (s *Set) BanKey(domain string, entries []Entry) (k quota.Key, ok bool) {
	entries = s.Folded(domain, entries)
	if !s.HasDomain(domain) || CheckBlock(entries) != nil {
		return "", false
	}
	parts := make([]Part, len(entries))
	for i, e := range entries {
		parts[i] = Part{Key: e.Key, Value: e.Value}
		if s.domains[domain].hides[e.Key] || !isCopyable(e.Value) {
			parts[i] = hashedPart(e)
		}
	}
	k = banKey(domain, parts)
	if len(k) > maxPlainBanKey {
		for i, e := range entries {
			parts[i] = hashedPart(e)
		}
		k = banKey(domain, parts)
	}
	return k, len(k) <= maxBlockKey
}

// CanBan reports whether k is a ban key with this rule's domain and descriptor keys.
func (r *Rule) CanBan(k quota.Key) bool {
	if !IsBan(k) || len(k) > maxBlockKey {
		return false
	}
	domain, parts, ok := decodeBlock(k, nil)
	path := r.node.path()
	isMissing := func(n *node) bool {
		return !slices.ContainsFunc(parts, func(p Part) bool { return p.Key == n.key })
	}
	return ok && domain == r.Domain && len(parts) == len(path) && !slices.ContainsFunc(path, isMissing)
}

// isCopyable reports whether a value survives being copied from a listing into a command.
func isCopyable(value string) bool {
	unprintable := func(r rune) bool { return r == utf8.RuneError || !unicode.IsPrint(r) }
	if len(value) > maxValue || strings.ContainsFunc(value, unprintable) {
		return false
	}
	return !IsTypedDigest(value) && !MayMarkDigest(value) && value == strings.TrimSpace(value)
}

func hashedPart(e Entry) Part { return Part{Key: e.Key, Digest: Digest(e.Value)} }

// banKey sorts parts, and returns their key.
func banKey(domain string, parts []Part) quota.Key {
	slices.SortFunc(parts, func(a, b Part) int { return cmp.Compare(a.Key, b.Key) })
	return Identity{Domain: domain, Parts: parts}.Key() + banSuffix
}

// candidateBanKeys returns every ban key that an operator's entries could refer to.
func candidateBanKeys(domain string, entries []Entry) (keys []quota.Key) {
	candidates := [][]Part{nil}
	for _, e := range entries {
		var extended [][]Part
		for _, part := range candidateBanParts(e) {
			for _, prefix := range candidates {
				extended = append(extended, append(slices.Clone(prefix), part))
			}
		}
		candidates = extended
	}
	for _, parts := range candidates {
		keys = append(keys, banKey(domain, parts))
	}
	return keys
}

// candidateBanParts returns the variants of an entry: as typed, normalized, and as Envoy sends it, each both plain and
// hashed.
func candidateBanParts(e Entry) (parts []Part) {
	if digest := DigestIn(e.Value); digest != "" {
		return []Part{{Key: e.Key, Digest: digest}, hashedPart(e)}
	}
	form := normal.Guess(e.Key, e.Value)
	values := []string{
		e.Value, form.Of(e.Value, 128), fromSource(form, e.Value), canonicalValue(e), withPrefixLength(e).Value,
		withoutRange(e.Value),
	}
	slices.Sort(values)
	for _, value := range slices.Compact(values) {
		parts = append(parts, Part{Key: e.Key, Value: value}, hashedPart(Entry{e.Key, value}))
	}
	return parts
}

// withoutRange strips the range from a value like 10.9.1.1@10.9.0.0/16. Other values are returned unchanged.
func withoutRange(value string) string {
	client, network, _ := strings.Cut(value, rangeSeparator)
	_, isClient := normal.ParseNetwork(client)
	_, isRange := normal.ParseNetwork(network)
	if isClient && isRange {
		return client
	}
	return value
}
