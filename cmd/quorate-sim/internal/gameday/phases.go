package gameday

import (
	"context"
	"errors"
	"time"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/sim/live"
	"github.com/quorate/quorate/sim/live/netproxy"
)

// The regions, by role. The lost region's customers fail over to the survivor. The bystander's never move.
const lost, survivor, bystander = "us", "eu", "ap"

// rttFromLost is the round-trip time from the lost region. The other two regions are routed through its location.
var rttFromLost = map[string]time.Duration{survivor: 80 * ms, bystander: 160 * ms}

const (
	// failoverDelay is how long a load balancer takes to detect that a region is down.
	failoverDelay = 5 * time.Second
	// warmUp is how long new regions take to start sharing quota.
	warmUp = 3 * time.Second
)

// phase is one step of the game day, and one column of the report.
type phase struct {
	name, description string
	begin             func(*stage, context.Context) error // nil if nothing happens
}

var phases = []phase{
	{"healthy", "all regions are up", nil},
	{"region lost", "us goes dark with the leader, and its traffic moves to eu", (*stage).loseRegion},
	{"still lost", "nobody has acted yet", nil},
	{"removed", "quoratectl regions rm us --force", (*stage).removeRegion},
	{"returned", "us starts, quoratectl regions add us, and its traffic moves back", (*stage).returnRegion},
	{"no quorum", "all coordinators are killed", (*stage).loseCoordinators},
}

// stage is a live.World in which each coordinator is assigned to a region.
type stage struct {
	world       *live.World
	nodes       map[string]*live.Coordinator // by region
	traffic     *traffic
	phaseLength time.Duration
}

// newStage puts the leader into the region that will be lost, which is the worst case.
func newStage(ctx context.Context, world *live.World, phaseLength time.Duration) (*stage, error) {
	leader, err := world.AwaitLeader(ctx)
	if err != nil {
		return nil, err
	}
	s := &stage{world: world, phaseLength: phaseLength, nodes: map[string]*live.Coordinator{lost: leader}}
	free := []string{survivor, bystander}
	for _, c := range world.Coordinators() {
		if c != leader {
			s.nodes[free[0]] = c
			free = free[1:]
		}
	}
	s.delayLinks()
	s.traffic = newTraffic(s.address(lost), s.address(bystander))
	return s, pause(ctx, warmUp)
}

func (s *stage) delayLinks() {
	for from, source := range s.nodes {
		for to, target := range s.nodes {
			if from == to {
				continue
			}
			oneWay := (rttFromLost[from] + rttFromLost[to]) / 2
			delay := netproxy.Delay{Min: oneWay, Max: oneWay}
			source.Link(target.Name).SetDelay(delay)
			s.agent(from).Link(target.Name).SetDelay(delay)
		}
	}
}

func (s *stage) agent(region string) *live.Agent { return s.world.Region(region).Agent(0) }

func (s *stage) address(region string) string { return s.agent(region).HTTPAddr() }

// play runs phase i. The phase is extended if its event takes longer than phaseLength.
func (s *stage) play(ctx context.Context, i int) error {
	end := time.Now().Add(s.phaseLength)
	s.traffic.setPhase(i)
	if begin := phases[i].begin; begin != nil {
		if err := begin(s, ctx); err != nil {
			return err
		}
	}
	return pause(ctx, time.Until(end))
}

// loseRegion partitions the region before killing its processes, so that peers see timeouts rather than connection
// resets.
func (s *stage) loseRegion(ctx context.Context) error {
	s.traffic.route("")
	s.world.Region(lost).Cut()
	s.world.Isolate(s.nodes[lost], true)
	s.agent(lost).Kill()
	s.nodes[lost].Kill()
	err := pause(ctx, min(failoverDelay, s.phaseLength/2))
	s.traffic.route(s.address(survivor))
	return err
}

func (s *stage) removeRegion(ctx context.Context) error {
	return s.retryAdminCall(ctx, func(ctx context.Context, admin quoratev1.AdminClient) error {
		_, err := admin.RemoveRegion(ctx, &quoratev1.RemoveRegionRequest{Name: lost, Force: true})
		return err
	})
}

// returnRegion moves the traffic last, because the agents of a removed region deny everything.
func (s *stage) returnRegion(ctx context.Context) error {
	s.world.Rejoin(s.nodes[lost])
	s.world.Region(lost).Heal()
	if err := errors.Join(s.nodes[lost].Restart(), s.agent(lost).Restart()); err != nil {
		return err
	}
	var version uint64
	err := s.retryAdminCall(ctx, func(ctx context.Context, admin quoratev1.AdminClient) error {
		added, err := admin.AddRegion(ctx, &quoratev1.AddRegionRequest{Name: lost, Weight: 1})
		version = added.GetConfigVersion()
		return err
	})
	if err != nil {
		return err
	}
	if err := errors.Join(s.world.AwaitAdopted(ctx, version), s.world.AwaitReady(ctx)); err != nil {
		return err
	}
	err = pause(ctx, warmUp)
	s.traffic.route(s.address(lost))
	return err
}

func (s *stage) loseCoordinators(context.Context) error {
	for _, c := range s.nodes {
		c.Kill()
	}
	return nil
}

// retryAdminCall retries call for up to a minute, until a leader accepts it.
func (s *stage) retryAdminCall(ctx context.Context, call func(context.Context, quoratev1.AdminClient) error) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for {
		leader, err := s.world.AwaitLeader(ctx)
		if err != nil {
			return err
		}
		if err := call(ctx, leader.Admin()); err == nil || pause(ctx, 200*ms) != nil {
			return err
		}
	}
}
