package rules

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/quorate/quorate/coordinator/rules/internal/notation"
	"github.com/quorate/quorate/coordinator/rules/normal"
	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

// literalDoubts warns about names and values that are matched literally but probably were not meant to be. It runs on
// demand, so it does not slow down rule loading in agents and coordinators.
func (s *Set) literalDoubts() (all Problems) {
	for _, domain := range s.names {
		s.domains[domain].walk(func(n *node) {
			if len(all) == strictyaml.MaxProblems {
				return
			}
			if text := n.literalWarning(); text != "" {
				all = append(all, Problem{File: n.file, Line: n.line, Message: text})
			}
		})
	}
	return all
}

// literalWarning returns a warning with a suggested fix if the descriptor or domain is unlikely to match, or else "".
func (n *node) literalWarning() string {
	if n.variableFlaw() != "" || n.maskFlaw() != "" {
		return ""
	}
	if notation.IsUnexpandedName(n.key) {
		return fmt.Sprintf("the name %s looks like %s; %s", quoted(n.key), notation.Unexpanded, expandAdvice)
	}
	if n.ranged || n.value == "" {
		return ""
	}
	network, isNetwork := normal.ParseNetwork(n.value)
	if isNetwork && n.key == remoteAddressKey && !n.asEnvoyproxy { // it matches in any spelling
		return ""
	}
	if isNetwork && n.key == remoteAddressKey && !network.IsSingleIP() {
		return fmt.Sprintf("Envoy sends single addresses as `remote_address`, and none equals %s; use `range: %s`, "+
			"with `share_threshold: true` if they all share one count", quoted(n.value), network)
	}
	if warning := n.spellingWarning(); warning != "" {
		return warning
	}
	guess := notation.Of(n.key, n.value)
	subject := quoted(n.value)
	if guess.Kind == notation.PlainText {
		return ""
	}
	if n.hash && guess.Kind != notation.Unexpanded { // it may be a secret
		guess.Suggestions = nil
		subject = "the value"
	}
	return fmt.Sprintf("%s looks like %s, but is matched literally; %s", subject, guess.Kind, adviceForRule(guess))
}

// spellingWarning finds an IPv6 address that Envoy spells differently.
func (n *node) spellingWarning() string {
	if sent := canonicalValue(Entry{n.key, n.value}); sent != n.value && isFromEnvoy(n.key) && !n.hash {
		return fmt.Sprintf("Envoy never sends the address as %s; use `value: %q`", quoted(n.value), sent)
	}
	return ""
}

// isFromEnvoy reports whether Envoy sends the client's address under this key.
func isFromEnvoy(key string) bool { return key == remoteAddressKey || key == maskedAddressKey }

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
