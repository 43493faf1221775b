package main

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// bansEvery is the interval and the timeout for polling the coordinator's bans.
const bansEvery = time.Second

// printNewBans prints the bans issued since the previous call.
func (s *session) printNewBans(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, bansEvery)
	defer cancel()
	bans, err := s.cluster.Bans(ctx)
	if err != nil { // the coordinator is stopped; a later call catches up
		return
	}
	before := s.bans
	s.bans = map[quota.Block]bool{}
	for _, b := range bans {
		s.bans[b.Block] = true
		if !before[b.Block] {
			s.printBan(b)
		}
	}
}

// printBan prints who is banned and why, and how to lift the ban.
func (s *session) printBan(ban ledger.Block) {
	domain, entries, _ := rules.BlockedBy(ban.Key) // already validated by the coordinator
	var pairs []string
	for _, e := range entries {
		pairs = append(pairs, e.String())
	}
	summary := fmt.Sprintf("%s is %s (%s)", strings.Join(pairs, ", "), ban.Origin.Message, ban.Origin.Who)
	fmt.Fprintf(s.stdout, "%s. To lift it:\n  %s\n", output.Line(summary),
		output.Line(s.command("unblock", domain, entries)))
}
