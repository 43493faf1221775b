package lint

import (
	"fmt"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/lint/internal/notation"
	"github.com/quorate/quorate/coordinator/rules/normal"
	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

// maxBlockWarnings caps the number of warnings per block update.
const maxBlockWarnings = 10

// BlockDoubts returns deduplicated warnings about blocks that may not work as intended.
func BlockDoubts(s *rules.Set, domain string, blocks [][]rules.Entry) (warnings []string) {
	if !s.HasDomain(domain) {
		return nil
	}
	root := s.Root(domain)
	warnings = append(networkWarnings(blocks), exemptionWarnings(root, blocks)...)
	seen := map[string]bool{}
	warnOnce := func(reason string, warning func() string) {
		if seen[reason] || len(warnings) == maxBlockWarnings {
			return
		}
		seen[reason] = true
		if text := warning(); text != "" && !slices.Contains(warnings, text) {
			warnings = append(warnings, text)
		}
	}
	for _, entries := range blocks {
		var keys []string
		for _, e := range entries {
			keys = append(keys, e.Key)
		}
		warnOnce(fmt.Sprintf("%q", keys), func() string { return blockKeysWarning(root, keys) })
		for _, e := range entries {
			reason, text := blockValueWarning(root, e)
			warnOnce(reason, func() string { return text })
		}
	}
	return warnings
}

// blockKeysWarning returns a warning if the domain's requests are unlikely to carry all the keys of a block.
func blockKeysWarning(root rules.Descriptor, keys []string) string {
	for _, key := range keys {
		if !hasKeys(root, []string{key}) {
			return fmt.Sprintf("no rule in the domain has the key %s, so requests may not have it either%s",
				strictyaml.Quote(key), strictyaml.DidYouMean(key, topKeys(root)))
		}
	}
	if hasKeys(root, keys) {
		return ""
	}
	return fmt.Sprintf("no rule in the domain has the keys %s together, and the block denies only a descriptor with "+
		"all of them. To deny each, block them separately", formatList(keys))
}

// hasKeys reports whether some descriptor path below d contains all the keys.
func hasKeys(d rules.Descriptor, keys []string) bool {
	if len(keys) == 0 {
		return true
	}
	for child := range d.Children {
		missing := keys
		if i := slices.Index(keys, child.Key); i >= 0 {
			missing = slices.Concat(keys[:i], keys[i+1:])
		}
		if hasKeys(child, missing) {
			return true
		}
	}
	return false
}

// topKeys returns the keys of a domain's top level, each once, in document order.
func topKeys(root rules.Descriptor) (keys []string) {
	seen := map[string]bool{}
	for child := range root.Children {
		if !seen[child.Key] {
			seen[child.Key] = true
			keys = append(keys, child.Key)
		}
	}
	return keys
}

// blockValueWarning returns a warning if a value is unlikely to match any request. reason is its deduplication key.
func blockValueWarning(root rules.Descriptor, e rules.Entry) (reason, text string) {
	switch fault := faultOf(root, e); fault {
	case hasWildcard:
		return "*", "a `*` in a block is not a wildcard, and matches only itself. " +
			"To deny a pattern, use a rule with a limit of 0"
	case severalPairs, inQuotes, notAHost, notAPath:
		return fmt.Sprint("fault ", fault), typingWarning(root, e, fault)
	case notAnAddress:
		return "address", subjectOf(root, e) + " is not an IP address or network, so it blocks no client; " +
			"use a value like 203.0.113.7 or 203.0.113.0/24"
	case otherSyntax:
		guess := suggestionsFor(root, e)
		return guess.Kind.String(), fmt.Sprintf("%s looks like %s, but blocks only this exact string; %s",
			subjectOf(root, e), guess.Kind, adviceForBlock(guess))
	default:
		return "", ""
	}
}

func adviceForBlock(guess notation.Guess) string {
	switch {
	case guess.Kind == notation.Unexpanded:
		return expandAdvice
	case guess.Kind == notation.Blank:
		return blankAdvice
	case guess.Kind == notation.RouteTemplate, guess.Kind == notation.Regexp, guess.Kind == notation.Negation:
		return "to deny a pattern, use a rule with a limit of 0"
	case len(guess.Suggestions) > 0:
		return "block " + formatList(guess.Suggestions)
	}
	return "block each value separately"
}

// riskyNetworks lists the kinds of network that are often blocked by mistake. The first match wins.
var riskyNetworks = []struct {
	has     func(normal.Network) bool
	warning string
}{
	{overlapsAny("127.0.0.0/8", "::1"), "loopback addresses, which a local proxy or a health check may use"},
	{
		overlapsAny("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "169.254.0.0/16", "fc00::/7",
			"fe80::/10"),
		"private addresses, which your own machines or proxies may use",
	},
	{isVeryWide, "very wide networks"},
}

// overlapsAny returns a predicate for networks that overlap one of the given CIDRs. Very wide supernets are excluded,
// because they have their own warning.
func overlapsAny(cidrs ...string) func(normal.Network) bool {
	var known []normal.Network
	for _, text := range cidrs {
		network, _ := normal.ParseNetwork(text)
		known = append(known, network)
	}
	return func(network normal.Network) bool {
		i := slices.IndexFunc(known, network.Overlaps)
		return i >= 0 && (network.Bits() >= known[i].Bits() || !isVeryWide(network))
	}
}

// isVeryWide reports whether a network is larger than almost any ISP's allocation.
func isVeryWide(network normal.Network) bool {
	const ipv4Bits, ipv6Bits = 8, 19
	return network.Bits() <= ipv4Bits || network.Addr().Is6() && network.Bits() <= ipv6Bits
}

// networkWarnings returns one warning per kind of risky network in the blocks, listing the widest networks first.
func networkWarnings(blocks [][]rules.Entry) (warnings []string) {
	unreported := map[normal.Network]bool{}
	for _, entries := range blocks {
		for _, e := range entries {
			if network, ok := normal.ParseNetwork(e.Value); ok {
				unreported[normal.Unmapped(network)] = true
			}
		}
	}
	sorted := slices.SortedFunc(maps.Keys(unreported), widestFirst)
	for _, kind := range riskyNetworks {
		var names []string
		for _, network := range sorted {
			if unreported[network] && kind.has(network) {
				unreported[network] = false
				names = append(names, normal.Address.Of(network.String(), network.Addr().BitLen()))
			}
		}
		if len(names) > 0 {
			warnings = append(warnings, "this blocks "+kind.warning+": "+formatList(names)+". Unblock any that were unintended")
		}
	}
	return warnings
}

// exemptionWarnings returns a warning if blocks overlap the domain's allowlist, whose clients they deny all the same.
func exemptionWarnings(root rules.Descriptor, blocks [][]rules.Entry) []string {
	overlap := root.Allowlist()
	var names []string
	var example normal.Network
	for _, entries := range blocks {
		for _, e := range entries {
			network, ok := normal.ParseNetwork(e.Value)
			if !ok {
				continue
			}
			if exempt, found := overlap(e.Key, normal.Unmapped(network)); found {
				example = exempt
				names = append(names, e.Value)
			}
		}
	}
	if len(names) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("this blocks addresses that an allowlist exempts, like %s, and a block wins over it: %s. "+
		"Unblock any that were unintended", example, formatList(names))}
}

func widestFirst(a, b normal.Network) int {
	if a.Bits() != b.Bits() {
		return a.Bits() - b.Bits()
	}
	return a.Addr().Compare(b.Addr())
}
