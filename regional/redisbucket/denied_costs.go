package redisbucket

import (
	"context"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// A denied cost is the string <prefix>denied:<name>, in a Redis Cluster <prefix>{<tag>}denied:<name>. It grants no
// tokens, so it stays valid across incarnations.

// Like claimScript, this script writes only in its last step.
var deniedCostScript = assemble(stripShebang, "denied_cost")

// SetDeniedCost implements enforce.DeniedCosts. It takes Config.Timeout at most.
func (s *Store) SetDeniedCost(ctx context.Context, name string, cost quota.Tokens, life time.Duration) error {
	_, err := s.runOnName(ctx, deniedCostScript, "denied:", name, int64(cost), life.Microseconds())
	return err
}

// DeniedCost implements enforce.DeniedCosts. It takes Config.Timeout at most.
func (s *Store) DeniedCost(ctx context.Context, name string) (cost quota.Tokens, left time.Duration, err error) {
	reply, err := s.runOnName(ctx, deniedCostScript, "denied:", name)
	if err != nil {
		return 0, 0, err
	}
	if len(reply) != 2 {
		return 0, 0, misfit(deniedCostScript.name)
	}
	return quota.Tokens(reply[0]), quota.Micros(reply[1]).Duration(), nil
}
