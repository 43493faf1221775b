package strictyaml

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Text reads a scalar as text. YAML has other types for an unquoted 007, yes or 2026-01-01; Text
// returns them as they were written. It refuses a number with a point or an exponent, as
// envoyproxy/ratelimit does, because such a number has several spellings. An empty value is the empty
// text.
func (f Field) Text() (text string, ok bool) {
	n := f.Value
	if !f.Exists() || f.IsNull() && n.Value == "" {
		return "", true
	}
	if n.Kind == yaml.ScalarNode {
		switch n.ShortTag() {
		case "!!str", "!!int", "!!bool", "!!timestamp":
			return n.Value, true
		case "!!null":
			f.Problem("%s is %s, which YAML reads as null; put it in quotes if it is a string, or remove it", f, Quote(n.Value))
			return "", false
		case "!!float":
			f.Problem("%s is the number %s; put it in quotes if it is meant to be a string", f, Quote(n.Value))
			return "", false
		}
	}
	f.Want("a string")
	return "", false
}

// Bool reads true or false. Like envoyproxy/ratelimit it also takes the words of YAML 1.1, as yes and
// off.
func (f Field) Bool() bool {
	if !f.Exists() {
		return false
	}
	if n := f.Value; n.Kind == yaml.ScalarNode && n.Style&(yaml.SingleQuotedStyle|yaml.DoubleQuotedStyle|yaml.LiteralStyle|yaml.FoldedStyle) == 0 {
		switch n.Value {
		case "true", "True", "TRUE", "yes", "Yes", "YES", "on", "On", "ON", "y", "Y":
			return true
		case "false", "False", "FALSE", "no", "No", "NO", "off", "Off", "OFF", "n", "N":
			return false
		}
	}
	f.Want("true or false")
	return false
}

var wholeNumber = regexp.MustCompile(`^(0|[1-9][0-9_]*)$`)

// Whole reads a decimal whole number from low to high. It refuses other spellings, because 010 can
// mean 8 or 10. ok is false without a number.
func (f Field) Whole(low, high uint64) (v uint64, ok bool) { return f.WholeOr(low, high, "") }

// WholeOr is Whole, with advice for a number above high.
func (f Field) WholeOr(low, high uint64, advice string) (v uint64, ok bool) {
	if !f.Exists() {
		return 0, false
	}
	n, tag := f.Value, f.Value.ShortTag()
	if n.Kind == yaml.ScalarNode && tag == "!!int" && !wholeNumber.MatchString(n.Value) && n.Value[0] != '-' {
		f.Problem("%s is %s; write it as a plain decimal number", f, Quote(n.Value))
		return 0, false
	}
	v, err := strconv.ParseUint(strings.ReplaceAll(n.Value, "_", ""), 10, 64)
	if n.Kind == yaml.ScalarNode && tag == "!!int" && err == nil && low <= v && v <= high {
		return v, true
	}
	hint := ""
	if tag == "!!str" && wholeNumber.MatchString(n.Value) {
		hint = "; remove the quotes"
	} else if v > high && advice != "" {
		hint = "; " + advice
	}
	f.Problem("%s must be a whole number from %d to %d, not %s%s", f, low, high, Describe(n), hint)
	return 0, false
}

// Word reads one of several words. With fold it ignores case. ok is false without a word.
func (f Field) Word(words []string, fold bool) (index int, ok bool) {
	if !f.Exists() {
		return 0, false
	}
	n := f.Value
	if n.Kind == yaml.ScalarNode && !f.IsNull() {
		same := func(w string) bool { return w == n.Value || fold && strings.EqualFold(w, n.Value) }
		if index = slices.IndexFunc(words, same); index >= 0 {
			return index, true
		}
	}
	f.Problem("%s must be one of %s, not %s%s", f, strings.Join(words, ", "), Describe(n), DidYouMean(n.Value, words))
	return 0, false
}
