package agentloop

import (
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

// The loop only carries remote charges between the link and the enforcer. It calls no store for them, so they cannot
// delay the renewal of the session.

// remoteCharger is a Local that may have remote charges, as a Region does.
type remoteCharger interface {
	remote() *enforce.Remote
	syncTime() (roundTrip, transit time.Duration)
	pollFailure() error
}

func (r *Region) remote() *enforce.Remote { return r.cfg.Enforcer.Remote() }

func (r *Region) syncTime() (roundTrip, transit time.Duration) {
	return time.Duration(r.roundTrip.Load()), time.Duration(r.transit.Load())
}

// remoteOf returns the remote charges of a Local, nil if it has none.
func remoteOf(local Local) *enforce.Remote {
	if c, ok := local.(remoteCharger); ok {
		return c.remote()
	}
	return nil
}

// syncTime returns quota.SyncRequest.RoundTrip and Transit.
func (l *Loop) syncTime() (roundTrip, transit time.Duration) {
	if c, ok := l.cfg.Local.(remoteCharger); ok {
		return c.syncTime()
	}
	return 0, 0
}

// storeFailure returns why the store is known to be unavailable, or nil. A sync then leaves it to the polls, because
// remote charges would wait behind its timeout.
func (l *Loop) storeFailure() error {
	if c, ok := l.cfg.Local.(remoteCharger); ok {
		return c.pollFailure()
	}
	return nil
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
	_ = l.cfg.Link.Send(quota.SyncRequest{ // Take reports a broken stream
		Region: l.cfg.Keeper.Region, Agent: l.cfg.Keeper.Agent,
		Incarnation: quota.Incarnation{ID: l.seen.Incarnation}, Remote: unsent,
	})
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
