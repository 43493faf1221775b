package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/sim/live"
)

// measureHeap measures how the heaps of a real leader and agent grow with each edit, once the history is full. It has a
// tenth of the usual rules, so that 1,000 edits take minutes.
func measureHeap(ctx context.Context, o options) (figures []figure, err error) {
	e := editor{size: o.ruleSize(usualRates / 10)}
	regions := []live.RegionSpec{{Name: "eu"}, {Name: "us"}}
	e.world, err = live.Start(ctx, live.Options{Coordinators: 1, Regions: regions, Rules: e.rules()})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, e.world.Close()) }()
	before, err := e.heapsAfter(ctx, ledger.MaxEdits+10)
	if err != nil {
		return nil, err
	}
	after, err := e.heapsAfter(ctx, o.edits)
	if err != nil {
		return nil, err
	}
	status, err := e.world.Coordinator(0).Status(ctx)
	if err == nil && status.GetAccounts() == 0 {
		err = errors.New("no strict key is busy")
	}
	return []figure{
		{"leader's heap with a full history, MB", before.leader / 1e6},
		{"leader's growth for each edit, kB", (after.leader - before.leader) / 1e3 / float64(o.edits)},
		{"agent's heap with a full history, MB", before.agent / 1e6},
		{"agent's growth for each edit, kB", (after.agent - before.agent) / 1e3 / float64(o.edits)},
	}, err
}

// editor edits the rules of a cluster under traffic.
type editor struct {
	world *live.World
	size  ruleSize
	edits int
}

type heaps struct{ leader, agent float64 }

func (e *editor) rules() string { return e.size.text(e.edits) + "---\n" + localFirstBudgets(1) }

func (e *editor) heapsAfter(ctx context.Context, edits int) (h heaps, err error) {
	agent := e.world.Region("eu").Agent(0)
	for range edits {
		e.edits++
		if err := errors.Join(e.sendTraffic(ctx, agent), e.world.ApplyRules(ctx, e.rules())); err != nil {
			return h, err
		}
	}
	if h.leader, err = liveHeap(ctx, e.world.Coordinator(0).AdminAddr()); err != nil {
		return h, err
	}
	h.agent, err = liveHeap(ctx, agent.AdminAddr())
	return h, err
}

// sendTraffic keeps one strict key busy. It also brings a new customer to each kind of limit, so that it shows if what
// is kept for a customer holds on to the rules of their first request.
func (e *editor) sendTraffic(ctx context.Context, agent *live.Agent) error {
	customer := fmt.Sprintf(`"user": "c%d"`, e.edits)
	for _, load := range []struct {
		domain, descriptor string
		checks             int
	}{
		{"team1", `"route": "v1", "user": "busy"`, 10},
		{"team0", `"route": "v0", ` + customer, 1},
		{"team0", `"feature": "v0", ` + customer, 1},
		{"plan0", customer, 1},
	} {
		for range load.checks {
			if _, err := check(ctx, agent, load.domain, load.descriptor); err != nil {
				return err
			}
		}
	}
	return nil
}
