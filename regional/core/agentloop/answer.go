package agentloop

import (
	"context"
	"errors"
	"fmt"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/core/lease"
)

// applying is the state in which the loop writes a coordinator's message to the store: first its configuration, then
// its assignments of leases. It is a state of its own because a new configuration may have to wait for Config.Prepare.
type applying struct {
	message *Message
	// allowed is what lease.Keeper, which validates each message, permits the loop to do. For a rejected message, that
	// is at most a configuration: the leader refuses the sync of a removed region, but attaches the configuration in
	// which it has no share, so that it stops spending its old one.
	allowed  lease.Effects
	rejected error
	// open is the sync that was waiting when the message came, nil between two syncs.
	open *exchange
}

// receive passes a message to the keeper, and renews the session at once if the keeper permits. The slower work is left
// to the state applying.
func (l *Loop) receive(ctx context.Context, m *Message, open *exchange) state {
	l.followTime(open, m)
	e, err := l.keeper.Response(m.At, m.SyncResponse)
	s := &applying{message: m, allowed: e, rejected: err, open: open}
	if e.Ahead != nil {
		if err := l.cfg.Local.Ahead(*e.Ahead); err != nil {
			l.problem(err)
		}
	}
	l.status.note(s)
	l.updateFence(s)
	switch {
	case e.Asleep != nil: // the answer to an agent whose store is unavailable, so nothing can be stored
		l.cfg.Local.Asleep(*e.Asleep)
		if m.Use != nil && open != nil {
			l.cfg.Local.ReceiveUsageWithoutStore(m.Use, (l.now() - open.sent).Duration())
		}
		return l.resume(s)
	case e.Renew != nil:
		l.measure(open, m)
		if err := l.renew(ctx, e.Incarnation, *e.Renew); err != nil {
			// Without the session no assignment can be applied.
			l.problem(err)
			l.outbox.due = true
			return l.resume(s)
		}
	}
	return s
}

// measure tells Local how long the answer to a sync has taken.
func (l *Loop) measure(x *exchange, answer *Message) {
	if x != nil {
		l.cfg.Local.SawRoundTrip(max(0, answer.At.Mono-x.sent).Duration(), answer.Held)
	}
}

// note keeps what a message says of the region.
func (st *Status) note(s *applying) {
	st.NoRules = ""
	if errors.Is(s.rejected, lease.ErrNoRules) || errors.Is(s.rejected, lease.ErrEviction) {
		st.NoRules = s.message.Refusal.Message
	}
	if s.rejected != nil {
		st.UnknownRegion = st.UnknownRegion || errors.Is(s.rejected, lease.ErrUnknownRegion)
		return
	}
	st.UnknownRegion = false
	if s.allowed.Agents > 0 {
		st.Agents = s.allowed.Agents
	}
	if a := s.allowed.Asleep; a != nil {
		st.Agents = max(st.Agents, a.Agents)
	}
}

// renew stores the session with its new deadline, and with r.Trust: the time until which other regions certainly do not
// reclaim the standing shares that they have lent out. No lease outlasts that.
//
// r.First says that this incarnation is the first that the region ever had. It cannot have lost any charges, so the
// store is marked to let its buckets begin full.
func (l *Loop) renew(ctx context.Context, incarnation string, r lease.Renew) error {
	if r.First && (!l.seen.First || l.seen.Incarnation != incarnation) {
		if err := l.timed(ctx, "mark first incarnation", func(ctx context.Context) error {
			return l.cfg.Store.MarkFirst(ctx, incarnation)
		}); err != nil {
			return err
		}
	}
	if err := l.timed(ctx, fmt.Sprintf("renew session %d", r.Session), func(ctx context.Context) error {
		return l.cfg.Store.Renew(ctx, incarnation, r.Session, r.Deadline, r.Trust)
	}); err != nil {
		return err
	}
	l.keeper.Stored()
	if l.seen.Session == r.Session {
		r.Deadline = max(r.Deadline, l.seen.Deadline)
	} else {
		l.outbox.beginSession(r.Session)
	}
	l.seen.Session, l.seen.Deadline = r.Session, r.Deadline
	l.seen.Wake = l.seen.Now + quota.MicrosOf(l.cfg.Keeper.Timing.WakeAfter)
	l.cfg.Local.Saw(l.seen, l.status.Agents)
	l.cfg.Events.Renewed(r.Session)
	return nil
}

func (s *applying) step(ctx context.Context, l *Loop) (state, quota.Micros) {
	e := &s.allowed
	if e.Adopt != nil {
		if wait := l.cfg.Prepare(ctx, e.Adopt); wait > 0 {
			return s, wait
		}
		l.adopt(ctx, e.Incarnation, *e.Adopt)
	}
	// Go on even if the adoption has failed: an assignment carries its own amounts, and the leader offers the
	// configuration again until a sync confirms it.
	if s.rejected == nil {
		if l.cfg.Local.PollFailure() == nil { // else it would only wait for the timeout, and the leader repeats assignments
			l.applyAll(ctx, e.Incarnation, e.Apply)
		}
		l.cfg.Local.Elsewhere(e.Elsewhere)
		l.receiveRemoteCharges(s.message.Remote)
		l.reportLevels(ctx, s.message.Look)
		l.receiveUsage(ctx, s)
		l.outbox.due = l.outbox.due || s.message.SyncNow
	}
	if e.Renew != nil {
		l.followCensus(&s.message.SyncResponse)
	}
	return l.resume(s), 0
}

func (l *Loop) adopt(ctx context.Context, incarnation string, c quota.Config) {
	if err := l.timed(ctx, fmt.Sprintf("adopt configuration %d", c.Version), func(ctx context.Context) error {
		return l.cfg.Local.Adopt(ctx, incarnation, c)
	}); err != nil {
		l.problem(err)
	}
}

// reportLevels answers the coordinator's query for the bucket levels of some keys. A failure is not retried: the
// coordinator shows them as unknown.
func (l *Loop) reportLevels(ctx context.Context, keys []quota.Key) {
	if len(keys) == 0 {
		return
	}
	req := quota.SyncRequest{Region: l.cfg.Keeper.Region, Agent: l.cfg.Keeper.Agent}
	err := l.timed(ctx, "look at the buckets of some keys", func(ctx context.Context) (err error) {
		req.Levels, err = l.cfg.Local.Levels(ctx, keys)
		return err
	})
	if err == nil && len(req.Levels) > 0 {
		err = l.cfg.Link.Send(req)
	}
	if err != nil {
		l.cfg.Events.LookFailed(err)
	}
}

// resume returns the state after a message is handled. The answer to the open sync ends that sync; after a push, the
// loop goes on waiting.
func (l *Loop) resume(s *applying) state {
	x, err := s.open, s.rejected
	if err != nil && !errors.Is(err, lease.ErrNotAsked) {
		l.problem(err)
	}
	switch {
	case x == nil:
		return resting{}
	case s.message.Seq != x.req.Seq:
		if _, err := l.timeLeft(x); err != nil { // else pushes could keep it open for ever
			return l.endDisconnected(x, err)
		}
		return asking{x}
	case err == nil:
		return l.endAcked(x, nil)
	case s.message.Refusal != nil:
		return l.endUnacked(x, err)
	}
	// The leader has accepted the sync, but the keeper rejects its answer, for example as too late. The sync still ends
	// as acked: the leader has counted its usage, and would count it twice if it were reported again.
	l.cfg.Link.Close(nil) // the answer cannot be used, so neither can this stream
	return l.endAcked(x, err)
}
