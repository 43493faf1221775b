package telemetry

import (
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// envoyproxyLabels finds the labels domain, key1 and key2. envoyproxy/ratelimit gives each descriptor a StatsD name,
// like shop.tier_gold.user_ann, and the labels are its first three parts. So a dot in a value begins the next label.
//
// Unlike there, values of requests are capped, cut and hashed as in the agent's own metrics. Beyond the cap, a
// descriptor has the labels of its rule.
type envoyproxyLabels struct {
	shown      *values // of detailed_metric and value_to_metric; shared with the agent's own metrics
	overridden values  // of descriptors that bring their own limit
	set        atomic.Pointer[rules.Set]
	cache      sync.Map // labelsKey -> [3]string
}

type labelsKey struct{ ruleID, values string }

func (l *envoyproxyLabels) adopted(set *rules.Set) {
	l.set.Store(set)
	l.overridden.adopted(slices.Concat(set.Rules(), set.Unmatched()))
	l.cache.Clear()
}

// of returns the labels of a descriptor that has matched r.
func (l *envoyproxyLabels) of(r *rules.Rule, d *enforce.Descriptor) [3]string {
	if labels, ok := l.ofOverride(r, d); ok {
		return labels
	}
	key := labelsKey{r.ID, l.shown.of(r, d.Entries)}
	if labels, ok := l.cache.Load(key); ok {
		return labels.([3]string)
	}
	levels := statLevels(r)
	if key.values != otherValues {
		showValues(levels, r, d.Entries)
	}
	labels := statLabels(r.Domain, levels)
	l.cache.Store(key, labels)
	return labels
}

// ofOverride returns the labels of a descriptor that brings its own limit, which have all its values. They are read
// from its key, because that hides what hash_value asks for even if no rule matches.
func (l *envoyproxyLabels) ofOverride(r *rules.Rule, d *enforce.Descriptor) (labels [3]string, ok bool) {
	set := l.set.Load()
	if d.Override.IsZero() || r.NoOverride || set == nil {
		return labels, false
	}
	_, _, key := set.Overridden(r.Domain, set.Resolve(r.Domain, d.Entries, d.Sources), d.Override)
	identity, err := rules.DecodeKey(key)
	if err != nil { // the rules have changed since the decision
		return labels, false
	}
	var levels []string
	for _, part := range identity.Parts {
		if len(part.Value) > rules.MaxMetricValue {
			part.Value = strings.ToValidUTF8(part.Value[:rules.MaxMetricValue], "") + "…"
		}
		levels = append(levels, strings.Replace(part.String(), "=", "_", 1))
	}
	labels = statLabels(r.Domain, levels)
	return labels, l.overridden.capped(r, []byte(strings.Join(labels[:], "."))) != otherValues
}

// statLevels returns each level of a rule as key_value, or as key if it has no value.
func statLevels(r *rules.Rule) (levels []string) {
	_, path, _ := strings.Cut(r.ID, "/") // a slash in the domain is escaped
	for level := range strings.SplitSeq(path, "|") {
		levels = append(levels, statLevel(level))
	}
	return levels
}

// showValues replaces the levels whose values the rule shows in metrics.
func showValues(levels []string, r *rules.Rule, entries []rules.Entry) {
	above := ""
	for i := range min(len(levels), len(entries)) {
		upToHere := string(r.AppendMetricValue(nil, entries[:i+1]))
		level := strings.TrimPrefix(upToHere[len(above):], "|")
		above = upToHere
		if !r.DetailedMetric { // only detailed_metric writes key_ for an empty value
			level = strings.TrimSuffix(level, "=")
		}
		if level != "" {
			levels[i] = statLevel(level)
		}
	}
}

// statLevel turns key=value, with %XX for special characters, into key_value.
func statLevel(escaped string) string {
	level := strings.Replace(escaped, "=", "_", 1)
	if plain, err := url.PathUnescape(level); err == nil {
		return plain
	}
	return level
}

var (
	statsdSeparators = strings.NewReplacer(":", "_", "|", "_")
	dottedQuad       = regexp.MustCompile(`(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})`)
)

// statLabels returns the first parts of the StatsD name. An IPv4 address stays in one part.
func statLabels(domain string, levels []string) (labels [3]string) {
	name := statsdSeparators.Replace(domain + "." + strings.Join(levels, "."))
	name = dottedQuad.ReplaceAllString(name, "${1}_${2}_${3}_${4}")
	name = EscapeControls(strings.ToValidUTF8(name, "\uFFFD"))
	copy(labels[:], strings.Split(name, "."))
	return labels
}
