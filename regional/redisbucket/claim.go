package redisbucket

import (
	"context"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// Requests can wait for tokens at several agents (package waitqueue). A claim is a short advisory lock by which the
// request that has waited longest goes first, so that newer ones cannot starve it. It is unrelated to the ownership
// claim of owner.go.
//
// It is the string <prefix>waits:<name>, in a Redis Cluster <prefix>{<tag>}waits:<name>. It lives for two seconds at
// most and grants no tokens, so it stays valid across incarnations.

// This script omits the #!lua line, which some servers cannot read. That line keeps a script from running out of memory
// halfway, and this one writes only in its last step.
var claimScript = assemble(stripShebang, "claim")

// Claim tries to lock name for holder, whose request has waited for age. If another holder has waited at least as long,
// it returns the time until that claim expires. Otherwise it returns 0, and holder has the claim for life; a life of 0
// releases it. It takes Config.Timeout at most, and is for quorate's own use.
func (s *Store) Claim(ctx context.Context, name, holder string, age, life time.Duration) (time.Duration, error) {
	reply, err := s.runOnName(ctx, claimScript, "waits:", name, holder, age.Microseconds(), life.Microseconds())
	if err != nil {
		return 0, err
	}
	if len(reply) != 1 {
		return 0, misfit(claimScript.name)
	}
	return quota.Micros(reply[0]).Duration(), nil
}

// runOnName runs a script on the one key that has a name of some kind, in the name's partition.
func (s *Store) runOnName(ctx context.Context, sc *script, kind, name string, argv ...any) (reply []int64, err error) {
	ctx, cancel := context.WithTimeout(ctx, s.cfg.Timeout)
	defer cancel()
	c := s.cluster
	if c == nil {
		return s.run(ctx, sc, []string{s.head(0) + kind + name}, argv...)
	}
	p := s.partitioning.of(quota.Key(name))
	keys := []string{s.head(p) + kind + name}
	err = c.guard(ctx, sc.name, p, func() (err error) {
		reply, err = runInts(ctx, c.client, sc, evalsha(sc, keys, argv))
		return err
	})
	return reply, err
}
