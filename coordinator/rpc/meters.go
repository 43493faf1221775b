package rpc

import (
	"context"
	"slices"

	"github.com/quorate/quorate/coordinator/rules"
)

// MeterWarnings returns what quoratectl would print about the final meters of a rule change. It is for rules from a
// directory or xDS, and must be called on the leader before the change is committed.
func (s *Server) MeterWarnings(ctx context.Context, old, next *rules.Set) ([]string, error) {
	warnings, err := s.billing.MissingAnchors(ctx, old, next)
	for _, p := range next.MeterPairs() {
		if text := p.Mismatch(); text != "" && !slices.Contains(warnings, text) {
			warnings = append(warnings, text)
		}
	}
	return warnings, err
}
