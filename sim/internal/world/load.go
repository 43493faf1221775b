package world

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/plan"
)

// load begins to send callers. The time of each one's first request depends only on the seed and the plan, not on what
// happens in the run.
func (w *World) load(l Load, from quota.Micros, goOn func() bool) {
	w.streams++
	requests := plan.NewRequests(l, w.seed, w.streams)
	at, k, cost, ok := requests.Next()
	var send func()
	send = func() {
		if !goOn() {
			return
		}
		w.call(&l, k, cost, l.InARow, goOn)
		if at, k, cost, ok = requests.Next(); ok {
			w.loop.At(from+at, send)
		}
	}
	if ok {
		w.loop.At(from+at, send)
	}
}

// A closed-loop caller sends nothing while a request waits for a lease. Unlike with independent arrivals, no later
// request can mask a late or misread report.

// call sends a caller's remaining requests in sequence. It always sends at least one.
func (w *World) call(l *Load, k int, hits uint32, left int, goOn func() bool) {
	w.requestAnd(w.region(l.Region), k, hits, l.Afterwards, func() {
		if left <= 1 {
			return
		}
		w.loop.After(l.Pause, func() {
			if goOn() {
				w.call(l, k, hits, left-1, goOn)
			}
		})
	})
}

// requestAnd sends a request to one agent of a region, and tells the auditor the result. It calls answered when the
// caller has an answer or an error.
func (w *World) requestAnd(r *region, k int, hits uint32, then Afterwards, answered func()) {
	id := &w.keys[k].Key
	asked := enforce.Descriptor{Entries: id.Entries, Override: id.Override}
	req := enforce.Request{Domain: id.Domain, Hits: hits, Descriptors: []enforce.Descriptor{asked}}
	a := r.anyAgent(w.rand)
	cost := quota.Whole(uint64(hits))
	at := w.moment(a, k)
	w.audit.offered(r, k, at.window, cost)
	a.decide(req, func(d enforce.Decision, ok bool) {
		if ok {
			w.countDecision(&d)
		}
		switch {
		case !ok:
			w.count("requests without a decision")
			if w.loop.Now()-a.began > startTime {
				w.audit.wrongly(r, k, at, cost, "there was no decision")
			}
		case !d.Over && d.Statuses[0].Rule == nil:
			w.count("requests that no rule counts")
		case d.Over:
			w.audit.denied(r, k, at, cost, d)
		default:
			w.audit.admitted(a, k, at, cost, d)
			w.scheduleAmend(r, k, hits, then)
		}
		answered()
	})
}

func (w *World) countDecision(d *enforce.Decision) {
	w.decided++
	if d.Waited {
		w.waited++
	}
}

// startTime is how long an agent may take to start. Until then, gateways ask another one, or wait.
const startTime = 3 * quota.Second
