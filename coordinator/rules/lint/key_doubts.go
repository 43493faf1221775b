package lint

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/lint/internal/notation"
	"github.com/quorate/quorate/coordinator/rules/normal"
	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

// A key names the requests that have exactly its values. Operators also type notations for many values, like
// 203.0.113.0/24 or bot-*, which are valid keys that no request has. This file detects those for every command that
// names a key. Blocks use the same checks, except that they do match networks.

// valueFault is the reason why requests are unlikely to have a value.
type valueFault uint8

const (
	noFault      valueFault = iota
	emptyValue              // user=
	manyClients             // 203.0.113.0/24
	hasWildcard             // bot-*
	severalPairs            // plan="free, user=ann"
	inQuotes                // "ann", with the quotes
	notAnAddress            // ip=203.0.113
	notAHost                // host=https://shop.example
	notAPath                // path=export
	otherSyntax             // see notation.Of
)

var (
	// nextPair captures the key of a second pair within a value.
	nextPair    = regexp.MustCompile(`[,;& ]([\w.-]+)=`)
	quotedValue = regexp.MustCompile(`^["'“‘].*["'”’]$`)

	hostKey = regexp.MustCompile(`(?i)(?:^|[^a-z])(?:host(?:name)?|authority)$`)
	pathKey = regexp.MustCompile(`(?i)^(?::|(?:request|http|url)[._-]?)?path$`)
)

// faultOf classifies an operator's entry for the domain at root.
func faultOf(root rules.Descriptor, e rules.Entry) valueFault {
	if network, ok := normal.ParseNetwork(e.Value); ok {
		if isOneClient(network) || e.Key == maskedAddressKey {
			return noFault
		}
		return manyClients
	}
	switch {
	case e.Value == "":
		return emptyValue
	case rules.DigestIn(e.Value) != "":
		return noFault
	case strings.Contains(e.Value, "*"):
		return hasWildcard
	case hasPairIn(root, e.Value):
		return severalPairs
	case quotedValue.MatchString(e.Value):
		return inQuotes
	case !isIdentifier(e.Value) && notation.Of(e.Key, e.Value).Kind != notation.PlainText:
		return otherSyntax
	case normal.IsAddressKey(e.Key):
		return notAnAddress
	case hostKey.MatchString(e.Key) && strings.Contains(e.Value, "/"):
		return notAHost
	case pathKey.MatchString(e.Key) && !strings.HasPrefix(e.Value, "/"):
		return notAPath
	}
	return noFault
}

// isOneClient reports whether client:ip can produce the network with the default prefix lengths.
func isOneClient(network normal.Network) bool {
	return network.IsSingleIP() || network.Addr().Is6() && network.Bits() == normal.IPv6Bits
}

// isIdentifier reports whether a value is like cus_17, a UUID or an email address. It is the fast path of an import.
func isIdentifier(value string) bool {
	isOther := func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("_-.@", r)
	}
	return !strings.ContainsFunc(value, isOther) && strings.ContainsFunc(value, unicode.IsLetter) && value[0] != '_'
}

// hasPairIn reports whether a value contains key=value for one of the domain's keys.
func hasPairIn(root rules.Descriptor, value string) bool {
	if !strings.Contains(value, "=") || strings.Contains(value, "?") { // a path can have a query
		return false
	}
	hasKnownKey := func(match []string) bool { return hasKeys(root, match[1:]) }
	return slices.ContainsFunc(nextPair.FindAllStringSubmatch(value, -1), hasKnownKey)
}

// KeyDoubts returns a warning for each value of an operator's key that requests are unlikely to have, with the rule or
// command that does the job. It never quotes a value that the rules hash.
func KeyDoubts(s *rules.Set, domain string, typed []rules.Entry) (warnings []string) {
	if !s.HasDomain(domain) {
		return nil
	}
	root := s.Root(domain)
	for _, e := range rules.WithoutRanges(typed) {
		if fault := faultOf(root, e); fault != noFault && !countsAsOne(s, domain, typed, e) {
			warnings = append(warnings, keyWarning(root, e, fault))
		}
	}
	return warnings
}

// countsAsOne reports whether a single bucket counts all that e stands for, in some reading of typed.
func countsAsOne(s *rules.Set, domain string, typed []rules.Entry, e rules.Entry) bool {
	for _, reading := range s.Readings(domain, typed) {
		d := s.Root(domain)
		for _, entry := range reading {
			child, ok := d.Child(entry)
			if !ok {
				break
			}
			if strings.EqualFold(child.Key, e.Key) && hasOneBucketFor(child, e.Value) {
				return true
			}
			d = child
		}
	}
	return false
}

// hasOneBucketFor reports whether a descriptor that matches value has a single bucket, which covers all of value.
func hasOneBucketFor(d rules.Descriptor, value string) bool {
	typed, isNetwork := normal.ParseNetwork(value)
	if own, ok := d.Network(); ok && isNetwork && typed.Bits() < own.Bits() {
		return false
	}
	return !d.PerValue
}

// subjectOf names an entry's value in a warning.
func subjectOf(root rules.Descriptor, e rules.Entry) string {
	if root.Hides(e.Key) {
		return "the value of " + strictyaml.Quote(e.Key)
	}
	return strictyaml.Quote(e.Value)
}

// suggestionsFor is notation.Of without the suggestions that would reveal a hashed value.
func suggestionsFor(root rules.Descriptor, e rules.Entry) notation.Guess {
	guess := notation.Of(e.Key, e.Value)
	if root.Hides(e.Key) {
		guess.Suggestions = nil
	}
	return guess
}

// typingWarning returns the warning for a fault that means the same for a key and for a block.
func typingWarning(root rules.Descriptor, e rules.Entry, fault valueFault) string {
	subject := subjectOf(root, e)
	switch fault {
	case severalPairs:
		return subject + " is read as one value, but contains another key; give each key=value as an argument of its own"
	case notAHost:
		return subject + " is not a host name, so it matches no request's host; use a value like api.example.com"
	case notAPath:
		return subject + " does not begin with a slash, so it matches no request's path; use a value like /export"
	default:
		return subject + " includes its quotes, so requests must send them too; remove them"
	}
}

func keyWarning(root rules.Descriptor, e rules.Entry, fault valueFault) string {
	subject := subjectOf(root, e)
	networks, isRange := normal.ParseRange(e.Value)
	switch {
	case isRange && (fault != hasWildcard || normal.IsAddressKey(e.Key)):
		return rangeWarning(e, networks)
	case fault == emptyValue:
		return fmt.Sprintf("%s has no value, so it matches only requests that send it empty. "+
			"The limit for every value is set in the rules", strictyaml.Quote(e.Key))
	case fault == hasWildcard && root.Hides(e.Key):
		return subject + " has a `*`, which matches only itself here. Name one value, or use the pattern in a rule"
	case fault == hasWildcard:
		return fmt.Sprintf("the `*` in %s is not a wildcard here, and matches only itself. "+
			"Name one value, or set the limit in a rule with %s", subject, suggestDescriptors("value", []string{e.Value}))
	case fault == severalPairs, fault == inQuotes, fault == notAHost, fault == notAPath:
		return typingWarning(root, e, fault)
	case fault == notAnAddress:
		return subject + " is not an IP address, so it matches no client; use a value like 203.0.113.7"
	}
	guess := suggestionsFor(root, e)
	return fmt.Sprintf("%s looks like %s, but matches only this exact string; %s", subject, guess.Kind,
		adviceForKey(guess))
}

// rangeWarning returns the warning for a network, or for a range that consists of the given networks.
func rangeWarning(e rules.Entry, networks []normal.Network) string {
	for i, network := range networks {
		networks[i] = normal.Unmapped(network)
	}
	text := fmt.Sprintf("%s stands for many IP addresses, but each is counted separately, so it matches none of them. "+
		"Name one address, or set the limit in a rule with %s. To deny them all, use `quoratectl block`",
		strictyaml.Quote(e.Value), suggestDescriptors("range", notation.FormatNetworks(networks)))
	if network, ok := normal.ParseNetwork(e.Value); ok && normal.Unmapped(network).Addr().Is6() {
		text += fmt.Sprintf(". Ignore this if the agents have `ipv6_prefix_length: %d`", network.Bits())
	}
	return text
}

func adviceForKey(guess notation.Guess) string {
	switch guess.Kind {
	case notation.Unexpanded, notation.StrayCharacter, notation.Blank:
		return adviceForRule(notation.Guess{Kind: guess.Kind})
	case notation.List:
		return "name each value separately"
	default:
		return "name one value, or in the rules " + adviceForRule(guess)
	}
}
