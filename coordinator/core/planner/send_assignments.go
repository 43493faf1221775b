package planner

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// maxAssigned bounds the assignments of one answer.
const maxAssigned = 50_000

// Push is a message to a connected agent that is not an answer. It has assignments, or the
// configuration that the region may adopt. It does not renew the session.
type Push struct {
	Region, Agent string
	quota.SyncResponse
}

// Push returns the assignments and the offered configurations that were not sent yet, one or two
// messages for each agent. Each is pushed once. If it gets lost, the next answer repeats it.
func (t *Term) Push(now quota.Micros, l *ledger.Ledger) []Push {
	var all []Push
	for _, lr := range l.Regions() {
		r := t.regions[lr.Name]
		if r == nil || len(r.agents) == 0 {
			continue
		}
		all = r.pushConfig(all, l, lr)
		all = t.pushCensus(all, now, l, lr)
		slices.Sort(r.unsent)
		first := len(all)
		for _, a := range r.agents {
			if a.waits {
				all = append(all, Push{r.name, a.name, quota.SyncResponse{Cluster: l.Cluster()}})
			}
		}
		for _, k := range slices.Compact(r.unsent) {
			f := r.flights[k]
			if f == nil || f.agent != "" || t.awaitsApprovals(now, l, r, k) {
				continue
			}
			a, ok := f.send(now, l, r, k, r.receiver(now, t.schedule.demand(k, r.name)))
			if !ok {
				continue
			}
			r.agent(f.agent).noteReported(k) // with another lease, other tokens are elsewhere
			i := slices.IndexFunc(all[first:], func(p Push) bool { return p.Agent == f.agent })
			if i < 0 {
				i = len(all) - first
				all = append(all, Push{r.name, f.agent, quota.SyncResponse{Cluster: l.Cluster()}})
			}
			all[first+i].Assignments = append(all[first+i].Assignments, a)
			r.waitingSince = min(r.waitingSince, now)
		}
		r.unsent = nil
		for i := range all[first:] {
			p := &all[first+i]
			p.Elsewhere = t.elsewhere(now, l, r, p.Agent)
		}
	}
	return append(all, t.RemoteCharges(now, l)...)
}

// Gone notes that an agent's stream is closed. Its assignments go to another agent of the region.
func (t *Term) Gone(_ quota.Micros, region, agent string) {
	if r := t.regions[region]; r != nil {
		r.removeAgent(agent)
	}
}

// assignmentsFor returns the assignments in flight for the answer to an agent, oldest first. Those
// that were sent a moment ago are left out, to whichever agent.
func (t *Term) assignmentsFor(now quota.Micros, l *ledger.Ledger, r *region, agent string) []quota.Assignment {
	var all []quota.Assignment
	room := quota.NewRoom(maxAssigned)
	for k, f := range r.flights {
		justSent := f.agent != "" && now-f.sent < max(resendAge, 2*r.lag)
		isReceiver := r.receiver(now, t.schedule.demand(k, r.name)) == agent
		if justSent || !isReceiver || t.awaitsApprovals(now, l, r, k) || !room.Take(k) {
			continue
		}
		if a, ok := f.send(now, l, r, k, agent); ok {
			all = append(all, a)
		}
	}
	slices.SortFunc(all, func(a, b quota.Assignment) int { return cmp.Compare(a.Epoch, b.Epoch) })
	return all
}

// send returns the assignment, and notes that it goes to the agent now. ok is false if the ledger does not have it any more.
func (f *flight) send(now quota.Micros, l *ledger.Ledger, r *region, k quota.Key, agent string) (a quota.Assignment, ok bool) {
	h := holdingOf(l.Account(k), r.name)
	if h.Flight == nil || h.Epoch != f.epoch {
		return a, false
	}
	f.agent, f.sent, f.first = agent, now, cmp.Or(f.first, now)
	return quota.Assignment{
		Key: k, Session: r.session, Epoch: h.Epoch, Lease: h.Flight.Lease, Credit: h.Flight.Credit, Release: h.Flight.Release,
	}, true
}
