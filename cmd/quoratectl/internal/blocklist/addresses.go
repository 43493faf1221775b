package blocklist

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/quorate/quorate/cmd/quoratectl/internal/sheet"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/normal"
)

var (
	// allowWord and allowDirective match allowlist entries, which must not be turned into blocks.
	allowWord      = regexp.MustCompile(`(?i)^(?:allow(?:ed)?|permit(?:ted)?|accept|(?:allow|white)list(?:ed)?)$`)
	allowDirective = regexp.MustCompile(`(?i)^(?:ufw )?(?:allow|permit|require +ip)\b|-j ACCEPT`)
	denyAll        = regexp.MustCompile(`(?i)^(?:deny\s+(?:from\s+)?all|require\s+all\s+denied)$`)

	// denyDirectives match the deny rules of web servers and firewalls, except iptables. Group 1 has the addresses.
	denyDirectives = []*regexp.Regexp{
		regexp.MustCompile(`(?i)^(?:deny\s+from|require\s+not\s+ip|deny|ALL *:)\s+(.+)$`), // Apache, nginx, hosts.deny
		regexp.MustCompile(`^(?:sudo )?ufw (?:deny|reject) from (\S+)(?: to any)?$`),
		regexp.MustCompile("^[`|\\s-]*Banned IP list:\\s+(.+)$"), // fail2ban
	}
	// accessLog matches the Common Log Format. It captures the client, and everything after the request.
	accessLog = regexp.MustCompile(`^(\S+) \S+ \S+ \[[^\]]+\] "(?:[^"\\]|\\.)*"(.*)$`)
	// errorLog matches an nginx or Apache error log. It captures only the first client field, because later ones may
	// come from the request and be forged.
	errorLog = regexp.MustCompile(`^(?:\d{4}/\d\d/\d\d [\d:]+ \[\w+\] [^"]*(?:"\w+")?, client: ([^ ,]+),|` +
		`(?:\[[^\]]*\] )+?\[client ([^ \]]+):\d+\])`)
	quotedField = regexp.MustCompile(`"([^" ,]+)[^"]*"`)

	comment       = regexp.MustCompile(`(?:^|\s)(?:#|//|;\s*\S).*$|;\s*#.*$`)
	leadingCount  = regexp.MustCompile(`^\d+[ \t]+`)
	trailingCount = regexp.MustCompile(`^(\S+?)(?:\s*[,;]\s*|:?\s+)(\d+)$`)
	// refanger restores defanged addresses like 203.0.113[.]7, which are common in threat reports.
	refanger = strings.NewReplacer("[.]", ".", "(.)", ".", "[:]", ":")
)

func isSeparator(r rune) bool { return strings.ContainsRune(" \t,;|\"'`", r) }

// hasAddress reports whether any word in text is an IP address or range.
func hasAddress(text string) bool {
	text = sanitize(text)
	if hasPartialAddress(text) {
		return true
	}
	return slices.ContainsFunc(strings.FieldsFunc(text, isSeparator), func(word string) bool {
		_, ok := normal.ParseRange(word)
		return ok && !strings.Contains(word, "*")
	})
}

// sanitize removes copy-and-paste artifacts: ANSI colours, invisible characters and defanging.
func sanitize(text string) string {
	visible := strings.Map(func(r rune) rune {
		switch {
		case r == '\u00a0':
			return ' '
		case r > '~' && sheet.Unseen(string(r)) != "":
			return -1
		}
		return r
	}, sheet.WithoutColours(text))
	return strings.TrimSpace(refanger.Replace(visible))
}

// isAddressList reports whether the items are IP addresses, judging by the key's name or by at least half of the items.
// Values of a host key are matched literally, even if they look like addresses.
func isAddressList(key string, items []item) bool {
	if normal.IsAddressKey(key) {
		return true
	}
	withAddress := 0
	for _, it := range items {
		if hasAddress(it.text()) {
			withAddress++
		}
	}
	return 2*withAddress >= len(items) && !strings.Contains(strings.ToLower(key), "host")
}

// listFormat holds properties of the whole list that affect how each line is parsed.
type listFormat struct {
	singleLine bool // the list has only one line
	hasCounts  bool // the number after each address is a count
}

// addressReader detects the format of the items, and returns a function that parses one of them.
func (l *List) addressReader(key string, items []item) func(item) ([]string, error) {
	list := listFormat{singleLine: len(items) == 1, hasCounts: hasCounts(items)}
	return func(it item) ([]string, error) {
		text := strings.TrimRight(it.text(), ",;")
		switch {
		case isGuarded(text):
			value, err := parseValue(new(sheet.Keys), it.cell.With(text))
			return []string{value}, err
		case rules.IsTypedDigest(text):
			return []string{text}, nil
		case strings.HasPrefix(text, key+"="):
			return nil, fmt.Errorf("the line starts with %s=, so omit --key", key)
		}
		networks, err := l.parseAddressLine(it, list)
		return formatNetworks(networks), err
	}
}

// parseAddressLine returns the networks in a line, or nil for a comment. Several addresses are accepted only after a
// directive like deny, or in a single-line file. Elsewhere they could be the ends of a range, or a client and a server.
func (l *List) parseAddressLine(it item, list listFormat) ([]normal.Network, error) {
	c := it.cell
	text := sanitize(c.Raw())
	if networks, ok := normal.ParseRange(text); ok {
		return networks, nil
	}
	text = bullet.ReplaceAllString(text, "")
	if rest := leadingCount.ReplaceAllString(text, ""); hasAddress(rest) {
		text = rest
	}
	if client, isLog, err := clientInLog(c, text); isLog {
		return client, err
	}
	text = strings.TrimSpace(comment.ReplaceAllString(text, ""))
	if text == "" && !c.Blank() {
		return nil, nil
	}
	text = strings.TrimRight(text, ",; \t")
	if allowDirective.MatchString(text) {
		return nil, fmt.Errorf("%s is an allow rule, and blocks have no exceptions; remove the line", c)
	}
	if denyAll.MatchString(text) {
		return nil, fmt.Errorf("%s denies everybody, as an allowlist does, and blocks have no exceptions; "+
			"remove the line if the others are addresses to block", c)
	}
	if rule, isDenyRule := parseDenyRule(text); isDenyRule {
		return l.deniedBy(it, rule)
	}
	if networks, ok := normal.ParseRange(stripMarkup(text)); ok {
		return networks, nil
	}
	if m := trailingCount.FindStringSubmatch(text); m != nil {
		return parseWithCount(c, m[1], m[2], list)
	}
	if list.singleLine {
		return parseRanges(c, strings.TrimSuffix(strings.TrimPrefix(text, "["), "]"))
	}
	return nil, invalidAddressError(c)
}

// deniedBy returns the networks of a deny rule. It warns of the first rule with each restriction, which a block lacks.
func (l *List) deniedBy(it item, rule denyRule) ([]normal.Network, error) {
	networks, err := parseRanges(it.cell, rule.addresses)
	if err != nil {
		return nil, err
	}
	if err := rule.checkRestricted(it.cell, networks); err != nil {
		return nil, err
	}
	if restriction := rule.restriction(); restriction != "" && !l.restrictions[restriction] {
		l.restrictions[restriction] = true
		l.Warnings.Add(it.line, fmt.Sprintf("this rule, and any like it, denies only %s, "+
			"but its addresses are blocked in the whole domain", restriction))
	}
	return networks, nil
}

// stripMarkup removes surrounding quotes and Markdown formatting.
func stripMarkup(text string) string {
	return strings.Trim(sheet.Rendered(text), "\"'“”‘’")
}

// parseRanges parses one IP range, or a list of them.
func parseRanges(c sheet.Cell, text string) (all []normal.Network, err error) {
	if networks, ok := normal.ParseRange(text); ok {
		return networks, nil
	}
	for word := range strings.FieldsFuncSeq(text, isSeparator) {
		networks, ok := normal.ParseRange(word)
		if !ok || isMask(word) {
			return nil, invalidAddressError(c)
		}
		all = append(all, networks...)
	}
	if all == nil {
		return nil, invalidAddressError(c)
	}
	return all, nil
}

func isMask(word string) bool {
	return strings.HasPrefix(word, "255.") || strings.HasPrefix(word, "0.")
}

// clientInLog extracts the client's IP address from a web server log line.
func clientInLog(c sheet.Cell, text string) (client []normal.Network, isLog bool, err error) {
	var address string
	if m := errorLog.FindStringSubmatch(text); m != nil {
		address = m[1] + m[2]
	} else if m := accessLog.FindStringSubmatch(text); m != nil {
		address = m[1]
		for _, field := range quotedField.FindAllStringSubmatch(m[2], -1) {
			if _, isAddress := normal.ParseAddress(field[1]); isAddress && field[1] != address {
				return nil, true,
					fmt.Errorf("the line has both the client %s and the forwarded address %s; one may be your proxy, "+
						"so keep only the address to block", address, field[1])
			}
		}
	} else {
		return nil, false, nil
	}
	network, ok := normal.ParseNetwork(address)
	if !ok {
		return nil, true, invalidAddressError(c)
	}
	return []normal.Network{network}, true, nil
}

func invalidAddressError(c sheet.Cell) error {
	if hasAddress(c.Raw()) {
		return fmt.Errorf("%s contains more than an address; keep one address, network or range like "+
			"203.0.113.1-203.0.113.20 per line, and put # before the rest", c)
	}
	if strings.ContainsAny(strings.TrimSpace(c.Raw()), " \t<") { // a directive or a sentence, not a value
		return fmt.Errorf("%s is not an IP address, or a deny rule for one; "+
			"use a value like 203.0.113.7 or 203.0.113.0/24, or put # before the line", c)
	}
	return fmt.Errorf("%s is not an IP address; use a value like 203.0.113.7, "+
		"203.0.113.0/24 or 203.0.113.1-203.0.113.20, or write %s if it is another kind of value", c, c.Exactly())
}

func formatNetworks(networks []normal.Network) (all []string) {
	for _, network := range networks {
		if network.IsSingleIP() {
			all = append(all, network.Addr().String())
		} else {
			all = append(all, network.String())
		}
	}
	return all
}
