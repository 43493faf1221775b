package uses

import (
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// An agent lowers its region's bucket for what other regions have admitted, and that includes the estimates of running
// calls. If those are refunded, the region must get the tokens back, also if it has no requests meanwhile. So an agent
// watches each key that it has lowered: its reports ask whether the leader's bucket has recovered by more than the
// refill. It then returns that amount, but never more than it has taken, and never beyond the leader's level.

const (
	// maxWatches bounds the watched keys, of which each adds 16 bytes to every report. Further keys only refill.
	maxWatches = 2048
	// watchFor is how long a key is watched after it was last lowered. Few calls take longer.
	watchFor = 10 * time.Minute
)

// watch is a key whose bucket this agent has lowered. Its amounts are refill times.
type watch struct {
	fingerprint uint64
	key         quota.Key
	limit       quota.Capacity
	// taken is what the agent has taken off the region's bucket, and has not returned.
	taken quota.Micros
	// fullAt is quota.KeyWatch.FullAt.
	fullAt    quota.Micros
	loweredAt time.Duration
}

// watches are those of one leader's term. An answer refers to them by their index, so only ask removes any.
type watches struct {
	all           []*watch
	byFingerprint map[uint64]*watch
}

// ask drops the watches that are over, and returns the others for a report. leaderNow is the leader's clock.
func (ws *watches) ask(now time.Duration, leaderNow quota.Micros) (asked []quota.KeyWatch) {
	ws.all = slices.DeleteFunc(ws.all, func(w *watch) bool {
		isOver := w.taken <= 0 || w.fullAt <= leaderNow || now-w.loweredAt > watchFor
		if isOver {
			delete(ws.byFingerprint, w.fingerprint)
		}
		return isOver
	})
	for _, w := range ws.all {
		asked = append(asked, quota.KeyWatch{Fingerprint: w.fingerprint, FullAt: w.fullAt})
	}
	return asked
}

// noteLowered watches a key of which the agent takes lowered.taken more.
func (ws *watches) noteLowered(lowered watch) {
	if w := ws.byFingerprint[lowered.fingerprint]; w != nil {
		lowered.taken += w.taken
		*w = lowered
		return
	}
	if len(ws.all) == maxWatches {
		return
	}
	if ws.byFingerprint == nil {
		ws.byFingerprint = map[uint64]*watch{}
	}
	ws.all = append(ws.all, &lowered)
	ws.byFingerprint[lowered.fingerprint] = &lowered
}

// receive takes the answer to a report of some keys, and returns what the region gets back.
func (ws *watches) receive(a *quota.UseAnswer, reported []quota.KeyUse) (ceilings []Ceiling) {
	type refund struct {
		*watch
		amount quota.Micros
	}
	var refunds []refund
	for _, r := range a.Refunded {
		if r.Index >= len(ws.all) {
			continue
		}
		w := ws.all[r.Index]
		amount := max(0, min(w.taken, w.fullAt-r.FullAt))
		w.taken -= amount
		w.fullAt = r.FullAt
		refunds = append(refunds, refund{w, amount})
	}
	// Otherwise this agent's own use would hide a later refund.
	for _, use := range reported {
		if w := ws.byFingerprint[use.Fingerprint]; w != nil && (a.Counted || use.Used < 0) {
			w.fullAt += use.Used
		}
	}
	for _, r := range refunds {
		c := ceilingOf(r.key, r.limit, max(0, r.fullAt-a.Now-quota.MaxUseAge))
		c.Refund = refilledIn(r.limit, r.amount)
		ceilings = append(ceilings, c)
	}
	return ceilings
}
