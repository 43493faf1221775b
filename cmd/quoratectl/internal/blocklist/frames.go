package blocklist

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/quorate/quorate/cmd/quoratectl/internal/sheet"
	"github.com/quorate/quorate/coordinator/rules/normal"
)

// A web server or firewall needs a frame around its deny rules, like Apache's <RequireAll> or the commands that create
// an iptables chain. A frame line names no client, so skipping it loses no block. A line that may name one, like
// `Deny from env=bad_bot` or `iptables -A feed -s $ip -j DROP`, is not a frame, and is reported as invalid.

var (
	frameLine = regexp.MustCompile(strings.Join([]string{
		// Apache and nginx
		`(?i:^</?(?:Require(?:All|Any|None)|If(?:Module|Version|Define)?|Else(?:If)?|VirtualHost|` +
			`(?:Directory|Files|Location)(?:Match)?|Limit(?:Except)?)(?: .*)?>$)`,
		`(?i:^(?:Require all granted|Allow (?:from )?all;?|Order (?:allow|deny) ?, ?(?:allow|deny)|Satisfy (?:all|any)|` +
			`(?:AllowOverride|AuthMerging|Options) .+)$)`,
		`^(?:(?:http|server|location .*) ?\{|\})$`,
		// iptables-save, and the shell around iptables and ufw
		`^(?:\*(?:filter|raw|mangle|nat|security)|:\S+ (?:ACCEPT|DROP|-)(?: \[\d+:\d+\])?|COMMIT)$`,
		`^(?:set [-+]\w+(?: pipefail)?|exit(?: \d+)?|echo [^|>]*|(?:export )?PATH=\S+|\w+=\S*ip6?tables\S*)$`,
		`^(?:sudo )?(?:(?:\S*/)?ip6?tables-save\b.*|(?:service ip6?tables|netfilter-persistent) save|` +
			`ufw (?:--force )?(?:enable|reload|status|default .+))$`,
	}, "|"))
	// narrowSection matches a section that applies its rules to only some requests.
	narrowSection = regexp.MustCompile(`(?i)^(?:<(?:Files|Location)(?:Match)? |<Limit|<If |location )`)
	wholeSite     = regexp.MustCompile(`(?i)^<?location "?/"? ?[>{]$`)
	requireIP     = regexp.MustCompile(`(?i)^Require ip `)
)

// denyRule is a rule of a web server or firewall that denies addresses.
type denyRule struct {
	addresses string
	// ports and device restrict an iptables rule to a list of ports, and to an interface. They are empty for all.
	ports, device string
}

// parseDenyRule returns false if text is not a deny rule.
func parseDenyRule(text string) (denyRule, bool) {
	for _, directive := range denyDirectives {
		if m := directive.FindStringSubmatch(withWholeAddresses(text)); m != nil {
			return denyRule{addresses: m[1]}, true
		}
	}
	return parseIptablesDeny(iptablesOptions(text))
}

func singleSpaced(text string) string { return strings.Join(strings.Fields(text), " ") }

// directiveOf returns a line without its comment, or "" if it cannot be a directive. That keeps plain lists fast.
func directiveOf(line string) string {
	line = strings.TrimSpace(line)
	if line == "" || line[0] >= '0' && line[0] <= '9' {
		return ""
	}
	return singleSpaced(comment.ReplaceAllString(sanitize(line), ""))
}

func isFrame(directive string) bool {
	options := iptablesOptions(directive)
	isChainCommand := iptablesChain.MatchString(options) && !iptablesSource.MatchString(options)
	return (isChainCommand || frameLine.MatchString(directive)) && !hasAddress(directive)
}

// mayHaveFrame reports whether the lines may be a configuration. In a list of names, COMMIT is a value, and in
// JSON, a brace ends an object.
func mayHaveFrame(lines []string, key string) bool {
	if sheet.IsJSON(strings.Join(lines, "\n")) {
		return false
	}
	return normal.IsAddressKey(key) || slices.ContainsFunc(lines, func(line string) bool {
		if !strings.ContainsAny(strings.TrimSpace(line), " \t") {
			return false
		}
		directive := directiveOf(line)
		_, isDenyRule := parseDenyRule(directive)
		return (isDenyRule || requireIP.MatchString(directive)) && hasAddress(directive)
	})
}

// removeFrame blanks the frame lines, which preserves line numbers. It negates the rules within <RequireNone>.
func (l *List) removeFrame(lines []string, key string) {
	if !mayHaveFrame(lines, key) {
		return
	}
	isNegated := false
	for i, line := range lines {
		directive := directiveOf(line)
		switch {
		case directive == "":
		case isNegated && requireIP.MatchString(directive):
			lines[i] = requireIP.ReplaceAllString(directive, "Require not ip ")
		case isFrame(directive):
			lines[i] = ""
			isNegated = strings.EqualFold(directive, "<RequireNone>") ||
				isNegated && !strings.EqualFold(directive, "</RequireNone>")
			if narrowSection.MatchString(directive) && !wholeSite.MatchString(directive) {
				l.Warnings.Add(i+1, fmt.Sprintf("%s is skipped, so its addresses are blocked in the whole domain",
					sheet.Typed(directive)))
			}
		}
	}
}
