package blocklist

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/quorate/quorate/cmd/quoratectl/internal/sheet"
	"github.com/quorate/quorate/coordinator/rules/normal"
)

const (
	// iptablesProgram matches the start of a command, which the output of iptables-save omits.
	iptablesProgram = `(?:sudo +)?(?:(?:\S*/)?ip6?tables(?:-legacy|-nft)?|"?\$\{?\w+\}?"?) +`
	// iptablesCounters matches the packets and bytes that iptables-save -c writes before a rule.
	iptablesCounters = `\[\d+:\d+\]\s+`
	// iptablesNoise matches the options and shell syntax that do not change whom a rule denies.
	iptablesNoise = ` (?:-w(?: \d+)?|--wait(?: \d+)?|-t \w+|--table \w+|-m (?:comment|iprange|tcp|udp|multiport)\b|` +
		`--reject-with \S+|(?:-c|--set-counters) \d+ \d+|--comment (?:"[^"]*"|'[^']*'|\S+)|` +
		`[12&]?> ?/dev/null|2>&1|\|\| (?:true|:))`
)

var (
	iptablesCommand = regexp.MustCompile(`^(?:` + iptablesProgram + `|` + iptablesCounters + `)?(-.*)$`)
	iptablesIgnored = regexp.MustCompile(iptablesNoise)
	iptablesChain   = regexp.MustCompile(`^(?:-[NFXZPLACDI]|--(?:new|new-chain|flush|delete-chain|zero|policy|append|` +
		`check|delete|insert))(?: |$)`)
	iptablesSource = regexp.MustCompile(` (?:-s|--source|--src|--src-range|--match-set|--src-cc|--source-country) `)
	// iptablesRule captures the chain and the options of a new rule.
	iptablesRule = regexp.MustCompile(`^(?:-[AI]|--append|--insert) (\S+)(?: \d+)? (.+)$`)

	// denyOptions maps the options that a deny rule may have to their usual names. With any other, like `!` or
	// `-m limit`, a rule does not deny all requests of its source.
	denyOptions = map[string]string{
		"-s": "-s", "--source": "-s", "--src": "-s", "--src-range": "-s",
		"-j": "-j", "--jump": "-j",
		"-p": "-p", "--protocol": "-p",
		"-i": "-i", "--in-interface": "-i",
		"--dport": "--dport", "--dports": "--dport", "--destination-port": "--dport", "--destination-ports": "--dport",
	}
	webPorts = []int{80, 443, 8080, 8443}

	// localNetworks are the private, shared, link-local and loopback networks.
	localNetworks = parseNetworks("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "169.254.0.0/16",
		"127.0.0.0/8", "fc00::/7", "fe80::/10", "::1")
)

func parseNetworks(cidrs ...string) (all []normal.Network) {
	for _, text := range cidrs {
		network, _ := normal.ParseNetwork(text)
		all = append(all, network)
	}
	return all
}

// iptablesOptions returns the options of an iptables command that matter, or "" for any other line.
func iptablesOptions(text string) string {
	m := iptablesCommand.FindStringSubmatch(text)
	if m == nil {
		return ""
	}
	return strings.TrimSpace(iptablesIgnored.ReplaceAllString(" "+singleSpaced(m[1]), ""))
}

// parseIptablesDeny reads the options of a rule that drops the web requests of a source. It returns false for others.
func parseIptablesDeny(options string) (denyRule, bool) {
	m := iptablesRule.FindStringSubmatch(options)
	if m == nil {
		return denyRule{}, false
	}
	values := map[string]string{}
	for pair := range slices.Chunk(strings.Fields(m[2]), 2) {
		name := denyOptions[pair[0]]
		if name == "" || len(pair) < 2 || values[name] != "" || strings.HasPrefix(pair[1], "!") {
			return denyRule{}, false
		}
		values[name] = pair[1]
	}
	rule := denyRule{addresses: values["-s"], ports: values["--dport"], device: values["-i"]}
	denies := values["-j"] == "DROP" || values["-j"] == "REJECT"
	isOutgoing := m[1] == "OUTPUT" && values["-p"] != "" // its source is the machine itself
	return rule, rule.addresses != "" && denies && !isOutgoing && coversWeb(values["-p"], rule.ports)
}

// coversWeb reports whether a protocol and its ports include HTTP. Each is empty for all.
func coversWeb(protocol, ports string) bool {
	switch strings.ToLower(protocol) {
	case "", "all", "tcp", "6":
		return ports == "" || hasWebPort(ports)
	case "udp", "17": // HTTP/3
		return hasWebPort(ports)
	}
	return false
}

// hasWebPort reports whether a list like 22,https,8000:9000 includes a usual port of web servers.
func hasWebPort(ports string) bool {
	for port := range strings.SplitSeq(ports, ",") {
		if port == "http" || port == "https" || port == "www" {
			return true
		}
		from, to, isRange := strings.Cut(port, ":")
		if !isRange {
			to = from
		}
		first, firstErr := strconv.Atoi(from)
		last, lastErr := strconv.Atoi(to)
		isListed := func(web int) bool { return first <= web && web <= last }
		if firstErr == nil && lastErr == nil && slices.ContainsFunc(webPorts, isListed) {
			return true
		}
	}
	return false
}

// restriction names the ports and the interface to which a rule is restricted, or is empty.
func (r denyRule) restriction() string {
	var parts []string
	if r.ports != "" {
		parts = append(parts, "port "+r.ports)
	}
	if r.device != "" {
		parts = append(parts, "the interface "+r.device)
	}
	return strings.Join(parts, " on ")
}

// checkRestricted refuses a restricted rule that would do harm as a block, because it is not aimed at clients.
func (r denyRule) checkRestricted(c sheet.Cell, networks []normal.Network) error {
	for _, network := range networks {
		switch {
		case r.restriction() != "" && network.Bits() == 0:
			return fmt.Errorf("%s closes %s to everybody, but a block would deny all your clients; remove the line",
				c, r.restriction())
		case r.device != "" && slices.ContainsFunc(localNetworks, network.Overlaps):
			return fmt.Errorf("%s drops private or loopback addresses on one interface, as against spoofing, "+
				"but a block would also deny your own machines; remove the line", c)
		}
	}
	return nil
}
