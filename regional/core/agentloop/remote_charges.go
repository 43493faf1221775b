package agentloop

import (
	"errors"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/core/decider"
	"github.com/quorate/quorate/regional/core/lease"
	"github.com/quorate/quorate/regional/enforce"
)

// The loop only carries remote charges between the link and the enforcer. It calls no store for them, so they cannot
// delay the renewal of the session.

// HasRules implements Local.
func (r *Region) HasRules() bool { return r.cfg.Enforcer.InForce() != nil }

// Remote implements Local.
func (r *Region) Remote() *decider.Remote { return r.cfg.Enforcer.Remote() }

// SyncTime implements Local.
func (r *Region) SyncTime() (roundTrip, transit time.Duration) {
	return time.Duration(r.roundTrip.Load()), time.Duration(r.transit.Load())
}

// leavesLeaderUp reports whether remote charges would be answered after a sync has ended with err. They need neither
// the store nor a session, for which a region may have to wait after a failover.
func (l *Loop) leavesLeaderUp(err error) bool {
	awaitsSession := errors.Is(err, lease.ErrBusy) || errors.Is(err, lease.ErrSecondStore)
	return err == nil || errors.Is(err, enforce.ErrStoreDown) || awaitsSession && l.cfg.Local.HasRules()
}

// setLeaderUp tells the requests whether a remote charge would be answered.
func (l *Loop) setLeaderUp(isUp bool) {
	if l.remote != nil {
		l.remote.SetUp(isUp)
	}
}

// sendRemoteCharges sends what waits, whether a sync is open or not. Without a stream, it is dropped.
func (l *Loop) sendRemoteCharges() {
	if l.remote == nil {
		return
	}
	unsent := l.remote.Unsent()
	if unsent.Len() == 0 || l.cfg.Link.String() == "" {
		return
	}
	req := l.newReport()
	req.Remote = unsent
	_ = l.cfg.Link.Send(req) // Take reports a broken stream
}

// newReport returns an empty message that is no sync, and gets no answer.
func (l *Loop) newReport() quota.SyncRequest {
	return quota.SyncRequest{
		Region: l.cfg.Keeper.Region, Agent: l.cfg.Keeper.Agent,
		Incarnation: quota.Incarnation{ID: l.seen.Incarnation, Lineage: l.seen.Lineage},
	}
}

// reportWithoutStore sends the usage that a sync cannot carry because the store is unavailable. Without it, the
// leader's tallies would approve again what was admitted from memory, or by the healthy nodes of a Redis Cluster.
func (l *Loop) reportWithoutStore() {
	if !l.cfg.Local.HasRules() {
		return
	}
	req := l.newReport()
	req.StoreAway = true
	req.Usage = l.cfg.Demand.Collect(l.now())
	if len(req.Usage) > 0 && l.cfg.Link.Send(req) != nil {
		l.cfg.Demand.Return(req.Usage)
	}
}

// CarryCharges delivers results of remote charges, and sends the charges that wait. It is the only method that another
// goroutine may call, and only while Step waits for the store: a store that hangs holds the loop for a second, just
// when requests need the leader. It is for quorate's own use.
func (l *Loop) CarryCharges(results []quota.ChargeResult) {
	l.receiveRemoteCharges(quota.RemoteCharges{Results: results})
	l.sendRemoteCharges()
}

func (l *Loop) receiveRemoteCharges(m quota.RemoteCharges) {
	if l.remote == nil {
		return
	}
	wake := l.cfg.Events.Charged
	if wake == nil {
		wake = l.cfg.Events.Assigned
	}
	l.remote.Receive(m, wake)
}
