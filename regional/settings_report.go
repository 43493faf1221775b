package regional

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/normal"
	"github.com/quorate/quorate/regional/core/decider"
)

// decisiveSettings returns the settings in which two agents must agree to decide a request alike, by their names in
// agent.yaml. `quoratectl doctor` compares them. Those of a port that this agent does not have are left out.
func (c *Config) decisiveSettings() map[string]string {
	settings := map[string]string{
		"ipv6_prefix_length": strconv.Itoa(cmp.Or(c.IPv6Bits, normal.IPv6Bits)),
		"quota_mode":         strconv.FormatBool(c.QuotaMode),
		"hold_for":           cmp.Or(c.HoldFor, decider.DefaultHoldFor).String(),
	}
	if c.HTTPAddr != "" {
		settings["trusted_proxies"] = describeNetworks(c.TrustedProxies)
	}
	if c.HTTPAddr != "" || c.GRPCAddr != "" {
		settings["trust_query"] = strconv.FormatBool(c.TrustQuery)
	}
	return settings
}

// describeNetworks returns the same short text for the same networks, in any order and spelling.
func describeNetworks(texts []string) string {
	const maxShown = 4
	var networks []string
	for _, text := range texts {
		network, _ := normal.ParseNetwork(strings.TrimSpace(text)) // Validate has checked it
		networks = append(networks, network.Masked().String())
	}
	slices.Sort(networks)
	networks = slices.Compact(networks)
	list := strings.Join(networks, " ")
	if len(networks) > maxShown {
		return fmt.Sprintf("%d networks (digest %.12s)", len(networks), rules.Digest(list))
	}
	return cmp.Or(list, "empty")
}
