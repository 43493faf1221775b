package planner

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// regions has all registered regions by name.
type regions map[string]*region

// region is what the leader knows about one region.
type region struct {
	name          string
	agents        []agent      // connected, sorted by name
	heard         quota.Micros // the last message of the live store; at first the start of the term
	reconnectedAt quota.Micros // when a message came after a long silence
	// syncedAt is the last sync of the live store. A new leader assumes one a session's lifetime before its term.
	syncedAt quota.Micros
	// away has the agents that have lately reported that they do not reach the store, by name.
	away   map[string]*fallbackAgent
	outage storeOutage
	// newKeysWithoutStore paces the new keys of their remote charges.
	newKeysWithoutStore pacer
	// awayCounters is ledger.Session.Counters of the store that they have last reached. It outlasts that session.
	awayCounters string
	// uses has the last report of local-first usage of each agent, whether it reaches the store or not.
	uses map[string]countedUse
	// debited has the last reports whose usage the tallies were debited with.
	debited recentReports

	session         quota.SessionID
	until           quota.Micros // when the session ends unless it is renewed
	answerStored    quota.Micros // when the leader made the newest answer that the region has stored, 0 if unknown
	storeWorkedAt   quota.Micros // when the region last proved that its store works, or its session began
	storeReadAt     quota.Micros // when an agent last synced after it had read the store
	storeAwayAt     quota.Micros // when an agent last reported that it does not reach the region's store
	awayConfig      uint64       // the configuration by which it decided then
	sessionOpenedAt quota.Micros // when the session began, if that was in this term
	// An operation is open from its proposal until Done has its outcome. A session is not renewed
	// while the log may get or have a mark, and after its end was proposed (ending).
	mark       mark
	ending     quota.SessionID
	endPending bool // EndSession is open

	rollout    rollout
	lastLeases lastLeases // empty while it has a session that is not ending

	scanner      scanner
	pushedCensus uint64 // the ID of the last census that its agents were asked to fetch

	flights map[quota.Key]*flight
	unsent  []quota.Key
	lag     quota.Micros // average time from sending an assignment to its confirmation
	// leastLag is the shortest such time, 0 before the first. recoveredAt is congestionAge after the last congestion.
	leastLag, recoveredAt quota.Micros
	waitingSince          quota.Micros // when the first assignment after the last message was sent, never if none was
}

// agent is one connected agent.
type agent struct {
	name   string
	heard  quota.Micros
	config uint64 // the version that it decides by; 0 if not reported in this session
	// answer is the receipt of the last answer that renewed the session, made at answeredAt.
	answer     uint64
	answeredAt quota.Micros
	// reported has the keys that the agent has reported since it last got quota.Elsewhere.
	reported []quota.Key
	waits    bool // for quota.Elsewhere, which is pushed to it
	// debitedSeq is the number of its last sync whose usage the tallies were debited with.
	debitedSeq uint64
	census     uint64 // the ID of the last one that it has got
}

// flight says where an assignment in flight was sent, and what the region has answered.
type flight struct {
	epoch   quota.Epoch
	applied *quota.Applied // nil before the answer
	agent   string         // "" if not sent yet
	sent    quota.Micros   // when it was sent to this agent
	first   quota.Micros   // when it was first sent to any agent
}

// startSession resets what belongs to a session. id is 0 if the region has none now.
func (r *region) startSession(id quota.SessionID, until quota.Micros) {
	r.session, r.until = id, until
	r.mark, r.endPending, r.answerStored = markKnown, false, 0
	r.waitingSince, r.unsent = never, nil
	for i := range r.agents {
		r.agents[i].config, r.agents[i].answer = 0, 0
	}
	r.flights = map[quota.Key]*flight{}
	r.scanner = scanner{}
	if id != 0 {
		r.lastLeases = lastLeases{}
	}
}

// dueOps appends the operations that are due for one region's session and configuration, and
// returns when the next ones are.
func (r *region) dueOps(ops []ledger.Op, now quota.Micros, l *ledger.Ledger, lr *ledger.Region, timing quota.Timing) ([]ledger.Op, quota.Micros) {
	ops, confirm := r.confirmConfig(ops, now, lr)
	if lr.Session == nil {
		return ops, confirm
	}
	ops, silent := r.endSilent(ops, now, lr.Session, timing)
	ops, offer := r.offerConfig(ops, now, l, lr)
	return ops, min(confirm, silent, offer)
}

// heardAgent notes a sync of an agent: which configuration it decides by, and the receipt of the last
// answer that the region has stored.
func (r *region) heardAgent(now quota.Micros, name string, config, stored uint64) {
	i, ok := slices.BinarySearchFunc(r.agents, name, func(a agent, n string) int { return cmp.Compare(a.name, n) })
	if !ok {
		r.agents = slices.Insert(r.agents, i, agent{name: name})
	}
	a := &r.agents[i]
	a.heard, a.config = now, config
	if stored != 0 && stored == a.answer {
		r.answerStored, r.storeWorkedAt = max(r.answerStored, a.answeredAt), now
	}
}

// agent returns a connected agent, nil if there is none of this name.
func (r *region) agent(name string) *agent {
	if i := slices.IndexFunc(r.agents, func(a agent) bool { return a.name == name }); i >= 0 {
		return &r.agents[i]
	}
	return nil
}

// removeAgent forgets an agent. Assignments that were sent to it must be sent to another one.
func (r *region) removeAgent(name string) {
	r.agents = slices.DeleteFunc(r.agents, func(a agent) bool { return a.name == name })
	delete(r.uses, name)
	for k, f := range r.flights {
		if f.agent == name {
			f.agent = ""
			r.unsent = append(r.unsent, k)
		}
	}
	slices.Sort(r.unsent)
}

// expireAgents forgets an agent that has not been heard for longer than age. The next call finds the next one.
func (r *region) expireAgents(now, age quota.Micros) {
	if i := slices.IndexFunc(r.agents, func(a agent) bool { return now-a.heard > age }); i >= 0 {
		r.removeAgent(r.agents[i].name)
	}
}

// receiver returns the agent that gets an assignment: the one that last reported the key if it was heard lately,
// else the one heard last. It returns "" if no agent is connected. d may be nil.
func (r *region) receiver(now quota.Micros, d *demand) string {
	var best agent
	for _, a := range r.agents {
		if d != nil && a.name == d.agent && now-a.heard <= routeAge {
			return a.name
		}
		if best.name == "" || a.heard > best.heard {
			best = a
		}
	}
	return best.name
}

// staysAwake reports whether no standing share of the region may sleep yet: an agent does not reach the store, or
// may not have read that there is a session.
func (r *region) staysAwake(now quota.Micros) bool {
	return now-max(r.storeAwayAt, r.sessionOpenedAt) < storeAwayAge
}

// reachable reports whether the region would probably confirm an assignment.
func (r *region) reachable(now quota.Micros) bool {
	stuck := now-r.waitingSince > routeAge
	return r.session != 0 && r.ending != r.session && len(r.agents) > 0 && !stuck
}

// renewable reports whether the answer to a sync may renew the session.
func (r *region) renewable(s *ledger.Session) bool {
	return s.ID == r.session && r.ending != s.ID && !s.Silent && r.mark == markKnown
}

// measureLag notes how long an assignment took to be confirmed. It counts from the first sending:
// from the last repetition a far region would seem near, and be corrected too quickly.
func (r *region) measureLag(now quota.Micros, k quota.Key) {
	if f := r.flights[k]; f != nil && f.first > 0 {
		r.lag += (min(now-f.first, routeAge) - r.lag) / 4
		r.noteCongestion(now, now-f.first)
	}
}

// track updates the flight of a key from the ledger.
func (r *region) track(k quota.Key, h ledger.Holding) {
	f := r.flights[k]
	switch {
	case h.Flight == nil:
		delete(r.flights, k)
	case f == nil || f.epoch != h.Epoch:
		r.flights[k] = &flight{epoch: h.Epoch}
		r.unsent = append(r.unsent, k)
	}
}
