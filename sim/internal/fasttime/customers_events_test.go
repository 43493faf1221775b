package fasttime

import (
	"slices"
	"time"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/sim/internal/onecounter/budgetmodel"
)

// playEvent changes the cluster, and waits until it is healthy again.
func (s *shop) playEvent(event budgetmodel.Step) {
	switch event.Op {
	case budgetmodel.LoseQuorum: // it comes after the round's edits
		return
	case budgetmodel.StepDown:
		s.note("quoratectl cluster step-down")
		s.must(s.admin.StepDown(s.t.Context(), &quoratev1.StepDownRequest{}))
	case budgetmodel.AddRegion:
		s.addRegion("za")
	case budgetmodel.RemoveRegion:
		s.removeRegion(s.regionOf(event))
	case budgetmodel.AddAgent:
		s.note("# start another agent in " + s.regionOf(event))
		s.addAgent(s.regionOf(event))
	case budgetmodel.Idle:
		time.Sleep(idleTime)
	case budgetmodel.EndMonth:
		s.endMonth()
	default:
		s.t.Fatalf("%q is not an event of the cluster", event.Op)
	}
	s.within(time.Minute, "all agents are connected", s.connected)
	s.awaitRollout()
}

// note records a command that concerns all customers.
func (s *shop) note(text string) { s.commands.add(budgetmodel.Customer{}, "%s", text) }

func (s *shop) regionOf(step budgetmodel.Step) string { return s.live[step.Region%len(s.live)] }

func (s *shop) addRegion(name string) {
	s.note("quoratectl regions add " + name + " --weight 2 # and start its agent")
	s.must(s.admin.AddRegion(s.t.Context(), &quoratev1.AddRegionRequest{Name: name, Weight: 2}))
	s.regions[name] = &region{name: name, redis: newRedis()}
	s.addAgent(name)
	s.live = append(s.live, name)
}

func (s *shop) removeRegion(name string) {
	s.live = slices.DeleteFunc(s.live, func(other string) bool { return other == name })
	s.note("quoratectl regions drain " + name)
	s.must(s.admin.DrainRegion(s.t.Context(), &quoratev1.DrainRegionRequest{Name: name}))
	s.awaitRollout()
	s.within(time.Minute, "the region is removed", func() error {
		_, err := s.admin.RemoveRegion(s.t.Context(), &quoratev1.RemoveRegionRequest{Name: name})
		return err
	})
	s.note("quoratectl regions rm " + name)
	time.Sleep(deliveryTime)
	for _, a := range slices.Clone(s.regions[name].agents) {
		s.leave(a)
	}
}

func (s *shop) endMonth() {
	if late := time.Since(monthEnd); late > 0 {
		s.t.Fatalf("the month ended %v ago, because rounds took longer than %v", late, longestRound)
	}
	time.Sleep(time.Until(monthEnd))
	s.note("# the month ends")
	for _, c := range s.customers {
		c.account.EndMonth()
	}
}

func (s *shop) loseQuorum() {
	s.note("kill -STOP $coordinators")
	for _, n := range s.nodes {
		s.isolate(n, true)
	}
}

func (s *shop) regainQuorum() {
	s.note("kill -CONT $coordinators")
	s.network.heal()
	s.leader()
	time.Sleep(deliveryTime) // agents may not have noticed yet that their leader is gone
	s.within(time.Minute, "all agents are connected again", s.connected)
}
