package rules

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/quorate/quorate/coordinator/rules/normal"
	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

// literalDoubts finds the names and values that are taken literally, and probably match no request. It runs only when
// somebody asks: agents and coordinators read rules without it.
func (s *Set) literalDoubts() (all Problems) {
	for _, domain := range s.names {
		s.domains[domain].walk(func(n *node) {
			if len(all) == strictyaml.MaxProblems {
				return
			}
			if text := n.literalDoubt(); text != "" {
				all = append(all, Problem{File: n.file, Line: n.line, Message: text})
			}
		})
	}
	return all
}

// literalDoubt says why a descriptor or a domain may match nothing, and what to write. It returns "" for most.
func (n *node) literalDoubt() string {
	if strings.ContainsAny(n.key, "$%{<") && variable.MatchString(n.key) {
		return fmt.Sprintf("the name %s looks like %s; %s", quoted(n.key), unexpanded, expandIt)
	}
	if n.ranged || n.value == "" {
		return ""
	}
	if network, ok := normal.ParseNetwork(n.value); ok && n.key == "remote_address" && !network.IsSingleIP() {
		return fmt.Sprintf("Envoy sends single addresses as `remote_address`, and none equals %s; use `range: %s`, "+
			"with `share_threshold: true` if they all share one count", quoted(n.value), network)
	}
	if sent := withPrefixLength(Entry{n.key, n.value}); sent.Value != n.value {
		return fmt.Sprintf("Envoy sends `%s` with a prefix length, and never as %s; use `value: %s`",
			n.key, quoted(n.value), sent.Value)
	}
	look, subject := lookOf(n.key, n.value), quoted(n.value)
	if look.notation == plainText {
		return ""
	}
	if n.hash && look.notation != unexpanded { // it may be a secret
		look.meant, subject = nil, "the value"
	}
	return fmt.Sprintf("%s looks like %s, but is matched literally; %s", subject, look.notation, look.adviceForRule())
}

const expandIt = "replace it with its value, or expand it first, for example with envsubst"

func (l lookalike) adviceForRule() string {
	switch {
	case l.notation == unexpanded:
		return expandIt
	case l.notation == negation:
		return "omit `value`, and add a separate descriptor with `unlimited: true` for the exception"
	case l.notation == addressSpan && len(l.meant) > 0:
		return "use " + descriptorsWith("range", l.meant)
	case len(l.meant) > 0:
		return "use " + descriptorsWith("value", l.meant) + l.aboutCounts()
	case l.notation == strayCharacter:
		return "remove it"
	}
	return "use one descriptor for each value, or a pattern with `*`"
}

// aboutCounts says how a pattern counts: who writes a route mostly wants one count for it.
func (l lookalike) aboutCounts() string {
	if !strings.Contains(strings.Join(l.meant, ""), "*") {
		return ""
	}
	return ". A `*` matches any text, and each value has its own count unless you add `share_threshold: true`"
}

// descriptorsWith names a descriptor for each value of a key of the document.
func descriptorsWith(key string, values []string) string {
	if len(values) == 1 {
		return fmt.Sprintf("`%s: %.200q`", key, values[0])
	}
	return fmt.Sprintf("one descriptor for each `%s`: %s", key, someOf(values))
}

// someOf lists the first values.
func someOf(values []string) string {
	const most = 12
	var texts []string
	for _, value := range values[:min(len(values), most)] {
		texts = append(texts, fmt.Sprintf("%.200q", value))
	}
	if len(values) > most {
		texts = append(texts, "and "+strconv.Itoa(len(values)-most)+" more")
	}
	return strings.Join(texts, ", ")
}
