package play

import (
	"sync"

	"github.com/quorate/quorate/sim/live"
	"github.com/quorate/quorate/sim/live/netproxy"
	"github.com/quorate/quorate/sim/scenario"
)

// lane is one direction of a link.
type lane struct {
	link *netproxy.Link
	way  netproxy.Direction
}

// cuts are the lanes that carry nothing. Each has the number of faults that block it, and opens
// when the last one is over.
type cuts struct {
	mu    sync.Mutex
	count map[lane]int
}

func newCuts() *cuts { return &cuts{count: map[lane]int{}} }

func (c *cuts) shut(lanes []lane) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, l := range lanes {
		c.count[l]++
		l.link.Blackhole(l.way)
	}
}

// open ends a fault of lanes. The connections of a link break, unless keep returns true.
func (c *cuts) open(lanes []lane, keep func() bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	drawn := map[*netproxy.Link]bool{}
	for _, l := range lanes {
		c.count[l]--
		if _, ok := drawn[l.link]; !ok {
			drawn[l.link] = true
			if !keep() {
				l.link.Reset()
			}
		}
	}
	for _, l := range lanes {
		if c.count[l] == 0 {
			l.link.Restore(l.way)
		}
	}
}

// both returns both lanes of each link.
func both(links ...*netproxy.Link) (lanes []lane) {
	for _, l := range links {
		lanes = append(lanes, lane{l, netproxy.Forward}, lane{l, netproxy.Back})
	}
	return lanes
}

// links returns the links from a region's agents to the coordinators.
func (c *conductor) links(region string) (all []*netproxy.Link) {
	for _, a := range c.world.Region(region).Agents {
		for _, node := range c.world.Coordinators() {
			all = append(all, a.Link(node.Name))
		}
	}
	return all
}

// lanes returns the lanes between a region and the coordinators. way selects one direction, as the
// region sees it; "" is both.
func (c *conductor) lanes(region, way string) (lanes []lane) {
	for _, l := range both(c.links(region)...) {
		if way == "" || (way == scenario.Out) == (l.way == netproxy.Forward) {
			lanes = append(lanes, l)
		}
	}
	return lanes
}

// around returns the lanes between a coordinator and all others, and between it and the agents of
// all regions except one.
func (c *conductor) around(node *live.Coordinator, but string) (lanes []lane) {
	for _, peer := range c.world.Coordinators() {
		if peer != node {
			lanes = append(lanes, both(node.Link(peer.Name), peer.Link(node.Name))...)
		}
	}
	for _, r := range c.world.Regions() {
		for _, a := range r.Agents {
			if r.Name != but {
				lanes = append(lanes, both(a.Link(node.Name))...)
			}
		}
	}
	return lanes
}

// impair sets the permanent faults of the network.
func (c *conductor) impair() {
	f := c.plan.Faults
	loss := netproxy.Loss{Packets: f.Network.Loss, Late: f.Network.Late}
	for _, r := range c.world.Regions() {
		for _, l := range c.links(r.Name) {
			l.SetLoss(netproxy.Forward, loss)
			l.SetLoss(netproxy.Back, loss)
			l.SetDelay(c.delay())
		}
		for _, a := range r.Agents {
			if l := a.StoreLink(); l != nil {
				l.SetLoss(netproxy.Back, netproxy.Loss{Break: f.LostReplies})
			}
		}
	}
}

// delay returns the delay of a link without a fault of its own.
func (c *conductor) delay() netproxy.Delay {
	n := c.plan.Faults.Network
	return netproxy.Delay{Min: n.Delay.Duration(), Max: (n.Delay + n.Jitter).Duration()}
}

// repair ends these faults: nothing is lost, and delays are constant.
func (c *conductor) repair() {
	d := c.plan.Faults.Network.Delay.Duration()
	for _, r := range c.world.Regions() {
		for _, l := range c.links(r.Name) {
			l.SetLoss(netproxy.Forward, netproxy.Loss{})
			l.SetLoss(netproxy.Back, netproxy.Loss{})
			l.SetDelay(netproxy.Delay{Min: d, Max: d})
		}
		for _, a := range r.Agents {
			if l := a.StoreLink(); l != nil {
				l.SetLoss(netproxy.Back, netproxy.Loss{})
			}
		}
	}
}
