package faults

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/sim/live"
	"github.com/quorate/quorate/sim/workload"
)

// A region whose Redis is away follows the edits of its operators: a lower limit, and its own removal by force.
func TestARegionWithoutItsRedisFollowsTheRules(t *testing.T) {
	t.Parallel()
	s := open(t, document(rule("api", perSecond)), live.Options{Regions: twoRegions()})
	tr := s.audited("api", perSecond)
	s.offer(tr, 2*perSecond, "eu")
	s.recovers("start", tr, patience, "eu")

	eu := s.Region("eu")
	s.must("pause Redis", eu.PauseStore())
	s.settles("eu serves its share from memory", tr, patience, perSecond/4, perSecond/2, "eu")
	s.atLeader("lower the limit", func(admin quoratev1.AdminClient) error {
		_, err := admin.ApplyRules(t.Context(), &quoratev1.ApplyRulesRequest{
			Sources: []*quoratev1.Source{{Name: "rules.yaml", Text: document(rule("api", perSecond/10))}},
		})
		return err
	})
	s.settles("eu follows the lower limit", tr, patience, 1, perSecond/20, "eu")
	s.until("the operator hears of that", patience, func() error {
		answer, err := s.leader().Admin().GetRules(t.Context(), &quoratev1.GetRulesRequest{})
		if o := answer.GetOutstanding(); err == nil && !slices.Equal(o.GetWithoutRedis(), []string{"eu"}) {
			err = fmt.Errorf("have %v", o)
		}
		return err
	})
	s.atLeader("remove eu", func(admin quoratev1.AdminClient) error {
		_, err := admin.RemoveRegion(t.Context(), &quoratev1.RemoveRegionRequest{Name: "eu", Force: true})
		return err
	})
	s.settles("eu has no part of the limit", tr, patience, 0, 0, "eu")

	s.must("resume Redis", eu.ResumeStore(t.Context()))
	s.atLeader("add eu", func(admin quoratev1.AdminClient) error {
		_, err := admin.AddRegion(t.Context(), &quoratev1.AddRegionRequest{Name: "eu", Weight: 1})
		return err
	})
	s.must("take the edit back", s.ApplyRules(t.Context(), document(rule("api", perSecond))))
	s.recovers("eu is back", tr, patience, "eu")
	s.bound(tr)
}

// The agents of a region are replaced one at a time, for example by a new version. No request is lost.
func TestAgentsAreReplacedOneAtATime(t *testing.T) {
	t.Parallel()
	opts := tolerant()
	opts.Regions = []live.RegionSpec{{Name: "eu", Agents: 2}, {Name: "us"}}
	opts.DrainDelay = 3 * time.Second
	s := open(t, document(rule("api", perSecond, longWait)), opts)
	tr := s.audited("api", perSecond)
	send := func(agent int) *live.Load { // the timeout is the machine's to miss, so it is a long one
		return s.load(live.LoadSpec{Region: "eu", Track: tr, Agent: agent, Demand: workload.Steady(perSecond / 4), Timeout: patience})
	}
	loads := []*live.Load{send(1), send(2)}
	s.offerPatiently(tr, perSecond/4, "us")
	s.settles("start", tr, patience, perSecond/4, perSecond, "eu")

	for i, a := range s.Region("eu").Agents {
		ended := make(chan error, 1)
		go func() { ended <- a.Stop() }()
		s.until(a.Name+" is not ready", patience, func() error {
			if a.Ready(t.Context()) == nil {
				return fmt.Errorf("it is ready")
			}
			return nil
		})
		loads[i].Stop() // as a load balancer does then
		s.must("stop "+a.Name, <-ended)
		s.must("start "+a.Name, a.Restart())
		s.must("wait for "+a.Name, s.AwaitReady(t.Context()))
		loads[i] = send(i + 1)
	}
	s.settles("all agents are new", tr, patience, perSecond/4, perSecond, "eu")
	for region, counts := range tr.Tally().Regions {
		if counts.Failed+counts.Dropped != 0 || counts.Denied > quota.Whole(perSecond/10) {
			t.Errorf("%s: %v failed, %v dropped and %v denied, though half of the limit was free",
				region, counts.Failed, counts.Dropped, counts.Denied)
		}
	}
	s.bound(tr)
}
