//go:build upgrade

package upgrade

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// This file adds a ban and lost usage to the frozen sample. Both need cluster version 9, of release 0.6.0.

// frozenResilience has the rules that follow those of frozenFailover.
const frozenResilience = `  - key: visitor
    rate_limit:
      unit: minute
      requests_per_unit: 1
      quota: {enforcement: local_first, ban: {after: 3s, within: 1m, for: 72h}}
`

// hammer sends requests of a visitor until they are banned.
func (s *story) hammer(t *testing.T, region, visitor string) {
	t.Helper()
	harness.Await(t, visitor+" is banned", func() error {
		admitted := s.try(t, region, "/v1/check?domain=shop&visitor="+visitor, "", http.StatusTooManyRequests)
		all, err := quoratev1.NewBlocksClient(s.conn).ListBlocks(t.Context(), &quoratev1.ListBlocksRequest{})
		if !strings.Contains(all.String(), visitor) {
			return errors.Join(fmt.Errorf("the blocks are %v", all), admitted, err)
		}
		return nil
	})
}

// dropCharges restarts the Redis of a region from an old snapshot. The snapshot has a charge that was booked later.
// The books cannot tell that, so they drop the charge, and record that usage may be lost.
func (s *story) dropCharges(t *testing.T, region, who string, redis *redistest.Server) {
	t.Helper()
	s.pay(t, region, who, 20) // enough for the other regions to get a hint
	must(t, redis.Save())
	s.awaitBooks(t)
	s.awaitBooks(t) // more batches, so that the snapshot cannot continue the line
	must(t, redis.Restart(true))
	harness.Await(t, "the export warns of dropped charges", func() error {
		time.Sleep(time.Second) // each call adds a Raft entry
		if len(s.awaitBooks(t).Usage.m.GetWarnings()) == 0 {
			return errors.New("it does not; if the charge was booked before the snapshot, play the story again")
		}
		return nil
	})
}
