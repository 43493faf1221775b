package redisbucket

import (
	"context"
	"fmt"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// Some gateways send a probe (a check of cost 0, Looks in enforce.ProbeCounts) before a request, and charge its real
// cost afterwards. Package enforce recognises such post-paid charges by comparing how many probes and charges a rule
// gets. The two can reach different agents, so the counts, called a probe count, are shared in Redis.
//
// A probe count is the string <prefix>looks:<digest of the rule's ID>, in a Redis Cluster
// <prefix>{<tag>}looks:<digest>. It grants no tokens, so it stays valid across incarnations, and a lost or stale one
// causes no overshoot.

// This script omits the #!lua line, which some servers cannot read. That line keeps a script from running out of memory
// halfway, and this one writes only in its last step.
var probeCountsScript = assemble(stripShebang, "tally")

// AddTally implements enforce.Store. It adds to a rule's counts, and returns the region's totals and the time
// since the last probe. It takes Config.Timeout at most.
func (s *Store) AddTally(
	ctx context.Context, rule string, more enforce.ProbeCounts,
) (sum enforce.ProbeCounts, age time.Duration, err error) {
	ctx, cancel := context.WithTimeout(ctx, s.cfg.Timeout)
	defer cancel()
	digest := rules.Digest(rule)
	argv := []any{more.Looks, more.Charges, enforce.ProbeCountsLife.Microseconds()}
	var reply []int64
	if c := s.cluster; c == nil {
		reply, err = s.run(ctx, probeCountsScript, []string{s.head(0) + "looks:" + digest}, argv...)
	} else {
		p := s.partitioning.of(quota.Key(digest))
		keys := []string{s.head(p) + "looks:" + digest}
		err = c.guard(ctx, probeCountsScript.name, p, func() (err error) {
			reply, err = runInts(ctx, c.client, probeCountsScript, evalsha(probeCountsScript, keys, argv))
			return err
		})
	}
	if err != nil {
		return sum, 0, err
	}
	if len(reply) != 3 {
		return sum, 0, fmt.Errorf("tally in regional store: reply of %d numbers: %w", len(reply), enforce.ErrStoreDown)
	}
	return enforce.ProbeCounts{Looks: reply[0], Charges: reply[1]}, quota.Micros(reply[2]).Duration(), nil
}
