package coordinator

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/core/wallclock"
	"github.com/quorate/quorate/coordinator/internal/bubbletest"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// skewedCluster is one coordinator whose machine has a wrong wall clock, and agents with clocks of their own.
type skewedCluster struct {
	*cluster
	skew   atomic.Int64 // of the coordinator's machine, as a time.Duration
	agents map[*agent]time.Duration
}

// newSkewedCluster boots a coordinator with one skew, which then steps to another. agents has the skews by region.
func newSkewedCluster(t *testing.T, boot, stepped time.Duration, agents map[string][]time.Duration) *skewedCluster {
	t.Helper()
	c := &skewedCluster{agents: map[*agent]time.Duration{}}
	c.skew.Store(int64(boot))
	began := time.Now()
	clock := wallclock.New(func() (monotonic, wall quota.Micros) {
		return quota.MicrosOf(time.Since(began)), rpc.UnixTime() + quota.MicrosOf(time.Duration(c.skew.Load()))
	})
	c.cluster = newCluster(t, 1)
	c.restartWith(clock.Now)
	c.rules(banningDocument)
	c.skew.Store(int64(stepped))
	for region, skews := range agents {
		for i, skew := range skews {
			c.agents[newAgent(t, c.cluster, region, fmt.Sprint(region, i))] = skew
		}
	}
	c.reportClocks()
	return c
}

func (c *skewedCluster) restartWith(clock wallClock) {
	m := c.members[0]
	if err := c.stop(m); err != nil {
		c.t.Fatal(err)
	}
	m.cfg.Registerer = prometheus.NewRegistry()
	node, err := New(m.cfg)
	if err != nil {
		c.t.Fatal(err)
	}
	node.clock = clock
	ctx, cancel := context.WithCancel(context.Background())
	m.node = node
	m.cancel = cancel
	go func() { m.done <- node.Run(ctx) }()
}

func (c *skewedCluster) reportClocks() {
	for a, skew := range c.agents {
		eventually(c.t, "sync", func() bool {
			a.req.Wall = rpc.UnixTime() + quota.MicrosOf(skew)
			return a.sync() == nil
		})
	}
}

// limitFor10Minutes sets a temporary limit, and returns its end.
func (c *skewedCluster) limitFor10Minutes() (time.Time, error) {
	key := &quoratev1.KeyName{Domain: "api", Entries: []*quoratev1.Entry{{Key: "plain", Value: "bob"}}}
	req := &quoratev1.SetLimitRequest{Key: key, Limit: "200/minute", ForS: 600}
	change, err := admin(c.t, c.leader()).SetLimit(c.t.Context(), req)
	return time.Unix(change.GetLimit().GetUntilS(), 0), err
}

func TestWhatBeginsNowLastsItsDurationUnderWrongClocks(t *testing.T) {
	const off = 40 * time.Minute
	type skews = map[string][]time.Duration
	for name, tt := range map[string]struct {
		boot, stepped time.Duration
		agents        skews
		longer        time.Duration
	}{
		"the leader was corrected":         {boot: -off, agents: skews{"eu": {0}, "us": {0}}},
		"corrected, with a single agent":   {boot: -off, agents: skews{"eu": {0}}},
		"corrected, and one agent is slow": {boot: -off, agents: skews{"eu": {0}, "us": {-off}}},
		"the leader is still behind":       {boot: -off, stepped: -off, agents: skews{"eu": {0, 0}}},
		"the leader jumps back":            {stepped: -off, agents: skews{"eu": {0}}},
		"the leader jumps ahead":           {stepped: off, agents: skews{"eu": {0}, "us": {0}}},
		"the only agent is ahead":          {agents: skews{"eu": {off}}},
		"most agents are ahead":            {agents: skews{"eu": {off, off, off}, "us": {0}}},
		"the leader has booted ahead": {
			boot: off, stepped: off, agents: skews{"eu": {0}, "us": {0}}, longer: time.Minute,
		},
	} {
		t.Run(name, func(t *testing.T) {
			bubbletest.Run(t, func(t *testing.T) {
				c := newSkewedCluster(t, tt.boot, tt.stepped, tt.agents)
				wantEnd := func(what string, end time.Time, err error) {
					t.Helper()
					want := 10*time.Minute + tt.longer
					if have := time.Until(end); err != nil || (have-want).Abs() > 3*time.Second {
						t.Errorf("%s: have %v left and the error %v, want %v", what, have, err, want)
					}
				}
				end, err := c.limitFor10Minutes()
				wantEnd("the temporary limit", end, err)

				c.hammer(3, offender("user", "mal"))
				bans := c.blocks().GetBlocks()
				if len(bans) != 1 {
					t.Fatalf("have the bans %v, want one", bans)
				}
				wantEnd("the ban", bans[0].GetUntil().AsTime(), nil)

				block := blocksOfUsers(1) // with an until by a wrong clock of the caller
				block.ForS = 600
				change, err := quoratev1.NewBlocksClient(dial(t, c.leader())).AddBlocks(t.Context(), block)
				wantEnd("the block", change.GetUntil().AsTime(), err)
			})
		})
	}
}

func TestASlowLeaderBansAgainOnceABanHasEndedForTheAgents(t *testing.T) {
	bubbletest.Run(t, func(t *testing.T) {
		c := newSkewedCluster(t, -time.Hour, 0, map[string][]time.Duration{"eu": {0}, "us": {0}})
		for round := range 2 {
			mal := offender("two", "mal")
			mal.Limit = []byte("brief")
			c.reportClocks()
			c.hammer(3, mal)
			c.wantBlocks(fmt.Sprint("round ", round), "two=mal 1m0s rule api/two")
			time.Sleep(65 * time.Second)
		}
	})
}

func TestWithoutAgentsNothingTimedBeginsAfterAJumpAhead(t *testing.T) {
	bubbletest.Run(t, func(t *testing.T) {
		c := newSkewedCluster(t, -time.Hour, 0, nil)
		_, err := c.limitFor10Minutes()
		if status.Code(err) != codes.Unavailable || !strings.Contains(err.Error(), "clock has jumped") {
			t.Errorf("have %v, want a refusal that names the jump", err)
		}
		blocks := quoratev1.NewBlocksClient(dial(t, c.leader()))
		if _, err := blocks.AddBlocks(t.Context(), &quoratev1.AddBlocksRequest{Domain: "api", Keys: keyOfMal}); err != nil {
			t.Errorf("a block without an end: %v", err)
		}
		_, err = blocks.AddBlocks(t.Context(), &quoratev1.AddBlocksRequest{Domain: "api", Keys: keyOfMal, ForS: -1})
		if status.Code(err) != codes.InvalidArgument {
			t.Errorf("a negative duration: have %v, want InvalidArgument", err)
		}
	})
}
