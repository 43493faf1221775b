package world

import (
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// untilSynced are the faults that are over only when every region has synced with the leader. For example, a
// partitioned region decides by its old rules however long ago the edit was.
const untilSynced = tolerance.StoreLoss | tolerance.NewStore | tolerance.Edit | tolerance.CustomerEdit |
	tolerance.Removal | tolerance.ForcedRemoval | tolerance.Restore | tolerance.OldVersion | tolerance.UndatedVersion

// lastingFaults returns the faults that, if they have occurred, are still in effect.
func (w *World) lastingFaults() tolerance.Fault {
	lasting := tolerance.ClockError // nobody corrects a clock
	lasting |= faultsOfVersion(w.truth.Version())
	if w.hasBadNetwork() {
		lasting |= tolerance.BadNetwork
	}
	if w.lost || w.leaders[len(w.leaders)-1].memory == nil {
		lasting |= tolerance.Election | untilSynced
	}
	for _, r := range w.regions {
		lasting |= r.lastingFaults()
	}
	return lasting
}

func (r *region) lastingFaults() (lasting tolerance.Fault) {
	w := r.w
	if r.isPartitioned() {
		lasting |= tolerance.Partition | untilSynced
	}
	if r.down {
		lasting |= tolerance.StoreOutage | tolerance.ClockFreeze | untilSynced
	}
	if w.loop.Now() < r.pausedUntil {
		lasting |= tolerance.StoreTimeout
	}
	if w.session(r) == nil || r.disconnected() || r.decidesBefore(w.truth.Current().Version) {
		lasting |= untilSynced
	}
	for _, a := range r.agents {
		if a.stopping {
			lasting |= tolerance.AgentStop
		}
	}
	return lasting
}

// isPartitioned reports whether messages between the region and the leader are blocked, in either direction.
func (r *region) isPartitioned() bool {
	return r.loyal != nil || r.w.net.IsCut(r.name, nodeName) || r.w.net.IsCut(nodeName, r.name)
}
