package settle

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
	"github.com/quorate/quorate/regional/enforce"
)

// The reasons why Settle has settled nothing.
var (
	// ErrRepeated: another attempt has settled the same.
	ErrRepeated = errors.New("already settled")
	// ErrDifferent: another attempt has settled something else under the same id.
	ErrDifferent = errors.New("this reservation or Idempotency-Key was already settled with different numbers or " +
		"values; nothing has changed")
	// ErrDeferred: the store does not answer. Retry goes on trying.
	ErrDeferred = errors.New("settlement is deferred until Redis recovers")
	// ErrFull: the store does not answer, and the queue of deferred settlements is full.
	ErrFull = fmt.Errorf("the region's Redis is unavailable and this agent has already queued %d MiB of "+
		"settlements: retry later", maxDeferredBytes>>20)
)

// The outcomes of an attempt. A deferred one has a second outcome when it ends, and refused is ErrFull.
const (
	settled   = "settled"
	repeated  = "repeated"
	different = "different"
	deferred  = "deferred"
	refused   = "refused"
	// own means that the store has the attempt's own mark, from an earlier try or from the adopter of its copy. It is not
	// counted.
	own = "own"
	// rejected means that the request is invalid. It is not counted either.
	rejected = "rejected"
)

const (
	// maxDeferredBytes bounds the attempts that wait for the store: about 60,000 of the usual size.
	maxDeferredBytes = 32 << 20
	// MaxDeferral is how long they wait before they go to the coordinators. If those cannot take them, they wait on, for
	// usage.KeepDeferred in all.
	MaxDeferral = 600 * quota.Second
	// RetryEvery is the pause between two calls of Retry.
	RetryEvery = quota.Second / 4
	// maxFailures in a row end a Retry. One is not enough, because only a part of a Redis Cluster may be down.
	maxFailures = 16
)

// Config sets up a Settler. Fields are required unless they say otherwise. Only those with a context may block.
type Config struct {
	Marks enforce.Marks
	// Plan is decider.Enforcer.PlanSettlement.
	Plan func(r enforce.Request, partitions int) (Plan, error)
	// Apply decides a request without a mark.
	Apply func(ctx context.Context, r enforce.Request) (enforce.Decision, error)
	// Resolve and Release are ResolveMarked and ReleaseMarked of allowance.Reporter. They are nil without budgets.
	Resolve func(context.Context, allowance.Stray) (hasRun bool, err error)
	Release func(allowance.Stray)
	// Incarnation returns that of the store as the agent has last read it, or "" before that.
	Incarnation func() string
	// StoreIsDown is decider.Enforcer.StoreIsDown, and Agents returns how many agents the region has, at least 1.
	StoreIsDown func() bool
	Agents      func() int
	// RefundRates is decider.Enforcer.RefundRates, and Agent this agent's name in Request.ChargedBy. Without them, all
	// refunds wait for the store.
	RefundRates func(enforce.Request) bool
	Agent       string
	// CreditRefund is allowance.Reporter.CreditRefund. It may be nil.
	CreditRefund func(quota.Key, quota.Tokens)
	// HandOver takes attempts to the coordinators, and is called only after MayHandOver has agreed. Both may be nil.
	MayHandOver func() bool
	HandOver    func([]usage.Deferred)
	// MayCopy reports whether HandOver should also get early copies: see copy.go. It may be nil.
	MayCopy func() bool
	// MayAdopt reports whether Plan has the rules that it needs for a handed-over settlement. It may be nil.
	MayAdopt func() bool
	// Conceal is decider.Enforcer.Conceal. Without it, settlements are handed over with their secrets.
	Conceal func(enforce.Request) enforce.Request
	// Now reads a monotonic clock, and Wall the Unix time.
	Now, Wall func() quota.Micros
	Rand      func() uint64
	// Count is called with each outcome: settled, repeated, different, deferred or refused.
	Count func(outcome string)
	// Wake signals the retry loop that the settler has become Busy.
	Wake func()
	// Finished is called with the id of each adopted settlement that the settler is done with.
	Finished func(id uint64)
}

// Settler applies each settlement id once in a region. While the store is unavailable, it queues settlements for Retry.
// It is safe for concurrent use, but only one loop may call Retry and Leave.
type Settler struct {
	cfg Config

	mu sync.Mutex
	// queue has the attempts that have no answer of the store, and adopted the ids of the adopted ones among them.
	queue   []*attempt
	adopted map[uint64]bool
	bytes   int
	// refunded has the attempts of queue that have refunded early here, by the name of their mark.
	refunded map[string]*attempt
	kept     keptMarks
}

// New returns a settler. Call Retry while it is Busy.
func New(cfg Config) *Settler {
	if cfg.Conceal == nil {
		cfg.Conceal = func(req enforce.Request) enforce.Request { return req }
	}
	return &Settler{cfg: cfg, adopted: map[uint64]bool{}, refunded: map[string]*attempt{}}
}

// Settle applies the settlement req, unless the region has seen its id. req must be valid, and the settler may keep it.
// ctx bounds the wait for the store, after which the settlement is deferred.
func (s *Settler) Settle(ctx context.Context, id string, req enforce.Request) (enforce.Decision, error) {
	a := s.newAttempt(id, req)
	if s.repeatsEarlyRefund(a) {
		s.cfg.Count(repeated)
		return enforce.Decision{}, ErrDeferred
	}
	arrived := s.cfg.Wall()
	var d enforce.Decision
	outcome, err := s.apply(ctx, a, &d)
	if outcome != deferred {
		return d, cmp.Or(err, s.finish(ctx, a, outcome))
	}
	a.chargedHere = !a.hasSentTake && s.mayHaveCharged(&req)
	a.req.Reserved = cmp.Or(req.Reserved, arrived) // without a reservation, it is about what was charged until now
	if !s.enqueue(a) {
		s.cfg.Count(refused)
		return enforce.Decision{}, ErrFull
	}
	s.cfg.Count(deferred)
	return enforce.Decision{}, ErrDeferred
}

// finish ends an attempt that is not deferred. If it has lost the mark, it reverses the early refund.
func (s *Settler) finish(ctx context.Context, a *attempt, outcome string) error {
	defer s.withdrawOffsets(a)
	switch {
	case outcome == rejected:
		return nil
	case outcome == settled, outcome == own && a.arrivedHere():
		s.cfg.Count(settled)
		return nil
	case outcome == different:
		s.cfg.Count(different)
		return cmp.Or(s.reverseEarlyRefund(ctx, a), ErrDifferent)
	}
	s.cfg.Count(repeated)
	return cmp.Or(s.reverseEarlyRefund(ctx, a), ErrRepeated)
}

// enqueue defers an attempt. It returns false if the queue is full, or already has this adopted settlement. A full
// queue still takes an attempt with an unanswered take, which has to be resolved.
func (s *Settler) enqueue(a *attempt) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	isFull := s.bytes+a.bytes > maxDeferredBytes
	if isFull && a.unanswered == nil || s.adopted[a.adopted] {
		return false
	}
	s.refundEarly(a)
	s.queue = append(s.queue, a)
	s.bytes += a.bytes
	if a.adopted != 0 {
		s.adopted[a.adopted] = true
	}
	s.cfg.Wake()
	return true
}

// Waiting returns how many attempts wait for the store.
func (s *Settler) Waiting() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.queue)
}

// Busy reports whether Retry has work: attempts that wait, or marks to restore.
func (s *Settler) Busy() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.queue) > 0 || s.kept.isRestoring()
}

// Retry restores lost marks, and tries each waiting attempt once, while the store answers. It returns how many it has
// dropped because they have waited for usage.KeepDeferred, and why others were refused.
func (s *Settler) Retry(ctx context.Context) (dropped int, refusals []error) {
	s.handOver()
	s.resolveUnanswered(ctx)
	s.restoreMarks(ctx)
	failures := 0
	for n := s.Waiting(); n > 0 && failures < maxFailures && ctx.Err() == nil; n-- {
		a := s.first()
		if s.cfg.Now()-a.began > usage.KeepDeferred {
			if a.adopted == 0 { // the coordinators offer the others again
				dropped++
			}
			s.giveUp(a)
			continue
		}
		if a.unanswered != nil || s.awaitsCharge(a) {
			s.rotateQueue(false)
			continue
		}
		outcome, err := s.apply(ctx, a, new(enforce.Decision))
		if outcome == deferred {
			failures++
			s.rotateQueue(false)
			continue
		}
		failures = 0
		if err := cmp.Or(err, s.finish(ctx, a, outcome)); err != nil && !errors.Is(err, ErrRepeated) {
			refusals = append(refusals, err)
		}
		s.rotateQueue(true)
		if a.adopted != 0 {
			s.cfg.Finished(a.adopted)
		}
	}
	return dropped, refusals
}

// giveUp drops the first attempt of the queue, whatever the store has done with it.
func (s *Settler) giveUp(a *attempt) {
	if a.unanswered != nil {
		s.cfg.Release(a.unanswered.stray)
	}
	s.rotateQueue(true)
}

func (s *Settler) first() *attempt {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.queue[0]
}

// rotateQueue drops the first attempt if it has ended, and otherwise moves it to the back.
func (s *Settler) rotateQueue(ended bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	a := s.queue[0]
	s.queue[0] = nil
	s.queue = s.queue[1:]
	if !ended {
		s.queue = append(s.queue, a)
		return
	}
	s.release(a)
}

// release forgets an attempt that has left the queue. The caller holds the lock.
func (s *Settler) release(a *attempt) {
	s.bytes -= a.bytes
	delete(s.adopted, a.adopted)
	if name := a.mark.Name; s.refunded[name] == a {
		delete(s.refunded, name)
	}
}
