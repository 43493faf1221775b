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
	// permission is a word by which a line or a row lets somebody in.
	permission = regexp.MustCompile(`(?i)^(?:allow(?:ed)?|permit(?:ted)?|accept|(?:allow|white)list(?:ed)?)$`)
	permits    = regexp.MustCompile(`(?i)^(?:ufw )?(?:allow|permit|require +ip)\b|-j ACCEPT`)

	// denials have the addresses in their first group.
	denials = []*regexp.Regexp{
		regexp.MustCompile(`(?i)^(?:deny +from|require +not +ip|deny|ALL *:) +(.+)$`), // Apache, nginx, hosts.deny
		regexp.MustCompile(`^(?:sudo )?ufw (?:deny|reject) from (\S+)(?: to any)?$`),
		regexp.MustCompile(`^(?:sudo )?(?:ip6?tables )?-[AI] \S+(?: \d+)? (?:-s|--source) (\S+) ` +
			`-j (?:DROP|REJECT(?: --reject-with \S+)?)$`),
		regexp.MustCompile("^[`|\\s-]*Banned IP list:\\s+(.+)$"), // fail2ban
	}
	// accessLog is the common log format. Its groups are the client, and what follows the request.
	accessLog = regexp.MustCompile(`^(\S+) \S+ \S+ \[[^\]]+\] "(?:[^"\\]|\\.)*"(.*)$`)
	// errorLog is that of nginx or of Apache. The first client is the server's own word; later ones may be the request's.
	errorLog = regexp.MustCompile(`^(?:\d{4}/\d\d/\d\d [\d:]+ \[\w+\] [^"]*(?:"\w+")?, client: ([^ ,]+),|` +
		`(?:\[[^\]]*\] )+?\[client ([^ \]]+):\d+\])`)
	quotedField = regexp.MustCompile(`"([^" ,]+)[^"]*"`)

	comment       = regexp.MustCompile(`(?:^|\s)(?:#|//|;\s*\S).*$|;\s*#.*$`)
	leadingCount  = regexp.MustCompile(`^\d+[ \t]+`)
	trailingCount = regexp.MustCompile(`^(\S+?)(?:\s*[,;]\s*|:?\s+)(\d+)$`)
	// undefanged reads 203.0.113[.]7, as reports write it so that nobody can click on it.
	undefanged = strings.NewReplacer("[.]", ".", "(.)", ".", "[:]", ":")
)

func isSeparator(r rune) bool { return strings.ContainsRune(" \t,;|\"'`", r) }

// hasAddress reports whether some word of a text is an address or a range.
func hasAddress(text string) bool {
	return slices.ContainsFunc(strings.FieldsFunc(cleaned(text), isSeparator), func(word string) bool {
		_, ok := normal.ParseRange(word)
		return ok && !strings.Contains(word, "*")
	})
}

// cleaned returns a text without what a copy adds, and no address can have.
func cleaned(text string) string {
	visible := strings.Map(func(r rune) rune {
		switch {
		case r == '\u00a0':
			return ' '
		case r > '~' && sheet.Unseen(string(r)) != "":
			return -1
		}
		return r
	}, sheet.WithoutColours(text))
	return strings.TrimSpace(undefanged.Replace(visible))
}

// isAddressList reports whether the key or half of the items say that a list is one of addresses. A host counts as it
// is written, even if it is an address.
func isAddressList(key string, items []item) bool {
	if normal.IsAddressKey(key) {
		return true
	}
	with := 0
	for _, it := range items {
		if hasAddress(it.text()) {
			with++
		}
	}
	return 2*with >= len(items) && !strings.Contains(strings.ToLower(key), "host")
}

// listForm is what a list as a whole says about each of its lines.
type listForm struct {
	alone     bool // it has no other line
	hasCounts bool // the number after each address is a count
}

// addressReader returns the function that reads each of some items.
func addressReader(key string, items []item) func(item) ([]string, error) {
	list := listForm{alone: len(items) == 1, hasCounts: hasCounts(items)}
	return func(it item) ([]string, error) {
		text := strings.TrimRight(it.text(), ",;")
		switch {
		case isGuarded(text):
			value, err := valueOf(new(sheet.Keys), it.cell.With(text))
			return []string{value}, err
		case rules.DigestIn(text) != "":
			return []string{text}, nil
		case strings.HasPrefix(text, key+"="):
			return nil, fmt.Errorf("the line starts with %s=, so omit --key", key)
		}
		networks, err := addressesIn(it.cell, list)
		return textsOf(networks), err
	}
}

// addressesIn returns the networks in a line, and none for a comment. Several addresses need a word like deny before
// them, or a file to themselves. Otherwise they may be the ends of a range, or a client and a server.
func addressesIn(c sheet.Cell, list listForm) ([]normal.Network, error) {
	text := cleaned(c.Raw())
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
	if text = strings.TrimSpace(comment.ReplaceAllString(text, "")); text == "" && !c.Blank() {
		return nil, nil
	}
	text = strings.TrimRight(text, ",; \t")
	if permits.MatchString(text) {
		return nil, fmt.Errorf("%s is an allow rule, and blocks have no exceptions; remove the line", c)
	}
	for _, denial := range denials {
		if m := denial.FindStringSubmatch(text); m != nil {
			return several(c, m[1])
		}
	}
	if networks, ok := normal.ParseRange(unwrapped(text)); ok {
		return networks, nil
	}
	if m := trailingCount.FindStringSubmatch(text); m != nil {
		return counted(c, m[1], m[2], list)
	}
	if list.alone {
		return several(c, strings.TrimSuffix(strings.TrimPrefix(text, "["), "]"))
	}
	return nil, noAddress(c)
}

// unwrapped returns a text without the quotes or the marks of Markdown around it.
func unwrapped(text string) string {
	return strings.Trim(sheet.Rendered(text), "\"'“”‘’")
}

// several reads a range, or a list of them.
func several(c sheet.Cell, text string) (all []normal.Network, err error) {
	if networks, ok := normal.ParseRange(text); ok {
		return networks, nil
	}
	for word := range strings.FieldsFuncSeq(text, isSeparator) {
		networks, ok := normal.ParseRange(word)
		if !ok || isMask(word) {
			return nil, noAddress(c)
		}
		all = append(all, networks...)
	}
	if all == nil {
		return nil, noAddress(c)
	}
	return all, nil
}

func isMask(word string) bool {
	return strings.HasPrefix(word, "255.") || strings.HasPrefix(word, "0.")
}

// clientInLog returns the client in a line of a web server's log.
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
		return nil, true, noAddress(c)
	}
	return []normal.Network{network}, true, nil
}

func noAddress(c sheet.Cell) error {
	if hasAddress(c.Raw()) {
		return fmt.Errorf("%s contains more than an address; keep one address, network or range like "+
			"203.0.113.1-203.0.113.20 per line, and put # before the rest", c)
	}
	return fmt.Errorf("%s is not an IP address; use a value like 203.0.113.7, "+
		"203.0.113.0/24 or 203.0.113.1-203.0.113.20, or write %s if it is another kind of value", c, c.Exactly())
}

func textsOf(networks []normal.Network) (all []string) {
	for _, network := range networks {
		if network.IsSingleIP() {
			all = append(all, network.Addr().String())
		} else {
			all = append(all, network.String())
		}
	}
	return all
}
