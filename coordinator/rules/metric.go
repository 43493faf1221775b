package rules

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// MaxMetricValue is how many bytes of a value AppendMetricValue shows at most.
const MaxMetricValue = 64

// metricLevels returns for each depth whether metrics show the value. They do if
// detailed_metric or value_to_metric is set and requests with different values match the rule.
// They do not for share_threshold, because these values share a bucket. It returns nil for most
// rules. Source: envoyproxy/ratelimit, config_impl.go, GetLimit.
func (r *Rule) metricLevels() (levels []bool) {
	path := r.node.path()
	for i, step := range path {
		varies := step.value == "" || strings.Contains(step.value, "*") && !step.share
		if !varies || !r.DetailedMetric && !step.valued {
			continue
		}
		if levels == nil {
			levels = make([]bool, len(path))
		}
		levels[i] = true
	}
	return levels
}

// MetricValues reports whether metrics of r show any values.
func (r *Rule) MetricValues() bool { return r.metric != nil }

// SameMetric reports whether metrics of r and other show the values of the same entries. Both
// rules must have the same ID.
func (r *Rule) SameMetric(other *Rule) bool { return slices.Equal(r.metric, other.metric) }

// AppendMetricValue appends the values that metrics show of entries that matched r, as
// "key=value|key2=value2". For most rules that is nothing. The text is printable UTF-8 on one
// line; separators and all other bytes are escaped as %XX. Values longer than MaxMetricValue
// are cut and end in "…".
func (r *Rule) AppendMetricValue(dst []byte, entries []Entry) []byte {
	first := true
	for i, e := range entries[:min(len(entries), len(r.metric))] {
		if !r.metric[i] {
			continue
		}
		if !first {
			dst = append(dst, '|')
		}
		first = false
		e.Value = r.folded(i, e.Value)
		dst = append(appendPrinting(dst, e.Key), '=')
		if r.hides(i, e.Value) {
			dst = appendDigest(append(appendPrinting(dst, r.encodings[i].pattern), '='), e.Value)
			continue
		}
		value := e.Value
		long := len(value) > MaxMetricValue
		if long {
			end := MaxMetricValue
			for end > MaxMetricValue-utf8.UTFMax && !utf8.RuneStart(value[end]) {
				end--
			}
			value = value[:end]
		}
		if dst = appendPrinting(dst, value); long {
			dst = append(dst, "…"...)
		}
	}
	return dst
}

// Shown returns the value of the entry at a depth as people may see it: the value, or what DigestIn reads
// if the descriptor has hash_value.
func (r *Rule) Shown(depth int, value string) string {
	value = r.folded(depth, value)
	if r.hides(depth, value) {
		return r.encodings[depth].pattern + "=" + r.encodings[depth].digestOf(value)
	}
	return value
}

func (r *Rule) hides(depth int, value string) bool {
	return depth < len(r.encodings) && r.encodings[depth].hash && value != ""
}

func appendPrinting(dst []byte, text string) []byte {
	for i := 0; i < len(text); {
		c, n := utf8.DecodeRuneInString(text[i:])
		bad := c == utf8.RuneError && n == 1
		if bad || !unicode.IsPrint(c) || c == '%' || c == '|' || c == '=' || c == '…' {
			for _, b := range []byte(text[i : i+n]) {
				dst = appendEscape(dst, b)
			}
		} else {
			dst = append(dst, text[i:i+n]...)
		}
		i += n
	}
	return dst
}
