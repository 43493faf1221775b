package agentloop

import (
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/decider"
	"github.com/quorate/quorate/regional/core/lease"
	"github.com/quorate/quorate/regional/enforce"
)

// ErrFenced is the error of each call of the store while its Fence is closed.
var ErrFenced = fmt.Errorf("%w: the region's session is with another Redis, so this one is not used; "+
	"point all agents of the region at one primary", enforce.ErrStoreDown)

// Fence cuts an agent off from a second store, such as an old primary that stays writable. That store goes on refilling
// the region's standing shares, which the store with the session does too.
//
// After a failover, the leader refuses the new store only until the old one's session has expired. If it refuses a
// store for longer than a session can live, other agents renew the session in another. The fence then closes, and the
// agent behaves as one that alone has lost its store. It opens when the store is replaced or gets the session, and when
// the region has no session.
//
// The leader books nothing of a refused store, so usage stays out of it from the first refusal: see IsRefused.
//
// Whoever calls the store asks Err first, and passes each full reading to Saw. The zero value is open, and is safe for
// concurrent use.
type Fence struct {
	// refused and closed are the states of the store at its last refusal, and when the fence closed. Each can be nil.
	refused, closed atomic.Pointer[bucket.State]
}

// IsRefused reports whether the leader has refused the store as a second one, and it has had no session since.
func (f *Fence) IsRefused() bool { return f.refused.Load() != nil }

// Err returns ErrFenced while the fence is closed.
func (f *Fence) Err() error {
	if f.closed.Load() != nil {
		return ErrFenced
	}
	return nil
}

// Saw opens the fence if the store is another one by now, or if some agent has renewed a session in it.
func (f *Fence) Saw(s *bucket.State) {
	for _, since := range []*atomic.Pointer[bucket.State]{&f.refused, &f.closed} {
		if was := since.Load(); was != nil && (s.Incarnation != was.Incarnation || s.Deadline > was.Deadline) {
			since.CompareAndSwap(was, nil)
		}
	}
}

// refusals measures for how long the leader has refused one store as a second one.
type refusals struct {
	incarnation string
	last        quota.Micros
	total       time.Duration
}

// updateFence closes or opens the fence by the answer to a sync.
func (l *Loop) updateFence(s *applying) {
	switch asleep := s.allowed.Asleep; {
	case s.allowed.Renew != nil:
		l.refusals = refusals{}
		l.cfg.Fence.refused.Store(nil)
	case asleep != nil && asleep.Session == 0:
		l.cfg.Fence.closed.Store(nil) // the next refusal closes it again
	case s.open != nil && errors.Is(s.rejected, lease.ErrSecondStore) && l.cfg.Local.HasRules():
		l.noteRefusal(s.open.state, s.message.Cluster)
	}
}

func (l *Loop) noteRefusal(refused bucket.State, cluster string) {
	l.cfg.Fence.refused.Store(&refused)
	r := &l.refusals
	now := l.now()
	if r.incarnation != refused.Incarnation {
		*r = refusals{incarnation: refused.Incarnation, last: now}
	}
	// No session expires while there is no leader, so a long silence does not count in full.
	r.total += min((now - r.last).Duration(), l.cfg.Keeper.Timing.TTL)
	r.last = now
	if r.total > decider.SessionLife {
		l.keeper.BelongsTo(cluster) // the store of another cluster could not have been read for so long
		l.cfg.Fence.closed.Store(&refused)
	}
}
