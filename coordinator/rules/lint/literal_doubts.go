package lint

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/lint/internal/notation"
	"github.com/quorate/quorate/coordinator/rules/normal"
	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

// literalDoubts warns about names and values that are matched literally but probably were not meant to be.
func literalDoubts(s *rules.Set) (all rules.Problems) {
	for _, domain := range s.Domains() {
		walk(s.Root(domain), func(d rules.Descriptor) {
			if len(all) == strictyaml.MaxProblems {
				return
			}
			if text := literalWarning(d); text != "" {
				all = append(all, rules.Problem{File: d.File, Line: d.Line, Message: text})
			}
		})
	}
	return all
}

// literalWarning returns a warning with a suggested fix if the descriptor or domain is unlikely to match, or else "".
func literalWarning(d rules.Descriptor) string {
	if d.HasIneffectiveValue() {
		return ""
	}
	if notation.IsUnexpandedName(d.Key) {
		return fmt.Sprintf("the name %s looks like %s; %s", strictyaml.Quote(d.Key), notation.Unexpanded, expandAdvice)
	}
	if d.Ranged || d.Value == "" {
		return ""
	}
	if rules.IsTypedDigest(d.Value) && !d.Hashed {
		return fmt.Sprintf("the value looks like a digest, but %s is not hashed here, so it is matched literally; "+
			"set `hash_value: true`, or write the value itself", strictyaml.Quote(d.Key))
	}
	network, isNetwork := normal.ParseNetwork(d.Value)
	if isNetwork && d.Key == remoteAddressKey && !d.AsEnvoyproxy { // it matches in any spelling
		return ""
	}
	if isNetwork && d.Key == remoteAddressKey && !network.IsSingleIP() {
		return fmt.Sprintf("Envoy sends single addresses as `remote_address`, and none equals %s; use `range: %s`, "+
			"with `share_threshold: true` if they all share one count", strictyaml.Quote(d.Value), network)
	}
	if warning := d.SpellingWarning(); warning != "" {
		return warning
	}
	guess := notation.Of(d.Key, d.Value)
	subject := strictyaml.Quote(d.Value)
	if guess.Kind == notation.PlainText {
		return requestValueWarning(d)
	}
	if d.Hashed && guess.Kind != notation.Unexpanded { // it may be a secret
		guess.Suggestions = nil
		subject = "the value"
	}
	return fmt.Sprintf("%s looks like %s, but is matched literally; %s", subject, guess.Kind, adviceForRule(guess))
}

const (
	expandAdvice = "replace it with its value, or expand it first, for example with envsubst"
	blankAdvice  = "replace it with the value that requests send"
)

func adviceForRule(guess notation.Guess) string {
	switch {
	case guess.Kind == notation.Unexpanded:
		return expandAdvice
	case guess.Kind == notation.Blank:
		return blankAdvice
	case guess.Kind == notation.Negation:
		return "omit `value`, and add a separate descriptor with `unlimited: true` for the exception"
	case guess.Kind == notation.AddressRange && len(guess.Suggestions) > 0:
		return "use " + suggestDescriptors("range", guess.Suggestions)
	case len(guess.Suggestions) > 0:
		return "use " + suggestDescriptors("value", guess.Suggestions) + wildcardHint(guess.Suggestions)
	case guess.Kind == notation.StrayCharacter:
		return "remove it"
	}
	return "use one descriptor for each value, or a pattern with `*`"
}

// wildcardHint explains that a pattern counts each value separately, because users usually want one count per route.
func wildcardHint(suggestions []string) string {
	if !strings.Contains(strings.Join(suggestions, ""), "*") {
		return ""
	}
	return ". A `*` matches any text, and each value has its own count unless you add `share_threshold: true`"
}

// suggestDescriptors formats the suggestion to use one descriptor per value.
func suggestDescriptors(key string, values []string) string {
	if len(values) == 1 {
		return fmt.Sprintf("`%s: %.200q`", key, values[0])
	}
	return fmt.Sprintf("one descriptor for each `%s`: %s", key, formatList(values))
}

// formatList formats values as a quoted list, truncated if it is long.
func formatList(values []string) string {
	const maxShown = 12
	var texts []string
	for _, value := range values[:min(len(values), maxShown)] {
		texts = append(texts, fmt.Sprintf("%.200q", value))
	}
	if len(values) > maxShown {
		texts = append(texts, "and "+strconv.Itoa(len(values)-maxShown)+" more")
	}
	return strings.Join(texts, ", ")
}
