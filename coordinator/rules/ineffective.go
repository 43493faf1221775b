package rules

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

// Some descriptors provably cannot do what they say, like a pattern that an earlier one hides. Vet refuses those that
// are new or changed. They are only warnings in rules that are in effect, which must stay applicable, and in the
// dialect envoyproxy, whose files must load unchanged. A check that can be wrong belongs in package lint instead.

// flaw is one reason why a descriptor is ineffective.
type flaw struct {
	flawID
	node    *node
	message string
}

// flawID identifies a flaw across edits, which may move it to another line or file.
type flawID struct {
	descriptor string
	check      int    // the index in flawChecks
	replaces   string // the unknown name, for a flaw of that kind
}

// flawChecks each return a message with a suggested fix, or "".
var flawChecks = []func(*node) string{
	(*node).emptyValueFlaw, (*node).idleModeFlaw, (*node).hiddenFlaw, (*node).variableFlaw, (*node).maskFlaw,
}

// flaws returns those of all descriptors, but for unknown names in `replaces`.
func (s *Set) flaws() (all []flaw) {
	for _, domain := range s.Domains() {
		s.domains[domain].walk(func(n *node) {
			for i, check := range flawChecks {
				if message := check(n); message != "" {
					all = append(all, flaw{flawID{descriptor: n.id(domain), check: i}, n, message})
				}
			}
		})
	}
	return all
}

func problemsOf(flaws []flaw) (all Problems) {
	for _, f := range flaws[:min(len(flaws), strictyaml.MaxProblems)] {
		all = append(all, Problem{File: f.node.file, Line: f.node.line, Message: f.message})
	}
	return all
}

// Ineffective warns about the descriptors that cannot do what they say, whatever other parts their domain has. It omits
// those that are ineffective in one of the known sets too. lint.Doubts includes all of them.
func (s *Set) Ineffective(known ...*Set) Problems {
	isKnown := map[flawID]bool{}
	for _, other := range known {
		for _, f := range other.flaws() {
			isKnown[f.flawID] = true
		}
	}
	return problemsOf(slices.DeleteFunc(s.flaws(), func(f flaw) bool { return isKnown[f.flawID] }))
}

// toleratedAdvice ends each refusal that the dialect envoyproxy lifts.
const toleratedAdvice = ". With `dialect: envoyproxy`, it loads as it is"

// refusedFlaws returns the flaws of new that Vet refuses. old may be nil.
func refusedFlaws(old, new *Set) []flaw {
	all := slices.DeleteFunc(append(new.flaws(), new.replacesFlaws()...), flaw.isTolerated)
	for i := range all {
		all[i].message += toleratedAdvice
	}
	if len(all) == 0 || old == nil {
		return all
	}
	isOld := map[flawID]bool{}
	for _, f := range old.flaws() {
		isOld[f.flawID] = true
	}
	isUnchanged := unchangedRules(old, new)
	return slices.DeleteFunc(all, func(f flaw) bool {
		if f.replaces != "" { // one team must be able to remove a rule that another's part replaces
			return isUnchanged(f.descriptor)
		}
		return isOld[f.flawID] && !f.node.hasRule(func(r *Rule) bool { return !isUnchanged(r.ID) })
	})
}

// isTolerated reports whether the flaw is in the dialect envoyproxy.
func (f flaw) isTolerated() bool {
	if f.node.parent == nil {
		return f.node.unmatched.dialect == DialectEnvoyproxy
	}
	return f.node.asEnvoyproxy || f.node.rule != nil && f.node.rule.dialect == DialectEnvoyproxy
}

// hasRule reports whether a rule at or below n satisfies is.
func (n *node) hasRule(is func(*Rule) bool) bool {
	return n.rule != nil && is(n.rule) || slices.ContainsFunc(n.children, func(c *node) bool { return c.hasRule(is) })
}

func (n *node) emptyValueFlaw() string {
	if !n.emptyValue {
		return ""
	}
	return fmt.Sprintf("an empty `value` matches every value of %s, not only requests without one; fill it in, "+
		"or remove `value` if this descriptor is for all of them", quoted(n.key))
}

// idleModeFlaw finds a mode on a descriptor without a limit, unless all rules below it have that mode themselves.
func (n *node) idleModeFlaw() string {
	if n.rule != nil || !n.shadow && !n.quotaMode {
		return ""
	}
	lacksMode := func(r *Rule) bool { return n.shadow && !r.Shadow || n.quotaMode && !r.QuotaMode }
	if len(n.children) > 0 && !n.hasRule(lacksMode) {
		return ""
	}
	return "`shadow_mode` and `quota_mode` have no effect on a descriptor without a limit; " +
		"set them on the nested descriptors that have limits"
}

// shellVariable matches ${NAME} and ${NAME:-default}, which unlike other forms of variables mean nothing else.
var shellVariable = regexp.MustCompile(`\$\{[A-Za-z_]\w*(?::?[-=?+][^{}]*)?\}`)

func (n *node) variableFlaw() string {
	for _, text := range []string{n.key, n.value} {
		if !strings.Contains(text, "${") {
			continue
		}
		if variable := shellVariable.FindString(text); variable != "" {
			return quoted(variable) + " is an unexpanded variable; " +
				"replace it with its value, or expand it first, for example with envsubst"
		}
	}
	return ""
}

// maskFlaw finds a value of masked_remote_address that Envoy never sends.
func (n *node) maskFlaw() string {
	if n.key != maskedAddressKey || n.open() {
		return ""
	}
	e := Entry{n.key, n.value}
	if sent := withPrefixLength(e); sent != e {
		return fmt.Sprintf("Envoy sends `%s` with a prefix length, and never as %s; use `value: %s`",
			n.key, quoted(n.value), sent.Value)
	}
	return n.spellingWarning()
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
