package planner

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/text/shell"
)

// Receive takes a sync when it arrives. It returns the operations that must be committed before
// Answer, in one batch. The ledger may refuse some of them if another sync of the region was
// faster.
func (t *Term) Receive(now quota.Micros, l *ledger.Ledger, req quota.SyncRequest) (before []ledger.Op) {
	t.observe(now, l)
	lr, r := l.Region(req.Region), t.regions[req.Region]
	if lr == nil || wrongCluster(l, req) {
		return nil
	}
	t.countUse(now, r, req)
	if req.StoreAway {
		r.heardFallback(now, req, t.timing)
		r.noteOutage(now, req)
		return nil
	}
	if req.Incarnation.ID == "" || startsOnEvictingStore(lr, req) {
		return nil
	}
	delete(r.away, req.Agent)
	r.storeReadAt = now
	if r.isSecondStore(now, lr.Session, req) {
		return nil
	}
	r.syncedAt = now
	before = t.sessionOps(now, l, lr, r, req)
	var config uint64
	if s := lr.Session; s != nil && s.Incarnation == req.Incarnation.ID {
		config = req.Config
	}
	if req.RoundTrip > 0 {
		t.charges.NoteSync(now, r.name, quota.MicrosOf(req.RoundTrip), quota.MicrosOf(req.Transit))
	}
	if req.Leaving {
		r.removeAgent(req.Agent)
	} else {
		r.heardAgent(now, req.Agent, config, req.Stored)
	}
	t.takeReport(now, l, r, req)
	return before
}

// isSecondStore reports whether a sync comes from another store than that of the session s, and must not replace it.
//
// An agent that saw the old store die replaces it at once. One that knows it only from the data may be a test agent on
// a copy, beside a healthy region. So it waits for the session to expire, unless it has taken the place of all agents
// that renewed it, as when Redis and its agents restart together.
func (r *region) isSecondStore(now quota.Micros, s *ledger.Session, req quota.SyncRequest) bool {
	if s == nil || s.Incarnation == req.Incarnation.ID || req.Incarnation.Succeeds(s.Incarnation) {
		return false
	}
	mayHaveAgents := len(r.agents) > 0 || now < r.rollout.allConnectedAt
	ranBesideThem := now-quota.MicrosOf(req.Age) < r.syncedAt
	return !req.Incarnation.DescendsFrom(s.Incarnation) || mayHaveAgents || ranBesideThem
}

// startsOnEvictingStore reports whether a sync would open a region's first session on a Redis that evicts keys. A
// region that has run goes on, even after a flush: without agents, a gateway that fails open would limit nobody. Only
// the ledger can tell the two apart. An agent that has rules has also run, before a restore or in an earlier cluster.
func startsOnEvictingStore(lr *ledger.Region, req quota.SyncRequest) bool {
	hasRun := lr.Session != nil || lr.First != "" || lr.Offered > 0 || req.Config > 0
	return req.Store.RefusesEviction && !hasRun
}

// withoutShare returns the share table with the weight 0 for a region.
func withoutShare(region string, all quota.Shares) quota.Shares {
	all = slices.Clone(all)
	for i := range all {
		if all[i].Region == region {
			all[i].Weight = 0
		}
	}
	return all
}

// Report takes what an agent reports while it waits for the answer to a sync: usage, and
// assignments that it has applied. There is no answer, and the session is not renewed. Remote charges come this way
// too, and the usage of an agent that cannot reach its store.
func (t *Term) Report(now quota.Micros, l *ledger.Ledger, req quota.SyncRequest) {
	t.observe(now, l)
	lr, r := l.Region(req.Region), t.regions[req.Region]
	if lr == nil || wrongCluster(l, req) {
		return
	}
	if req.StoreAway || hasOnlyChargesWithoutSession(req) {
		r.awayCounters = cmp.Or(req.Incarnation.Lineage, req.Incarnation.ID, r.awayCounters)
	}
	if req.StoreAway {
		t.takeUsageWithoutStore(now, l, r, r.debited.takeUsage(req))
		return
	}
	isInSession := lr.Session != nil && lr.Session.Incarnation == req.Incarnation.ID
	if req.Scan != nil {
		if isInSession {
			r.takeScan(now, req.Scan)
		}
		return
	}
	if isInSession && !hasOnlyChargesWithoutSession(req) {
		t.takeReport(now, l, r, req)
		t.debitUsage(now, l, r, r.debited.takeUsage(req))
		t.takeRemoteCharges(now, l, r, req)
	}
	t.takeChargesWithoutSession(now, l, r, req)
}

// takeReport takes the usage and the applied assignments in a message.
func (t *Term) takeReport(now quota.Micros, l *ledger.Ledger, r *region, req quota.SyncRequest) {
	if now-r.heard > renewalAge(t.timing) {
		r.reconnectedAt = now
	}
	r.heard, r.waitingSince = now, never
	if s := l.Region(req.Region).Session; s != nil && s.Incarnation == req.Incarnation.ID {
		for _, a := range req.Applied {
			if e := t.schedule.entries[a.Key]; e != nil && a.Session == s.ID {
				if f := r.flights[a.Key]; f != nil && f.epoch == a.Epoch {
					if f.applied == nil {
						t.tallyApplied(now, l, r, a)
					}
					f.applied = &a
				}
				t.schedule.reported(e, now)
			}
		}
	}
	for _, u := range req.Usage {
		t.addUsage(now, l, r, req.Agent, u)
	}
}

// sessionOps returns the operations that open or replace the region's session, or clear the mark
// that it is silent, if the sync asks for that. The sync is not that of a second store.
func (t *Term) sessionOps(now quota.Micros, l *ledger.Ledger, lr *ledger.Region, r *region, req quota.SyncRequest) []ledger.Op {
	s, id := lr.Session, req.Incarnation.ID
	// Without trust, the region could not use the leases of a new session.
	opens := !req.Leaving && l.Overdrawn() == 0 && t.sleep.trust(now, l) > now && !lr.Lingers
	open := ledger.OpenSession{Region: r.name, Incarnation: id, Lineage: req.Incarnation.Lineage}
	switch {
	case s == nil && opens:
		return []ledger.Op{open}
	case s == nil, s.Incarnation != id && req.Leaving:
		return nil
	case s.Incarnation == id && req.Drop && lr.Lingers:
		// The end of its session can make the ledger forget a removed region, which needs the time to report its
		// last settlements. The session expires by itself.
		return nil
	case s.Incarnation != id, req.Drop && req.Session == s.ID:
		// The region's store has lost or dropped the session, so its leases are not in use.
		if s.Incarnation != id && r.ending != s.ID {
			t.tallyEndingLeases(now, l, r)
		}
		r.ending = s.ID
		end := ledger.EndSession{Region: r.name, Session: s.ID}
		if !opens {
			return []ledger.Op{end}
		}
		return []ledger.Op{end, open}
	case (s.Silent || r.mark == markOpen) && !req.Leaving:
		return []ledger.Op{ledger.MarkSilent{Region: r.name, Session: s.ID}}
	}
	return nil
}

// addUsage adds the usage of one key. A new key gets an entry only if a region needs more than its
// standing share, and can get more.
func (t *Term) addUsage(now quota.Micros, l *ledger.Ledger, r *region, agent string, u quota.Usage) {
	t.resetsUsed.note(now, u)
	e := t.schedule.entries[u.Key]
	if e == nil && !worthAnAccount(u) {
		return
	}
	limit := limitOf(l, u.Key)
	t.noteLowLevel(now, l, r, u, limit)
	if e == nil && limit.Burst > 0 && !t.visits.absorb(now, r.name, u, limit) {
		e = t.follow(now, l, r, u)
	}
	if e == nil {
		return
	}
	modeChanged := e.observeTraffic(now, l, r.name, u)
	e.reportedAt = now
	if limit.Window > 0 {
		e.load.add(now, u, limit)
	}
	r.agent(agent).noteReported(u.Key)
	d, by := e.ensureDemand(r.name), strategyOf(u.Key, limit)
	if !u.Patient && e.traffic.LastCharge() == 0 {
		// Nothing overtakes such a report, and the level of prefetched tokens is newer than its time.
		u.At = max(u.At, d.bucket.storeTime)
	}
	h := holdingOf(l.Account(u.Key), r.name)
	isCalm := h.Leased && e.staysCalm(now, u)
	d.observe(now, u, agent, h.Epoch, by)
	if d.lastRequest == now {
		e.postponeRest(now)
	}
	if r.predatesSession(now, u) {
		d.bucket.doubtful = true // the failure that ended the last session has held the report back
	}
	switch {
	case modeChanged, mayNeedMore(u) && !isCalm || h.Leased && by.lostLease(d, h):
		t.schedule.reported(e, now)
	case e.short:
		t.schedule.planBy(e, now+retryAge)
	}
}

// predatesSession reports whether the time that a report covers has begun outside the region's present session.
func (r *region) predatesSession(now quota.Micros, u quota.Usage) bool {
	return r.session == 0 || now-quota.MicrosOf(u.Window) < r.sessionOpenedAt
}

// follow adds the entry of a key that a region is short of. It returns nil if the key's lane has no room for it now.
func (t *Term) follow(now quota.Micros, l *ledger.Ledger, r *region, u quota.Usage) *entry {
	rule := ruleOf(l, u.Key)
	lane := t.schedule.lanes[rule]
	if !lane.hasRoom(now, l, r.name, true) || !lane.takesNewKey(now, u, t.regions) {
		return nil
	}
	e := t.schedule.add(u.Key, rule, now, now)
	t.visits.moveTo(e, l)
	if isVisit(u) && leasesToVisitors(limitOf(l, u.Key)) {
		e.visitedAt = now
	}
	return e
}

// mayNeedMore reports whether a region may need more than it has.
func mayNeedMore(u quota.Usage) bool {
	return u.Denied > 0 || u.Refused > 0 || (u.Admitted > 0 || u.Largest > 0) && (u.Level < u.Burst/2 || u.Largest > u.Burst)
}

// fewRequests is how many requests say nothing of the next ones.
const fewRequests = 3

// worthAnAccount is mayNeedMore for a key that the planner does not follow yet. Its first lease recalls the shares of
// all other regions. So half of a small share is no reason for one, as long as the next request has its tokens.
func worthAnAccount(u quota.Usage) bool {
	cost := max(u.Largest, quota.Token)
	modest := u.Denied <= 0 && u.Refused <= 0 && u.Level >= cost && u.Burst-u.Level <= fewRequests*quota.Token
	return mayNeedMore(u) && !modest
}

// wrongCluster reports whether the agent belongs to another cluster.
func wrongCluster(l *ledger.Ledger, req quota.SyncRequest) bool {
	return req.Cluster != "" && req.Cluster != l.Cluster()
}

// regionNames lists the regions for a message.
func regionNames(l *ledger.Ledger) string {
	var names []string
	for _, r := range l.Regions() {
		names = append(names, r.Name)
	}
	return cmp.Or(strings.Join(names, ", "), "no regions yet")
}

// Answer answers a sync and renews the session, counted from checked. The operations of Receive
// must be committed, and a leadership check must have succeeded that began at checked, after the
// sync arrived.
func (t *Term) Answer(now, checked quota.Micros, l *ledger.Ledger, req quota.SyncRequest) quota.SyncResponse {
	t.observe(now, l)
	resp := quota.SyncResponse{Seq: req.Seq, Cluster: l.Cluster()}
	refuse := func(code quota.RefusalCode, format string, args ...any) quota.SyncResponse {
		resp.Refusal = &quota.Refusal{Code: code, Message: fmt.Sprintf(format, args...)}
		return resp
	}
	newest := func() *quota.Config {
		if v := l.Current().Version; req.Config > 0 && req.Config < v {
			return configOf(l, v)
		}
		return nil
	}
	unknown := func(format string, args ...any) quota.SyncResponse {
		resp.Config = newest() // the region has no part of any limit in it
		return refuse(quota.RefusedUnknownRegion, format, args...)
	}
	lr, r := l.Region(req.Region), t.regions[req.Region]
	switch {
	case wrongCluster(l, req):
		return refuse(quota.RefusedWrongCluster, "this is cluster %s and the agent belongs to cluster %s; check its coordinator addresses, or restart the agent if this cluster replaces the other one", l.Cluster(), req.Cluster)
	case lr == nil:
		return unknown("region %q is not registered at cluster %s, which has %s; add it with `quoratectl regions add %s`",
			req.Region, l.Cluster(), regionNames(l), shell.Quote(req.Region))
	case req.Leaving:
		resp.Agents = max(1, len(r.agents))
		return resp
	case req.StoreAway:
		resp.Asleep, resp.Config = asleep(l, lr, req), newest()
		resp.Use = t.answerUse(now, r, req)
		t.answerFallback(now, l, req, &resp)
		if resp.Config != nil && lr.Offered == 0 {
			// The region was removed and added again. Others have its share until it adopts rules.
			resp.Config.Shares = withoutShare(lr.Name, resp.Config.Shares)
		}
		return resp
	case l.Leaves(lr):
		return unknown("region %q was removed from cluster %s; add it again with `quoratectl regions add %s`",
			req.Region, l.Cluster(), shell.Quote(req.Region))
	}
	s := lr.Session
	switch {
	case startsOnEvictingStore(lr, req):
		return refuse(quota.RefusedEviction, "region %s does not start, because its Redis has maxmemory-policy %.32q, and %s",
			r.name, req.Eviction, quota.EvictionAdvice)
	case s == nil:
		return refuse(quota.RefusedBusy, "region %s has no session yet; try again", r.name)
	case s.Incarnation != req.Incarnation.ID:
		return refuse(quota.RefusedSecondStore,
			"region %s has a live session with store %s, but this agent uses store %s: "+
				"two stores would spend one lease twice; point all agents of the region at one Redis, "+
				"stop this one if it runs on a copy, or wait until the session ends",
			r.name, s.Incarnation, req.Incarnation.ID)
	case !r.renewable(s):
		return refuse(quota.RefusedBusy, "session %d of region %s is about to end or marked silent; try again", s.ID, r.name)
	case now-r.storeWorkedAt > 3*quota.MicrosOf(t.timing.TTL):
		return refuse(quota.RefusedBusy, "region %s has not stored a response for too long; ending its session", r.name)
	case r.ignoresRecall(now, l):
		return refuse(quota.RefusedBusy, "region %s is not returning recalled capacity; ending its session", r.name)
	}
	t.debitSync(now, l, r, req) // not before, because the agent repeats the usage of a refused sync
	r.until = max(r.until, checked+t.timing.Lifetime())
	t.receipt++
	if a := r.agent(req.Agent); a != nil {
		a.answer, a.answeredAt = t.receipt, now
	}
	resp.Session, resp.TTL, resp.Receipt = s.ID, t.timing.TTL, t.receipt
	resp.Trust = max(0, t.sleep.trust(now, l)-checked).Duration()
	// Before the first offer, a change of the rules can still void lr.First.
	resp.First = lr.First == req.Incarnation.ID && lr.Offered > 0
	resp.Agents = max(1, len(r.agents))
	if lr.Offered > req.Config {
		resp.Config = offerTo(l, lr)
	}
	resp.Assignments = t.assignmentsFor(now, l, r, req.Agent)
	resp.Elsewhere = t.elsewhere(now, l, r, req.Agent)
	resp.Use = t.answerUse(now, r, req)
	r.answerCensus(l, req, &resp)
	return resp
}
