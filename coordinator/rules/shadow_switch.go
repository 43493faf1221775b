package rules

import (
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
)

// ShadowSwitch puts a domain into shadow mode (dry run) at run time: its limits and bans count, but deny nobody.
//
// A switch that is on is stored as a block with a special key. So it expires, is backed up and reaches the agents like
// any block, whatever the source of the rules.
type ShadowSwitch struct {
	Domain string
	// Region is empty for all regions.
	Region string
}

// ShadowSwitchPrefix begins the key of every switch. No other key begins with "#", because domains are escaped.
const ShadowSwitchPrefix = "#shadow|"

// Key returns the key under which the switch is stored.
func (s ShadowSwitch) Key() quota.Key {
	key := appendEscaped([]byte(ShadowSwitchPrefix), s.Domain)
	key = append(key, '|')
	return quota.Key(appendEscaped(key, s.Region))
}

// Covers reports whether the switch applies in a region.
func (s ShadowSwitch) Covers(region string) bool { return s.Region == "" || s.Region == region }

// IsShadowSwitch reports whether a block key belongs to a switch.
func IsShadowSwitch(k quota.Key) bool { return strings.HasPrefix(string(k), ShadowSwitchPrefix) }

// ShadowSwitchOf decodes a block key. ok is false unless it is the key of a switch.
func ShadowSwitchOf(k quota.Key) (s ShadowSwitch, ok bool) {
	rest, isSwitch := strings.CutPrefix(string(k), ShadowSwitchPrefix)
	if !isSwitch {
		return s, false
	}
	domain, region, _ := strings.Cut(rest, "|")
	s.Domain, _ = unescape(domain)
	s.Region, _ = unescape(region)
	return s, s.Domain != "" && s.Key() == k
}
