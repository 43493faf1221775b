package main

import (
	"context"
	"fmt"
	"time"

	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/planner"
	"github.com/quorate/quorate/coordinator/quota"
)

const (
	leaseRules = "domain: bench\ndescriptors: [{key: user, rate_limit: {unit: minute, requests_per_unit: 20}}]\n"
	// syncEvery is the time between a region's syncs, and syncsPerRequest that between the requests of one key.
	syncEvery       = quota.Second / 10
	syncsPerRequest = 50
)

// measureLeases measures two minutes of strict keys that each use twice their standing share, in one region.
func measureLeases(_ context.Context, o options) ([]figure, error) {
	const syncs = int(120 * quota.Second / syncEvery)
	l := &leasing{core: newCore(3, []quota.Source{{Name: "bench.yaml", Text: leaseRules}}), agents: map[string]*agent{}}
	l.now = 0
	l.term = planner.NewTerm(2, l.ledger, quota.DefaultTiming())
	for _, name := range l.regions {
		req := quota.SyncRequest{Region: name, Agent: "a", Incarnation: quota.Incarnation{ID: name}}
		l.agents[name] = &agent{next: req, buckets: map[quota.Key]*bucket{}}
	}
	l.play(syncsPerRequest, nil)
	var keys []quota.Key
	for i := range o.scaled(1500) {
		keys = append(keys, quota.Key(fmt.Sprint("bench|user=", i)))
	}
	millis := cpuMillis(func() { l.play(syncs, keys) })
	if l.changes < len(keys) {
		l.fail(fmt.Errorf("%d busy keys received only %d leases", len(keys), l.changes))
	}
	requests := float64(len(keys) * syncs / syncsPerRequest)
	return []figure{
		{"request of a busy strict key, CPU µs", 1000 * millis / requests},
		{"lease changes for each request", float64(l.changes) / requests},
	}, l.err
}

// leasing is a core with the planner of leases.
type leasing struct {
	*core
	term    *planner.Term
	agents  map[string]*agent
	changes int
}

// agent is the played agent of a region.
type agent struct {
	next    quota.SyncRequest
	buckets map[quota.Key]*bucket
}

type bucket struct {
	lease quota.Capacity
	epoch quota.Epoch
	level quota.Tokens
	at    quota.Micros
}

func (a *agent) refilled(now quota.Micros, k quota.Key) *bucket {
	const share = 6 * quota.Token
	b := a.buckets[k]
	if b == nil {
		b = &bucket{lease: quota.Capacity{Rate: quota.Rate{Tokens: share, Per: 60 * quota.Second}, Burst: share}}
		a.buckets[k] = b
	}
	level, unspent := b.lease.Refill(b.level, now-b.at)
	b.level = level
	b.at = now - unspent
	return b
}

func (a *agent) decide(now quota.Micros, k quota.Key) {
	b := a.refilled(now, k)
	u := quota.Usage{Key: k, Window: 5 * time.Second, Largest: quota.Token, Burst: b.lease.Burst, Epoch: b.epoch}
	if b.level >= quota.Token {
		b.level -= quota.Token
		u.Admitted = quota.Token
	} else {
		u.Denied = quota.Token
	}
	u.Level = b.level
	a.next.Usage = append(a.next.Usage, u)
}

func (l *leasing) play(syncs int, keys []quota.Key) {
	for turn := range syncs {
		l.now += syncEvery
		for i := turn % syncsPerRequest; i < len(keys); i += syncsPerRequest {
			l.agents[l.regions[i%len(l.regions)]].decide(l.now, keys[i])
		}
		for _, name := range l.regions {
			l.sync(l.agents[name])
		}
		for l.planOnce() {
		}
	}
}

func (l *leasing) sync(a *agent) {
	req := &a.next
	req.Seq++
	if ops := l.term.Receive(l.now, l.ledger, *req); len(ops) > 0 {
		l.propose(ops)
	}
	resp := l.term.Answer(l.now, l.now, l.ledger, *req)
	req.Usage = req.Usage[:0]
	req.Applied = req.Applied[:0]
	req.Session = resp.Session
	req.Stored = resp.Receipt
	l.receive(a, resp)
}

func (l *leasing) planOnce() bool {
	ops, _, due := l.term.Next(l.now, l.ledger)
	if due {
		l.propose(ops)
	}
	for _, p := range l.term.Push(l.now, l.ledger) {
		l.receive(l.agents[p.Region], p.SyncResponse)
	}
	return due
}

func (l *leasing) propose(ops []ledger.Op) {
	l.term.Done(l.now, l.ledger, ops, l.apply(l.term.Batch(l.now, l.ledger, ops)).Errs)
}

func (l *leasing) receive(a *agent, resp quota.SyncResponse) {
	if resp.Config != nil {
		a.next.Config = resp.Config.Version
	}
	for _, next := range resp.Assignments {
		b := a.refilled(l.now, next.Key)
		if next.Epoch <= b.epoch {
			continue
		}
		level := b.level + next.Credit
		*b = bucket{lease: next.Lease, epoch: next.Epoch, level: min(level, next.Lease.Burst), at: b.at}
		applied := quota.Applied{Key: next.Key, Session: next.Session, Epoch: next.Epoch, Surrendered: level - b.level}
		a.next.Applied = append(a.next.Applied, applied)
		l.changes++
	}
}
