package gameday

import (
	"context"
	"errors"
	"time"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/sim/live"
	"github.com/quorate/quorate/sim/netproxy"
)

// The regions by their roles. The customers of the lost one move to the survivor. Those of the bystander never move.
const lost, survivor, bystander = "us", "eu", "ap"

// fromLost is the round trip from the lost region. The route between the two others leads through it.
var fromLost = map[string]time.Duration{survivor: 80 * ms, bystander: 160 * ms}

const (
	// moveAfter is how long a load balancer needs to notice that a region is down.
	moveAfter = 5 * time.Second
	// warmUp is how long new regions need until they share.
	warmUp = 3 * time.Second
)

// phase is a column of the report.
type phase struct {
	name, story string
	begin       func(*stage, context.Context) error // nil if nothing happens
}

var phases = []phase{
	{"healthy", "all regions are up", nil},
	{"region lost", "us goes dark with the leader, and its traffic moves to eu", (*stage).loseRegion},
	{"still lost", "nobody has acted yet", nil},
	{"removed", "quoratectl regions rm us --force", (*stage).removeRegion},
	{"returned", "us starts, quoratectl regions add us, and its traffic moves back", (*stage).returnRegion},
	{"no quorum", "all coordinators are killed", (*stage).loseCoordinators},
}

// stage is the World with a place for each coordinator.
type stage struct {
	world   *live.World
	nodes   map[string]*live.Coordinator // by region
	traffic *traffic
	length  time.Duration // of a phase
}

// newStage puts the leader into the region that will be lost, which is the worst case.
func newStage(ctx context.Context, world *live.World, length time.Duration) (*stage, error) {
	leader, err := world.AwaitLeader(ctx)
	if err != nil {
		return nil, err
	}
	s := &stage{world: world, length: length, nodes: map[string]*live.Coordinator{lost: leader}}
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
	for from, near := range s.nodes {
		for to, far := range s.nodes {
			if from == to {
				continue
			}
			oneWay := (fromLost[from] + fromLost[to]) / 2
			delay := netproxy.Delay{Min: oneWay, Max: oneWay}
			near.Link(far.Name).SetDelay(delay)
			s.agent(from).Link(far.Name).SetDelay(delay)
		}
	}
}

func (s *stage) agent(region string) *live.Agent { return s.world.Region(region).Agent(0) }

func (s *stage) address(region string) string { return s.agent(region).HTTPAddr() }

// play plays phase i. It lasts longer than usual if its event does.
func (s *stage) play(ctx context.Context, i int) error {
	end := time.Now().Add(s.length)
	s.traffic.enter(i)
	if begin := phases[i].begin; begin != nil {
		if err := begin(s, ctx); err != nil {
			return err
		}
	}
	return pause(ctx, time.Until(end))
}

// loseRegion cuts the links first, so that the others meet silence, and no connection is reset.
func (s *stage) loseRegion(ctx context.Context) error {
	s.traffic.route("")
	s.world.Region(lost).Cut()
	s.world.Isolate(s.nodes[lost], true)
	s.agent(lost).Kill()
	s.nodes[lost].Kill()
	err := pause(ctx, min(moveAfter, s.length/2))
	s.traffic.route(s.address(survivor))
	return err
}

func (s *stage) removeRegion(ctx context.Context) error {
	return s.operate(ctx, func(ctx context.Context, admin quoratev1.AdminClient) error {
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
	err := s.operate(ctx, func(ctx context.Context, admin quoratev1.AdminClient) error {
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

// operate repeats an operator's call until a leader takes it, for up to a minute.
func (s *stage) operate(ctx context.Context, call func(context.Context, quoratev1.AdminClient) error) error {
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
