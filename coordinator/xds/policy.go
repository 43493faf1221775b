package xds

import (
	"errors"
	"fmt"
	"slices"

	configv3 "github.com/envoyproxy/go-control-plane/ratelimit/config/ratelimit/v3"
	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// policy has the rule keys that a server's URL sets for all of its rules, because xDS has no fields for them.
type policy struct {
	algorithm, onDisconnect, onStoreFailure, enforcement, costs string // of `quota`

	hashValue string // "true", "false", or "" for the cluster's default
	// isUngrouped gives the documents `quota_groups: false`.
	isUngrouped bool
}

// addressKeys are the keys under which Envoy sends a client's IP address or network.
var addressKeys = []string{"remote_address", "masked_remote_address"}

// setsHashValue reports whether a descriptor gets the URL's `hash_value`. One with a value counts nothing that the
// rules do not show anyway. Addresses stay readable, because their digests are easy to reverse, and cannot be compared
// with a network.
func (p policy) setsHashValue(m *configv3.RateLimitDescriptor) bool {
	if slices.Contains(addressKeys, m.GetKey()) {
		return false
	}
	if p.hashValue == "false" {
		return m.GetValue() != m.GetKey()
	}
	return p.hashValue == "true" && m.GetValue() == ""
}

// field returns where a parameter of the URL is kept, nil if it is no key of `quota`.
func (p *policy) field(key string) *string {
	return map[string]*string{
		"algorithm": &p.algorithm, "enforcement": &p.enforcement, "costs": &p.costs,
		"on_disconnect": &p.onDisconnect, "on_store_failure": &p.onStoreFailure,
	}[key]
}

// of returns the `quota` of a limit with a unit. Limits by the second are too short for fixed windows, and stay token buckets.
func (p policy) of(unit configv3.RateLimitUnit) map[string]string {
	keys := map[string]string{}
	for key, value := range map[string]string{"algorithm": p.algorithm, "on_disconnect": p.onDisconnect, "on_store_failure": p.onStoreFailure} {
		if value != "" {
			keys[key] = value
		}
	}
	switch {
	case p.algorithm != rules.FixedWindow.String():
	case unit == configv3.RateLimitUnit_SECOND:
		delete(keys, "algorithm")
	default:
		keys["align"] = "epoch" // as in envoyproxy/ratelimit
	}
	if p.costs != "" {
		keys["costs"] = p.costs
	}
	p.addEnforcement(keys, unit)
	return keys
}

// addEnforcement adds the enforcement to the `quota` of a limit with a unit. A budget that cannot have it stays strict.
func (p policy) addEnforcement(keys map[string]string, unit configv3.RateLimitUnit) {
	isBudget := unit >= configv3.RateLimitUnit_DAY
	switch {
	case p.enforcement == "":
	case !isBudget || p.enforcement == rules.EnforcementStrict.String():
		keys["enforcement"] = p.enforcement
	case p.enforcement == rules.EnforcementLocalFirst.String() && p.algorithm == "":
		keys["enforcement"] = p.enforcement
		// These are the defaults of the envoyproxy dialect. Documents are checked before they get that dialect.
		keys["algorithm"] = rules.FixedWindow.String()
		keys["align"] = "epoch"
	}
}

// check returns why a limit of some unit cannot have the policy, so that no rules are refused for it later.
func (p policy) check() error {
	isWindow := p.algorithm == rules.FixedWindow.String() || p.algorithm == rules.SlidingWindow.String()
	if isWindow && p.enforcement == rules.EnforcementLocalFirst.String() {
		return fmt.Errorf("a rate limit with algorithm=%s cannot be local_first; "+
			"omit algorithm, or set enforcement=per_region", p.algorithm)
	}
	for unit := configv3.RateLimitUnit_SECOND; unit <= configv3.RateLimitUnit_WEEK; unit++ { // WEEK comes after YEAR
		limit := convertLimit(&configv3.RateLimitPolicy{Unit: unit, RequestsPerUnit: 100}, p)
		text, err := yaml.Marshal(document{Domain: "any", Descriptors: []descriptor{{Key: "any", Other: map[string]any{"rate_limit": limit}}}})
		if err != nil {
			return fmt.Errorf("write a sample: %w", err)
		}
		var problems rules.Problems
		if _, err := rules.Parse([]quota.Source{{Name: "any", Text: string(text)}}); errors.As(err, &problems) {
			return errors.New(problems[0].Message)
		}
	}
	return nil
}
