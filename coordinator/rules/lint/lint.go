// Package lint warns about rules, keys and blocks that are valid but probably a mistake, and advises how to write them.
// It never refuses anything, and affects no decision, so agents do not import it. What is refused is in package rules,
// which also has the warnings that share their check with a refusal. Doubts collects those too.
//
// The package is for quorate's own commands and coordinators, and may change in any release.
package lint

import (
	"slices"

	"github.com/quorate/quorate/coordinator/rules"
)

// The keys under which Envoy sends a client's address, and a client's network.
const (
	remoteAddressKey = "remote_address"
	maskedAddressKey = "masked_remote_address"
)

// Doubts returns what is allowed and probably a mistake. envoyproxy/ratelimit accepts all of it. s may be nil.
func Doubts(s *rules.Set) rules.Problems {
	if s == nil {
		return nil
	}
	return slices.Concat(s.ParserDoubts(), s.Ineffective(), s.UnknownReplaces(), literalDoubts(s),
		enforcementDoubts(s), strictBudgetDoubts(s), s.SecretDoubts())
}

// walk visits d and all descriptors below it, in document order.
func walk(d rules.Descriptor, visit func(rules.Descriptor)) {
	visit(d)
	for child := range d.Children {
		walk(child, visit)
	}
}
