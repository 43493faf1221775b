package planner

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/core/fairshare"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/core/planner/internal/remotecharge"
	"github.com/quorate/quorate/coordinator/core/planner/internal/tally"
	"github.com/quorate/quorate/coordinator/quota"
)

// Term is the state of the planner for one term. It is not safe for concurrent use.
type Term struct {
	timing     quota.Timing
	number     uint64
	regions    regions
	schedule   schedule
	sleep      sleepClock
	resetsUsed resets
	localFirst localFirst
	charges    *remotecharge.Router
	tallies    tally.Table
	visits     visits
	ticked     quota.Micros // when the last entry was proposed
	version    uint64       // of the newest configuration
	versions   uint64       // a sum that changes when a region's configuration does
	receipt    uint64       // of the last answer; its high bits are the term, so leaders of other terms use other ones
}

// NewTerm starts a term with Raft's number, at the time 0. The ledger must have all entries of older terms. Every
// session gets a full lifetime from now, because the last leader may have renewed it a moment ago.
// A session that is marked silent was not renewed since the mark, so that time is subtracted.
func NewTerm(number uint64, l *ledger.Ledger, timing quota.Timing) *Term {
	const now = quota.Micros(0) // so a report at a later time is a real one: see demand.unknown
	t := &Term{
		timing: timing, number: number, receipt: number << 40, regions: regions{},
		schedule: schedule{entries: map[quota.Key]*entry{}, lanes: map[string]*lane{}},
		ticked:   now, resetsUsed: resets{}, charges: remotecharge.NewRouter(number),
	}
	t.sleep = sleepClock{timing: timing, regions: t.regions}
	t.SetLocalFirst(quota.UseSecret{}, DefaultLocalFirstKeys)
	t.observe(now, l)
	for _, lr := range l.Regions() {
		if s := lr.Session; s != nil && s.Silent {
			r := t.regions[lr.Name]
			r.until = max(now, r.until-(l.Elapsed()-s.SilentSince))
		}
	}
	l.Accounts(func(a *ledger.Account) bool {
		// Keys with new reports come first. Plan the others within a few seconds.
		due := now + quota.Second + quota.Micros(fairshare.Rank(string(a.Key), "")%4e6)
		e := t.schedule.add(a.Key, ruleOf(l, a.Key), now, due)
		for _, h := range a.Holdings() {
			t.regions[h.Region].track(a.Key, h)
			if h.Leased {
				e.ensureDemand(h.Region).assume(now, a.Limit().Steady(h.Lease))
			}
		}
		return true
	})
	return t
}

// observe follows changes of regions, sessions and configurations in the ledger. After such a
// change all keys are planned again.
func (t *Term) observe(now quota.Micros, l *ledger.Ledger) {
	var versions uint64
	for _, lr := range l.Regions() {
		versions += 3*lr.Confirmed + 5*lr.Offered
		r := t.regions[lr.Name]
		var id quota.SessionID
		if lr.Session != nil {
			id = lr.Session.ID
		}
		if r == nil {
			r = &region{name: lr.Name, heard: now, storeWorkedAt: now, storeAwayAt: -storeAwayAge, sessionOpenedAt: -storeAwayAge}
			r.syncedAt = now - t.timing.Lifetime()
			if lr.Confirmed > 0 {
				r.rollout.allConnectedAt = now + reconnectTime(t.timing)
			}
			t.regions[lr.Name] = r
			r.startSession(id, now+t.timing.Lifetime())
		} else if id != r.session {
			for k := range r.flights { // it ends before the region has confirmed these, and their tokens may have arrived
				if d := t.schedule.demand(k, r.name); d != nil {
					d.bucket.doubtful = true
				}
			}
			r.startSession(id, now+t.timing.Lifetime())
			r.sessionOpenedAt, r.answerStored, r.storeWorkedAt = now, now, now // no share has slept before
			t.schedule.planAllBy(now, l)
		}
		r.expireAgents(now, t.timing.Lifetime())
	}
	if len(t.regions) > len(l.Regions()) {
		maps.DeleteFunc(t.regions, func(name string, _ *region) bool { return l.Region(name) == nil })
	}
	if l.Current().Version != t.version || versions != t.versions {
		t.version, t.versions = l.Current().Version, versions
		t.schedule.planAllBy(now, l)
	}
}

// Next starts a round. It returns the operations to propose now, and when to call it again at the
// latest. If propose is set, the caller proposes them even if there are none, because each log entry
// advances the ledger's clock. No operation is proposed again before Done has reported its outcome.
func (t *Term) Next(now quota.Micros, l *ledger.Ledger) (ops []ledger.Op, again quota.Micros, propose bool) {
	t.observe(now, l)
	t.localFirst.buckets.Tidy(now)
	t.tallies.Tidy(now, func(k quota.Key) bool { return t.schedule.entries[k] != nil })
	ops = []ledger.Op{}
	again = never
	for _, lr := range l.Regions() {
		var due quota.Micros
		ops, due = t.regions[lr.Name].dueOps(ops, now, l, lr, t.timing)
		again = min(again, due)
	}
	for _, op := range ops {
		if end, ok := op.(ledger.EndSession); ok {
			t.noteExpiry(now, l, t.regions[end.Region])
		}
	}
	if t.charges.RouteAll(now, chargedKeys{t, l, now}) {
		again = min(again, now+remotecharge.RouteEvery)
	}
	// Offer and Adopted change the standing shares, and EndSession wakes them. So plans made from the present
	// state would be wrong.
	if !slices.ContainsFunc(ops, changesShares) {
		ops = t.schedule.planDue(ops, now, l, t)
	}
	ops = t.charges.AppendSpends(ops, now)
	ops, hasScan := t.appendScan(ops, l)
	if hasScan {
		again = now // for that of another region
	}
	tick := quota.MicrosOf(t.timing.Tick)
	if propose = len(ops) > 0 || now >= t.ticked+tick; propose {
		t.ticked = now
	}
	return ops, max(now, min(again, t.schedule.nextDue(), t.ticked+tick)), propose
}

func changesShares(op ledger.Op) bool {
	switch op.(type) {
	case ledger.Offer, ledger.Adopted, ledger.EndSession:
		return true
	}
	return false
}

// Done takes the outcome of the operations of Next or Receive: one error for each, nil if it was
// applied. If errs itself is nil, the outcome is unknown. Then the next round reads the ledger, and
// proposes again what is missing.
func (t *Term) Done(now quota.Micros, l *ledger.Ledger, ops []ledger.Op, errs []error) {
	for i, op := range ops {
		var err error
		if errs != nil {
			err = errs[i]
		}
		t.regions.closeOp(now, op, err, errs == nil)
		t.schedule.closeOp(now, t.regions, op, err, errs == nil)
	}
	t.observe(now, l)
	for _, op := range ops {
		t.schedule.syncEntry(now, l, t.regions, op)
	}
	t.charges.Committed(ops, errs)
	if errs != nil && !slices.ContainsFunc(ops, concernsSession) { // else they may be those of Receive
		t.charges.NoteCommit(now - t.ticked)
	}
}

func concernsSession(op ledger.Op) bool {
	switch op.(type) {
	case ledger.OpenSession, ledger.EndSession, ledger.MarkSilent:
		return true
	}
	return false
}

// Clock returns the time for a log entry, by which the ledger refills its pools. It stands still
// while a share may have woken that the ledger counts as asleep. Otherwise the rate of this share
// would count twice, in the region and in the pool.
func (t *Term) Clock(now quota.Micros, l *ledger.Ledger) quota.Micros { return t.sleep.read(now, l) }

// Batch returns the log entry that proposes ops now.
func (t *Term) Batch(now quota.Micros, l *ledger.Ledger, ops []ledger.Op) ledger.Batch {
	at := t.Clock(now, l)
	return ledger.Batch{Term: t.number, At: at, Stood: t.sleep.stood, Ops: ops}
}
