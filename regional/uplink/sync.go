package uplink

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/lease"
)

const (
	// maxReported bounds the confirmations of one request.
	maxReported = 10_000
	// applyBatch bounds how long one call keeps the store busy, because decisions wait for it.
	applyBatch = 100
	// repeatAfter is when to ask again for assignments that could not be applied: by then the
	// coordinator repeats them.
	repeatAfter = 300 * quota.Second / 1000
	// The store's clock is read again if that took slowReading or longer, up to maxReadings times in all. The keeper
	// allows clocks to differ by 250 ms.
	slowReading = 200 * time.Millisecond
	maxReadings = 3
)

// sync sends one request to the coordinator and does what the answer allows. When it returns, its
// error is in the log, and the keeper knows of it.
func (u *Uplink) sync(ctx context.Context) error {
	start := time.Now()
	err := u.exchange(ctx)
	u.metrics.synced(time.Since(start), err)
	return err
}

func (u *Uplink) exchange(ctx context.Context) error {
	// First the connection: the store's time must be read right before sending.
	l, err := u.connected(ctx)
	if err != nil {
		u.broken(err)
		return err
	}
	state, now, err := u.state(ctx)
	if err == nil && lease.Settles(state, u.cfg.Store.Replaced()) > 0 {
		if err = pause(ctx, prefetchExpiry); err == nil {
			state, now, err = u.state(ctx)
		}
	}
	if err != nil {
		return u.away(ctx, l, err)
	}
	usage, applied := u.cfg.Demand.Collect(now.Mono), u.unconfirmed()
	req := u.keeper.Request(now, state, lease.Report{
		Replaces: u.cfg.Store.Replaced(), Config: u.cfg.Local.Config(), Usage: usage, Applied: applied,
	})
	if u.cfg.Activity != nil {
		req.Activity = u.cfg.Activity.Collect()
	}
	u.seen, u.last.Incarnation, u.last.Session = state, state.Incarnation, state.Session
	u.cfg.Local.Saw(state, u.last.Agents)
	if req.Drop {
		err := u.timed(ctx, "drop session in store", func(ctx context.Context) error {
			return u.cfg.Store.Drop(ctx, req.Session)
		})
		if err == nil {
			err = pause(ctx, prefetchExpiry)
		}
		if err != nil {
			u.cfg.Demand.Return(usage)
			u.failed(err)
			return err
		}
	}
	u.confirm, u.hasUrgent, u.newlyApplied, u.last.Problem = false, false, false, ""
	before := u.reportedBeside
	u.reportedBeside = nil
	if delivered, err := u.ask(ctx, l, req); err != nil {
		if !delivered {
			for _, lost := range [][]quota.Usage{before, usage, u.reportedBeside} {
				u.cfg.Demand.Return(lost)
			}
			u.reportedBeside = nil
		}
		u.confirm = u.confirm || len(applied) > 0
		return err
	}
	if req.Activity != nil {
		u.cfg.Activity.Delivered()
	}
	for _, a := range applied {
		if u.applied[a.Key] == a {
			delete(u.applied, a.Key)
		}
	}
	u.confirm = u.confirm || len(u.applied) > 0
	return nil
}

// prefetchExpiry is how long to wait after a change in the store until nobody uses tokens that were
// prefetched before it. It has 10 % added for clocks that differ.
const prefetchExpiry = bucket.PrefetchSpan + bucket.PrefetchSpan/10

// pause waits for d, or until ctx ends.
func pause(ctx context.Context, d quota.Micros) error {
	timer := time.NewTimer(d.Duration())
	defer timer.Stop()
	select {
	case <-timer.C:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// away asks which standing shares sleep, and for newer rules, for an agent whose store does not answer.
// why is the store's error.
func (u *Uplink) away(ctx context.Context, l *link, why error) error {
	if known, config, ok := u.cfg.Local.Away(); ok && ctx.Err() == nil {
		if req, ok := u.keeper.Away(u.readNow(), known, config); ok {
			u.problem(why)
			_, err := u.ask(ctx, l, req)
			return errors.Join(why, err)
		}
	}
	u.failed(why)
	return why
}

// state reads the region's state, which has the store's clock, and then the agent's clocks. If time passes
// between the two, the keeper takes that for a clock that has jumped, and drops the region's session. So a
// slow reading is repeated.
func (u *Uplink) state(ctx context.Context) (s bucket.State, now lease.Clock, err error) {
	for range maxReadings {
		began := time.Now()
		err = u.timed(ctx, "read region state", func(ctx context.Context) (err error) {
			s, err = u.cfg.Store.State(ctx)
			return err
		})
		now = u.readNow()
		if err != nil || time.Since(began) < slowReading {
			break
		}
	}
	return s, now, err
}

// confirmIn makes a sync due after in, because it is too early to confirm something, or to ask for
// it.
func (u *Uplink) confirmIn(in quota.Micros) {
	if at := u.readNow().Mono + in; u.confirmAt == 0 || at < u.confirmAt {
		u.confirmAt = at
	}
}

// failed handles a sync that failed before it was sent.
func (u *Uplink) failed(err error) {
	u.keeper.Failed(u.readNow())
	u.problem(err)
}

// ask sends req and handles everything that arrives until the answer to req has. delivered says
// that the coordinator has received the report, even if its answer cannot be used. Such a report
// must not be sent again, because the coordinator adds reports up.
func (u *Uplink) ask(ctx context.Context, l *link, req quota.SyncRequest) (delivered bool, err error) {
	if err := u.send(l, req); err != nil {
		u.broken(err)
		return false, err
	}
	for {
		m, lost, err := l.take()
		u.confirm = u.confirm || lost
		if err != nil {
			u.broken(err)
			return false, err
		}
		if m != nil {
			err := u.answer(ctx, *m)
			switch {
			case m.resp.Seq == req.Seq && err != nil:
				u.problem(err)
				if m.resp.Refusal != nil {
					return false, err
				}
				// The answer cannot be used, so neither can this stream.
				u.disconnect()
				return true, err
			case m.resp.Seq == req.Seq:
				return true, nil
			case err != nil && !errors.Is(err, lease.ErrNotAsked):
				u.problem(err)
			}
		}
		left := u.keeper.NextSync(u.readNow(), lease.Pending{}).Duration()
		if left == 0 && !l.answered() {
			// Close the stream, so that no late answer can come.
			err := fmt.Errorf("sync %d with %s: no answer within %s", req.Seq, l.endpoint, u.cfg.Timing.Answer)
			u.broken(err)
			return false, err
		}
		if m != nil {
			continue
		}
		wait, err := u.report(l)
		if err != nil {
			u.broken(err)
			return false, err
		}
		timer := time.NewTimer(min(left, wait))
		select {
		case <-l.wake:
		case <-timer.C:
		case <-u.urgent:
			u.hasUrgent = true
		case <-ctx.Done():
			timer.Stop()
			u.disconnect()
			u.keeper.Failed(u.readNow())
			return false, ctx.Err()
		}
		timer.Stop()
	}
}

// report sends changes while a sync waits for its answer, if it is time to, and returns when to look
// again. If the coordinator is far away, a sync is open most of the time, and changes would have to
// wait for the next one.
func (u *Uplink) report(l *link) (wait time.Duration, err error) {
	now := u.readNow()
	left, ok := u.keeper.NextBeside(now, lease.Pending{
		Usage: u.cfg.Demand.Changed() > 0, Urgent: u.hasUrgent, Applied: u.newlyApplied,
	})
	if !ok || left > 0 {
		if ok {
			return min(left.Duration(), poll), nil
		}
		return poll, nil
	}
	usage := u.cfg.Demand.Collect(now.Mono)
	req, ok := u.keeper.Beside(now, lease.Report{Usage: usage, Applied: u.unconfirmed()})
	if !ok {
		u.cfg.Demand.Return(usage)
		return poll, nil
	}
	u.reportedBeside = append(u.reportedBeside, usage...)
	u.hasUrgent, u.newlyApplied = false, false
	return poll, u.send(l, req)
}

// send hands one message to the stream. It blocks while the other side does not read. Then only the
// end of the stream stops it.
func (u *Uplink) send(l *link, req quota.SyncRequest) error {
	req.Age = time.Since(u.began)
	if u.cfg.Obstacle != nil {
		req.Obstacle = u.cfg.Obstacle()
	}
	guard := time.AfterFunc(u.cfg.Timing.Answer, l.cancel)
	err := l.send(req)
	if !guard.Stop() && err == nil {
		err = fmt.Errorf("send to %s: %w", l.endpoint, context.DeadlineExceeded)
	}
	return err
}

// answer lets the keeper judge one message and does what it allows.
func (u *Uplink) answer(ctx context.Context, m received) error {
	u.last.CoordinatorProtocol = m.protocol
	u.rounds.answered(u.link, &m.resp, u.last.Incarnation)
	u.follower.answered(u.link, &m)
	e, err := u.keeper.Response(m.at, m.resp)
	if e.Ahead != nil {
		if err := u.cfg.Local.Ahead(*e.Ahead); err != nil {
			u.problem(err)
		}
	}
	if u.last.NoRules = ""; errors.Is(err, lease.ErrNoRules) {
		u.last.NoRules = m.resp.Refusal.Message
	}
	if err != nil {
		u.last.UnknownRegion = u.last.UnknownRegion || errors.Is(err, lease.ErrUnknownRegion)
		if e.Adopt != nil {
			u.adopt(ctx, e.Incarnation, *e.Adopt)
		}
		return err
	}
	u.last.UnknownRegion = false
	if e.Agents > 0 {
		u.last.Agents = e.Agents
	}
	if e.Asleep != nil {
		u.cfg.Local.Asleep(*e.Asleep)
		return nil
	}
	if e.Renew != nil {
		if err := u.renew(ctx, e.Incarnation, *e.Renew); err != nil {
			// Without the session no assignment can be applied.
			u.problem(err)
			u.confirm = true
			return nil
		}
		u.keeper.Stored()
	}
	if e.Adopt != nil {
		u.adopt(ctx, e.Incarnation, *e.Adopt)
	}
	u.applyAll(ctx, e.Incarnation, e.Apply)
	u.cfg.Local.Elsewhere(e.Elsewhere)
	if len(m.resp.Look) > 0 && u.link != nil {
		u.look(ctx, m.resp.Look)
	}
	return nil
}

// look tells the coordinator how much the region has left of some keys. If that fails, nobody repeats it: the
// coordinator says that it does not know.
func (u *Uplink) look(ctx context.Context, keys []quota.Key) {
	req := quota.SyncRequest{Region: u.cfg.Region, Agent: u.cfg.Agent}
	err := u.timed(ctx, "look at the buckets of some keys", func(ctx context.Context) (err error) {
		req.Levels, err = u.cfg.Local.Levels(ctx, keys)
		return err
	})
	if err == nil && len(req.Levels) > 0 {
		err = u.send(u.link, req)
	}
	if err != nil {
		u.cfg.Logger.Debug("somebody asks how much is left of some keys, and gets no answer", "err", err)
	}
}

func (u *Uplink) renew(ctx context.Context, incarnation string, r lease.Renew) error {
	if r.First && !(u.seen.First && u.seen.Incarnation == incarnation) {
		if err := u.timed(ctx, "mark first incarnation", func(ctx context.Context) error {
			return u.cfg.Store.MarkFirst(ctx, incarnation)
		}); err != nil {
			return err
		}
	}
	if err := u.timed(ctx, fmt.Sprintf("renew session %d", r.Session), func(ctx context.Context) error {
		return u.cfg.Store.Renew(ctx, incarnation, r.Session, r.Deadline, r.Trust)
	}); err != nil {
		return err
	}
	if u.last.Session != r.Session {
		// Assignments of older sessions need no confirmation.
		maps.DeleteFunc(u.applied, func(_ quota.Key, a quota.Applied) bool { return a.Session < r.Session })
		u.last.Session = r.Session
	}
	if u.seen.Session == r.Session {
		r.Deadline = max(r.Deadline, u.seen.Deadline)
	}
	u.seen.Session, u.seen.Deadline = r.Session, r.Deadline
	u.seen.Wake = u.seen.Now + quota.MicrosOf(u.cfg.Timing.WakeAfter)
	u.cfg.Local.Saw(u.seen, u.last.Agents)
	u.metrics.session.Set(float64(r.Session))
	return nil
}

func (u *Uplink) adopt(ctx context.Context, incarnation string, c quota.Config) {
	u.rounds.prepare(ctx, &c)
	if err := u.timed(ctx, fmt.Sprintf("adopt configuration %d", c.Version), func(ctx context.Context) error {
		return u.cfg.Local.Adopt(ctx, incarnation, c)
	}); err != nil {
		u.problem(err)
	}
}

// follow notices when decisions use another configuration, also if another agent had the region
// adopt it, and makes the next sync confirm it.
func (u *Uplink) follow() {
	was, now := u.config, u.cfg.Local.Config()
	switch u.config = now; {
	case now == was:
	case was == 0:
		u.confirm = true // no tokens were prefetched before
	default:
		u.confirmIn(prefetchExpiry)
	}
}

// applyAll applies assignments batch by batch. If the store is too slow for all of them, it stops, so
// that the session is renewed in time. The coordinator repeats the rest.
func (u *Uplink) applyAll(ctx context.Context, incarnation string, all []quota.Assignment) {
	var left []quota.Assignment
	for _, a := range all {
		if done, ok := u.applied[a.Key]; ok && done.Session == a.Session && done.Epoch == a.Epoch {
			u.confirm, u.newlyApplied = true, true // the coordinator has not heard of it yet
			u.Notify(a.Key)
			continue
		}
		left = append(left, a)
	}
	began := time.Now()
	for batch := range slices.Chunk(left, applyBatch) {
		if time.Since(began) >= u.cfg.StoreTimeout || !u.apply(ctx, incarnation, batch) {
			u.confirmIn(repeatAfter)
			return
		}
	}
}

// apply applies one batch. It reports whether the store has answered.
func (u *Uplink) apply(ctx context.Context, incarnation string, batch []quota.Assignment) bool {
	asks := make([]bucket.ApplyAsk, len(batch))
	for i, a := range batch {
		asks[i] = bucket.ApplyAsk{Assignment: a, Standing: u.cfg.Local.Standing(incarnation, a.Key, u.seen.Now)}
	}
	var done []quota.Applied
	err := u.timed(ctx, "apply assignments", func(ctx context.Context) (err error) {
		done, err = u.cfg.Store.Apply(ctx, incarnation, asks)
		return err
	})
	u.metrics.applied(len(batch), len(done), err)
	if err != nil && !refused(err) {
		// The coordinator repeats them until they are confirmed.
		u.problem(err)
	}
	if errors.Is(err, bucket.ErrSettling) {
		u.confirmIn(prefetchExpiry)
	}
	for _, a := range done {
		u.applied[a.Key] = a
		u.confirm, u.newlyApplied = true, true
		u.Notify(a.Key)
	}
	return !errors.Is(err, enforce.ErrStoreDown)
}

// refused reports whether the store answered and refused an assignment. This is normal: the
// assignment is old, or belongs to a session that has ended.
func refused(err error) bool {
	return !errors.Is(err, enforce.ErrStoreDown) &&
		(errors.Is(err, bucket.ErrOldSession) || errors.Is(err, bucket.ErrStaleEpoch) ||
			errors.Is(err, bucket.ErrExpired) || errors.Is(err, bucket.ErrOldConfig) || errors.Is(err, bucket.ErrIncarnation) || errors.Is(err, bucket.ErrSettling))
}

// unconfirmed returns applied assignments that the coordinator has not heard of yet, as many as one message has
// room for.
func (u *Uplink) unconfirmed() (out []quota.Applied) {
	room := quota.NewRoom(maxReported)
	for _, a := range u.applied {
		if !room.Take(a.Key) {
			break
		}
		out = append(out, a)
	}
	slices.SortFunc(out, func(a, b quota.Applied) int { return strings.Compare(string(a.Key), string(b.Key)) })
	return out
}
