package planner

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// Demand is what the planner knows about one region's requests for one key. It is shown to
// operators.
type Demand struct {
	Region    string
	Agent     string       // the last one that reported the key
	PerSecond float64      // tokens that requests ask for, admitted or not
	Denied    float64      // part of these that was denied lately, 0 to 1
	Level     quota.Tokens // of the region's bucket when last reported
	Epoch     quota.Epoch  // of the lease that the bucket had then, 0 if none
	Burst     quota.Tokens
	Largest   quota.Tokens // largest cost of one request lately
	Quiet     quota.Micros // time since the last request
}

// Demand returns the demand for a key by region, nil if the standing shares are enough for all
// regions.
func (t *Term) Demand(now quota.Micros, l *ledger.Ledger, k quota.Key) []Demand {
	e := t.schedule.entries[k]
	if e == nil {
		return nil
	}
	var all []Demand
	s := strategyOf(k, limitOf(l, k)).scale
	for i := range e.demands {
		d := &e.demands[i]
		all = append(all, Demand{
			Region: d.region, Agent: d.agent, PerSecond: d.rate(now, t.regions[d.region], s), Denied: d.denied.read(now),
			Level: d.bucket.level, Epoch: d.bucket.epoch, Burst: d.bucket.burst, Largest: d.largest, Quiet: now - d.lastRequest,
		})
	}
	slices.SortFunc(all, func(a, b Demand) int { return cmp.Compare(a.Region, b.Region) })
	return all
}

// Contact describes the connection to a region.
type Contact struct {
	Region  string
	Session quota.SessionID // 0 for none
	Silence quota.Micros    // time since the last message, or since the term began
	Left    quota.Micros    // until the session ends unless it is renewed
	Agents  []string
	Flights int // assignments that wait for confirmation
	// StoreAway says that an agent has just reported that it does not reach the region's store, and AwayConfig
	// by which configuration it decides.
	StoreAway  bool
	AwayConfig uint64
	// Shares says that other regions can use the standing shares that this one does not need.
	Shares bool
}

// awayReportAge is how old such a report may be. Agents repeat it at least every 2 seconds.
const awayReportAge = 5 * quota.Second

// Contacts returns the connections to all regions, sorted by name.
func (t *Term) Contacts(now quota.Micros) []Contact {
	var all []Contact
	for _, r := range t.regions {
		c := Contact{
			Region: r.name, Session: r.session, Silence: now - r.heard, Flights: len(r.flights),
			StoreAway: r.awayConfig > 0 && now-r.storeAwayAt < awayReportAge, AwayConfig: r.awayConfig,
			Shares: r.session != 0 && !r.staysAwake(now),
		}
		if r.session != 0 {
			c.Left = max(0, r.until-now)
		}
		for _, a := range r.agents {
			c.Agents = append(c.Agents, a.name)
		}
		all = append(all, c)
	}
	slices.SortFunc(all, func(a, b Contact) int { return cmp.Compare(a.Region, b.Region) })
	return all
}

// Keys returns the number of keys that the planner follows.
func (t *Term) Keys() int { return len(t.schedule.entries) }

// RolledOut reports whether all regions that answer have adopted the newest configuration. It does not know yet which ones
// answer while agents look for a new leader.
func (t *Term) RolledOut(now quota.Micros, l *ledger.Ledger) bool {
	return !slices.ContainsFunc(l.Regions(), func(lr *ledger.Region) bool {
		r := t.regions[lr.Name]
		return r != nil && (r.reachable(now) || lr.Session != nil && now < r.rollout.allConnectedAt) && lr.Confirmed < l.Current().Version
	})
}

// Unused reports whether a key with a new name can lose it: its bucket is full. A new leader waits for the whole
// time again. For fixed windows nothing has to be asked: their names end with them.
func (t *Term) Unused(now quota.Micros, l *ledger.Ledger, k quota.Key) bool {
	return t.resetsUsed.unused(now, l, k)
}
