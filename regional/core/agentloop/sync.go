package agentloop

import (
	"context"
	"errors"
	"fmt"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/lease"
)

const (
	// prefetchExpiry is how long to wait after a change in the store until nobody uses tokens that were
	// prefetched before it. It has 10 % added for clocks that differ.
	prefetchExpiry = bucket.PrefetchSpan + bucket.PrefetchSpan/10
	// The store's clock is read again if that took slowReading or longer, up to maxReadings times in all. The keeper
	// allows clocks to differ by 250 ms.
	slowReading = 200 * quota.Second / 1000
	maxReadings = 3
)

// exchange is one sync (heartbeat) in progress: read the store's state and clock, send them to the leader with the
// agent's demand, and apply the answer. It keeps the reported usage, so that a failed sync can return it to Demand.
type exchange struct {
	began quota.Micros
	sent  quota.Micros // when req was sent
	req   quota.SyncRequest
	// state is the region's state as it was read for req.
	state bucket.State
	// early is the usage that was sent in extra messages while req awaited its answer.
	early []quota.Usage
	// storeErr says why the store could not be read. If it is set, req reports no demand.
	storeErr error
}

// reading is the region's state, which has the store's clock, and the agent's clocks right after it.
type reading struct {
	state bucket.State
	at    lease.Clock
	err   error
}

// begin begins a sync.
func (l *Loop) begin(ctx context.Context) state {
	x := &exchange{began: l.now()}
	// First the connection: the store's time must be read right before sending.
	if err := l.cfg.Link.Open(ctx); err != nil {
		l.closeLink(err)
		return l.end(x, err)
	}
	if why := l.cfg.Local.PollFailure(); why != nil {
		return l.requestWithoutStore(ctx, x, why)
	}
	r := l.read(ctx)
	if r.err == nil && lease.Settles(r.state, l.cfg.Store.Replaced()) > 0 {
		return expiring{x, l.now() + prefetchExpiry}
	}
	return l.request(ctx, x, r)
}

// read reads the store and the clocks. If time passes between the two, the keeper takes that for a clock that has
// jumped, and drops the region's session. So a slow reading is repeated.
func (l *Loop) read(ctx context.Context) (r reading) {
	for range maxReadings {
		began := l.now()
		r.err = l.timed(ctx, "read region state", func(ctx context.Context) (err error) {
			r.state, err = l.cfg.Store.State(ctx)
			return err
		})
		r.at = l.cfg.Clocks()
		if r.err != nil || r.at.Mono-began < slowReading {
			break
		}
	}
	return r
}

// expiring is the state that waits until the tokens prefetched from a replaced store have expired. Only then may a sync
// report the replacement.
type expiring struct {
	*exchange
	until quota.Micros
}

func (s expiring) step(ctx context.Context, l *Loop) (state, quota.Micros) {
	if err := ctx.Err(); err != nil {
		l.backOff(err)
		return l.end(s.exchange, err), 0
	}
	if wait := s.until - l.now(); wait > 0 {
		return s, wait
	}
	return l.request(ctx, s.exchange, l.read(ctx)), 0
}

// request makes the request of a sync. It sends it, unless the session is to be dropped first.
func (l *Loop) request(ctx context.Context, x *exchange, r reading) state {
	if r.err != nil {
		return l.requestWithoutStore(ctx, x, r.err)
	}
	x.req = l.keeper.Request(r.at, r.state, lease.Report{
		Usage: l.cfg.Demand.Collect(r.at.Mono), Applied: l.outbox.unconfirmed(),
		Replaces: l.cfg.Store.Replaced(), Config: l.cfg.Local.Config(),
	})
	l.cfg.Local.ReportUsage(&x.req)
	x.req.RoundTrip, x.req.Transit = l.cfg.Local.SyncTime()
	x.req.Census = l.census
	x.state = r.state
	l.seen = r.state
	l.cfg.Local.Saw(l.seen, l.status.Agents)
	if x.req.Drop {
		if err := l.timed(ctx, "drop session in store", func(ctx context.Context) error {
			return l.cfg.Store.Drop(ctx, x.req.Session)
		}); err != nil {
			return l.endUnsent(x, err)
		}
	}
	l.outbox.due, l.outbox.urgent, l.outbox.fresh, l.status.Problem = false, false, false, ""
	if x.req.Drop {
		return dropping{x, l.now() + prefetchExpiry}
	}
	return l.send(x)
}

// requestWithoutStore sends the reduced sync of an agent whose store is unavailable. It asks which standing shares
// are lent out, and for newer rules, and reports the usage of local-first rate limits. why is the store's error.
func (l *Loop) requestWithoutStore(ctx context.Context, x *exchange, why error) state {
	l.reportWithoutStore()
	if known, config, ok := l.cfg.Local.StoreUnavailable(); ok && ctx.Err() == nil {
		if x.req, ok = l.keeper.Away(l.cfg.Clocks(), known, config); ok {
			l.cfg.Local.ReportUsage(&x.req)
			x.storeErr = why
			l.problem(why)
			return l.send(x)
		}
	}
	l.backOff(why)
	return l.end(x, why)
}

// dropping is the state after the session was ended in the store. It delays the sync until tokens prefetched from the
// session's leases have expired, because the leader may then give that quota to other regions.
type dropping struct {
	*exchange
	until quota.Micros
}

func (s dropping) step(ctx context.Context, l *Loop) (state, quota.Micros) {
	if err := ctx.Err(); err != nil {
		return l.endUnsent(s.exchange, err), 0
	}
	if wait := s.until - l.now(); wait > 0 {
		return s, wait
	}
	return l.send(s.exchange), 0
}

func (l *Loop) send(x *exchange) state {
	l.sendRemoteCharges() // before the report of their requests, which would start a lease
	x.sent = l.now()
	l.cfg.Time.report(&x.req)
	if err := l.cfg.Link.Send(x.req); err != nil {
		return l.endDisconnected(x, err)
	}
	return asking{x}
}

// asking is the state while a sync waits for its answer.
type asking struct{ *exchange }

func (s asking) step(ctx context.Context, l *Loop) (state, quota.Micros) {
	switch m, err := l.take(); {
	case err != nil:
		return l.endDisconnected(s.exchange, err), 0
	case m != nil:
		return l.receive(ctx, m, s.exchange), 0
	}
	left, err := l.timeLeft(s.exchange)
	if err != nil {
		return l.endDisconnected(s.exchange, err), 0
	}
	if err := ctx.Err(); err != nil {
		l.cfg.Link.Close(nil)
		l.keeper.Failed(l.cfg.Clocks())
		return l.endUnacked(s.exchange, err), 0
	}
	wait, err := l.reportEarly(s.exchange)
	if err != nil {
		return l.endDisconnected(s.exchange, err), 0
	}
	return s, min(left, wait)
}

// timeLeft returns how much longer a sync waits for its answer. An error says that none has come in time.
func (l *Loop) timeLeft(x *exchange) (quota.Micros, error) {
	left := l.keeper.NextSync(l.cfg.Clocks(), lease.Pending{})
	if left == 0 && !l.cfg.Link.Answered() {
		return 0, fmt.Errorf("sync %d with %s: no answer within %s", x.req.Seq, l.cfg.Link, l.cfg.Keeper.Timing.Answer)
	}
	return left, nil
}

// reportEarly sends changes while a sync waits for its answer, if it is time to, and returns when to check again. If
// the coordinator is far away, a sync is open most of the time, and changes would have to wait for the next one.
func (l *Loop) reportEarly(x *exchange) (wait quota.Micros, err error) {
	now := l.cfg.Clocks()
	switch wait, ok := l.keeper.NextBeside(now, l.outbox.forEarlyReport(l.cfg.Demand)); {
	case !ok:
		return never, nil
	case wait > 0:
		return wait, nil
	}
	usage := l.cfg.Demand.Collect(now.Mono)
	req, ok := l.keeper.Beside(now, lease.Report{Usage: usage, Applied: l.outbox.unconfirmed()})
	if !ok {
		l.cfg.Demand.Return(usage)
		return never, nil
	}
	x.early = append(x.early, usage...)
	l.outbox.urgent, l.outbox.fresh = false, false
	return 0, l.cfg.Link.Send(req)
}

// endUnsent ends a sync whose request was made, and must not be sent.
func (l *Loop) endUnsent(x *exchange, err error) state {
	l.cfg.Demand.Return(x.req.Usage)
	l.backOff(err)
	return l.end(x, err)
}

// endDisconnected ends a sync whose stream has failed or is silent. It closes the stream, so that no late answer can
// come.
func (l *Loop) endDisconnected(x *exchange, err error) state {
	l.closeLink(err)
	return l.endUnacked(x, err)
}

// endUnacked ends a sync whose report the coordinator has refused, or may not have received. Its usage is reported
// again.
func (l *Loop) endUnacked(x *exchange, err error) state {
	if x.storeErr == nil {
		for _, usage := range [][]quota.Usage{l.outbox.early, x.req.Usage, x.early} {
			l.cfg.Demand.Return(usage)
		}
		l.outbox.early = nil
	}
	return l.end(x, err)
}

// endAcked ends a sync whose report the coordinator has received. err says why its answer cannot be used. Even then the
// usage must not be sent again, because the coordinator adds reports up.
func (l *Loop) endAcked(x *exchange, err error) state {
	if x.storeErr == nil {
		l.outbox.early = x.early
	}
	return l.end(x, err)
}

// end ends a sync. The keeper knows of err already, and so does Events.Problem if it is one.
func (l *Loop) end(x *exchange, err error) state {
	l.setLeaderUp(l.leavesLeaderUp(err))
	switch {
	case x.storeErr != nil:
		err = errors.Join(x.storeErr, err)
	case err == nil:
		l.outbox.confirmed(x.req.Applied)
	case len(x.req.Applied) > 0: // the confirmations may be lost, so send them again
		l.outbox.due = true
	}
	l.cfg.Events.Synced((l.now() - x.began).Duration(), err)
	return resting{}
}
