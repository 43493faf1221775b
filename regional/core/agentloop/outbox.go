package agentloop

import (
	"maps"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/core/lease"
)

// maxReported bounds the confirmations of one request.
const maxReported = 10_000

// outbox holds the confirmations of applied assignments (lease changes) until the coordinator acknowledges them, and
// the flags that bring the next sync forward. Confirmations are urgent, because quota taken from this region cannot go
// to another before. New usage waits in Demand.
type outbox struct {
	// applied has each assignment that is in the store, until a sync that confirms it is answered or its session ends.
	applied map[quota.Key]quota.Applied
	// early is the usage that was sent while the last sync awaited its answer. Such reports get no answer of their own, so
	// it is kept until the next sync is answered.
	early []quota.Usage

	urgent bool // some key needs the coordinator now
	fresh  bool // something was applied since the last message
	due    bool // a sync is due, to confirm something or to ask for it again
	// dueAt is when to set due, because it is too early now. It is on the monotonic clock; 0 for never.
	dueAt quota.Micros
}

// forSync says what waits for the next sync.
func (o *outbox) forSync(d Demand) lease.Pending {
	return lease.Pending{Usage: d.Pressing(), Urgent: o.urgent, Applied: o.due}
}

// forEarlyReport says what is worth an extra message while a sync awaits its answer.
func (o *outbox) forEarlyReport(d Demand) lease.Pending {
	return lease.Pending{Usage: d.Pressing(), Urgent: o.urgent, Applied: o.fresh}
}

// dueBy makes a sync due at a time, unless one is planned before.
func (o *outbox) dueBy(at quota.Micros) {
	if o.dueAt == 0 || at < o.dueAt {
		o.dueAt = at
	}
}

// checkTimer sets due if dueAt has passed. Otherwise it returns the time until then.
func (o *outbox) checkTimer(now quota.Micros) (wait quota.Micros) {
	switch {
	case o.dueAt == 0:
	case now < o.dueAt:
		return o.dueAt - now
	default:
		o.dueAt, o.due = 0, true
	}
	return never
}

// add takes an assignment that is in the store, to be confirmed at once.
func (o *outbox) add(a quota.Applied) {
	o.applied[a.Key] = a
	o.due, o.fresh = true, true
}

// unconfirmed returns the applied assignments in the order of their keys, as many as fit into one message.
func (o *outbox) unconfirmed() []quota.Applied {
	if len(o.applied) == 0 {
		return nil
	}
	all := slices.SortedFunc(maps.Values(o.applied), func(a, b quota.Applied) int {
		return strings.Compare(string(a.Key), string(b.Key))
	})
	capacity := quota.NewRoom(maxReported)
	for i, a := range all {
		if !capacity.Take(a.Key) {
			return all[:i]
		}
	}
	return all
}

// confirmed forgets the assignments of a sync that was answered, unless newer ones have taken their place.
func (o *outbox) confirmed(sent []quota.Applied) {
	for _, a := range sent {
		if o.applied[a.Key] == a {
			delete(o.applied, a.Key)
		}
	}
	o.due = o.due || len(o.applied) > 0
}

// beginSession forgets the assignments of older sessions, which need no confirmation.
func (o *outbox) beginSession(s quota.SessionID) {
	maps.DeleteFunc(o.applied, func(_ quota.Key, a quota.Applied) bool { return a.Session < s })
}
