package planner

import (
	"slices"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/core/planner/internal/remotecharge"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// This file passes the remote charges of agents to the router, and its messages to agents.

// takeRemoteCharges takes the charges and results in a message of a region with a session.
func (t *Term) takeRemoteCharges(now quota.Micros, l *ledger.Ledger, r *region, req quota.SyncRequest) {
	var keys []quota.Key
	for _, res := range req.Remote.Results {
		if !t.charges.Answered(now, r.name, res) {
			continue
		}
		keys = append(keys, res.ID.Key)
		if res.Outcome == quota.ChargePaid {
			t.debitPayment(now, l, r, res.ID)
		}
		if e := t.schedule.entries[res.ID.Key]; e != nil && res.Outcome != quota.ChargeDeclined {
			e.observeBucket(now, l, r.name, res.Bucket)
		}
	}
	for _, c := range req.Remote.Charges {
		if len(c.ID.Key) > quota.MaxChargedKey || c.ID.Session == 0 {
			continue
		}
		keys = append(keys, c.ID.Key)
		t.takeCharge(now, l, r, req.Agent, c)
	}
	t.routeCharges(now, l, keys)
}

// routeCharges routes the open charges of some keys, which may repeat.
func (t *Term) routeCharges(now quota.Micros, l *ledger.Ledger, keys []quota.Key) {
	slices.Sort(keys)
	for _, k := range slices.Compact(keys) {
		t.charges.Route(now, chargedKeys{t, l, now}, k)
	}
}

func (t *Term) takeCharge(now quota.Micros, l *ledger.Ledger, r *region, agent string, c quota.RemoteCharge) {
	k := c.ID.Key
	from := remotecharge.Sender{Region: r.name, Agent: agent}
	limit := limitOf(l, k)
	if !takesRemoteCharges(k, limit) || c.ID.Session != r.session {
		t.charges.Decline(from, c.ID)
		return
	}
	e := t.schedule.entries[k]
	isFirst := e == nil && c.Bucket.Burst > 0
	if e == nil {
		e = t.follow(now, l, r, quota.Usage{Key: k, Refused: c.ID.Cost, Level: c.Bucket.Level, Burst: c.Bucket.Burst})
	}
	if e == nil {
		t.charges.Decline(from, c.ID)
		return
	}
	e.observeBucket(now, l, r.name, c.Bucket)
	e.ensureTraffic(limit).Charged(now, isFirst)
	from.Rule = e.lane.rule
	if !t.charges.Accept(now, from, c) {
		chargedKeys{t, l, now}.MoveLeases(k)
	}
}

// takesRemoteCharges reports whether a key has a strict token bucket, in a cluster with remote charges.
func takesRemoteCharges(k quota.Key, limit quota.Limit) bool {
	refills := limit.Burst > 0 && limit.Rate.Tokens > 0
	return refills && limit.Window == 0 && rules.WindowOf(k).IsZero()
}

// RemoteCharges returns the remote charges and results that were not sent yet. Requests wait for them, so call it after
// each Report and Next. Push includes them.
func (t *Term) RemoteCharges(now quota.Micros, l *ledger.Ledger) []Push {
	var all []Push
	pushTo := func(region, agent string) *Push {
		i := slices.IndexFunc(all, func(p Push) bool { return p.Agent == agent && p.Region == region })
		if i < 0 {
			i = len(all)
			all = append(all, Push{region, agent, quota.SyncResponse{Cluster: l.Cluster()}})
		}
		return &all[i]
	}
	forwards, replies := t.charges.Messages()
	for _, f := range forwards {
		if r := t.regions[f.Region]; r != nil {
			p := pushTo(r.name, r.receiver(now, t.schedule.demand(f.ID.Key, r.name)))
			p.Remote.Charges = append(p.Remote.Charges, f.RemoteCharge)
			r.waitingSince = min(r.waitingSince, now)
		}
	}
	for _, reply := range replies {
		p := pushTo(reply.Region, reply.Agent)
		p.Remote.Results = append(p.Remote.Results, reply.ChargeResult)
		k := reply.ID.Key
		e, r := t.schedule.entries[k], t.regions[reply.Region]
		if n := len(p.Elsewhere); e != nil && r != nil && (n == 0 || p.Elsewhere[n-1].Key != k) {
			outside, _ := t.tokensOutside(now, l, e, r)
			p.Elsewhere = append(p.Elsewhere, outside)
		}
	}
	return all
}

// TakeDoubtfulPayments returns how many remote charges a region or a pool may have paid without the leader's
// knowledge, since its last call.
func (t *Term) TakeDoubtfulPayments() int { return t.charges.TakeDoubtful() }
