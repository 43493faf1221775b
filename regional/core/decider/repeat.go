package decider

import (
	"hash/maphash"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/decider/internal/cache"
	"github.com/quorate/quorate/regional/core/demand"
	"github.com/quorate/quorate/regional/enforce"
)

// repeats remember requests that were paid from prefetched tokens. If the same request comes again,
// its rule, key and prefetched tokens need not be found again. That saves two thirds of the time (BenchmarkRepeat),
// and nothing else: the answer is the same without it. So the hash may have a random seed, and simulations can still be replayed.
//
// Only requests with one descriptor and one limit are remembered. In an application's own process,
// where the time counts, nearly all requests are like that. Each request has one slot, given by its
// hash. So there are at most maxRepeats requests of up to cache.MaxKey bytes: at most 4 MB with
// their names, usually a hundredth of it. For each key, one request is remembered at a time,
// because any number of values may share a key (share_threshold).
type repeats struct {
	until atomic.Int64 // when the last one is forgotten
	seed  maphash.Seed
	slots [maxRepeats]atomic.Pointer[repeat]
}

const (
	maxRepeats = 4096
	// repeatLife is how long a request is remembered. It is well below the time after which the cache drops
	// a key that nobody has looked for.
	repeatLife = time.Second
)

// repeat is what was found for a request. Only place changes.
type repeat struct {
	until    time.Duration
	domain   string
	entries  []rules.Entry
	sources  []rules.Source
	set      *rules.Set // the rules of its plan, which change when a temporary limit ends
	rule     *rules.Rule
	question question
	place    demand.Place
}

// slot returns the slot of a request, nil if it may not be remembered. If the entries of a request are
// in any order, their final order is not known before it is planned.
func (rs *repeats) slot(req *enforce.Request) *atomic.Pointer[repeat] {
	if rs == nil || len(req.Descriptors) != 1 || req.Settle || req.AnyOrder || req.Descriptors[0].Override != (rules.Override{}) {
		return nil
	}
	if req.Mode != enforce.CheckAndConsume {
		return nil
	}
	h := maphash.String(rs.seed, req.Domain)
	for _, e := range req.Descriptors[0].Entries {
		h = h*31 + maphash.String(rs.seed, e.Key)
		h = h*31 + maphash.String(rs.seed, e.Value)
	}
	return &rs.slots[h%maxRepeats]
}

// keep remembers a request that was paid from prefetched tokens.
func (rs *repeats) keep(t *task) {
	p, slot := &t.plan, rs.slot(&t.req)
	if slot == nil || len(p.questions) != 1 || p.hasAlternatives {
		return
	}
	d := &t.req.Descriptors[0]
	size := len(t.req.Domain) // the key may be shorter: it may have a digest for a value
	for i := range d.Entries {
		size += len(d.Entries[i].Key) + len(d.Entries[i].Value)
	}
	q := &p.questions[0]
	if size > cache.MaxKey || !q.copies.Reserve(t.now, repeatLife) {
		return
	}
	r := &repeat{
		until: t.now + repeatLife,
		set:   p.set, rule: p.claims[0].rule, question: *q,
		domain: strings.Clone(t.req.Domain), entries: slices.Clone(d.Entries), sources: slices.Clone(d.Sources),
	}
	for i := range r.entries {
		e := &r.entries[i]
		e.Key, e.Value = strings.Clone(e.Key), strings.Clone(e.Value)
	}
	slot.Store(r)
	rs.until.Store(int64(r.until))
}

// find returns what is remembered for a request, nil for nothing.
func (rs *repeats) find(now time.Duration, req *enforce.Request) *repeat {
	if rs == nil || int64(now) >= rs.until.Load() {
		return nil
	}
	slot := rs.slot(req)
	if slot == nil {
		return nil
	}
	r := slot.Load()
	if r == nil || now >= r.until || r.domain != req.Domain ||
		!slices.Equal(r.entries, req.Descriptors[0].Entries) || !slices.Equal(r.sources, req.Descriptors[0].Sources) {
		return nil
	}
	return r
}

// decideRepeat decides a request that is remembered and can be paid. Otherwise it reports false,
// nothing is charged, and the request must be planned.
func decideRepeat(e *Enforcer, now time.Duration, s *snapshot, req *enforce.Request, into *enforce.Decision) bool {
	r := s.repeats.find(now, req)
	if r == nil || r.set != e.rulesNow(s.Adoption) {
		return false
	}
	q := r.question
	q.ask.Cost = q.limit.Cost(cost(req, 0))
	if q.ask.Cost <= 0 || e.outage.HasDebts() || e.outage.IsCatchingUp(now) {
		return false
	}
	it := item{question: &q, state: fits, basis: e.basisAt(s.now())}
	if !q.copies.TrySpend(now, &q.ask, &it.v) {
		return false
	}
	observeCharge(&e.cfg, &it, &r.place)
	e.recordUsage(now, q.limit, &q.ask, &it.v)
	e.noteRepeat(now, &it)
	e.elsewhere.set(now, &it)
	*into = enforce.Decision{Statuses: append(into.Statuses[:0], it.status()), Prefetched: true}
	into.Statuses[0].Rule = r.rule
	return true
}
