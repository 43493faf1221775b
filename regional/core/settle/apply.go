package settle

import (
	"context"
	"errors"
	"slices"
	"strconv"

	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
	"github.com/quorate/quorate/regional/enforce"
)

// With one partition, an attempt is a single take with a shared mark. In a Redis Cluster it is a take for each
// partition in which it has keys, each with a mark of that partition. All attempts of an id must begin in one place, or
// two with different numbers could each win a part:
//
//	an anchored reservation   the partition of its first account
//	any other id              a shared mark without amounts, its intent

// Plan is a decider.Settlement.
type Plan interface {
	Incarnation() string
	Partitions() usage.Set
	Take(ctx context.Context, partition int, mark enforce.Mark) (enforce.TakeResult, error)
	End(ctx context.Context, into *enforce.Decision)
}

// unansweredTake is a take that may have written its mark and charged budgets.
type unansweredTake struct {
	stray       allowance.Stray
	mark        enforce.Mark
	incarnation string
}

// maxPlans is how often an attempt is planned before it is deferred, if the store finds each plan stale.
const maxPlans = 3

var (
	errRestoring = errors.New("agents are restoring their marks")
	errDenied    = errors.New("the store has denied a settlement")
)

// apply tries an attempt. If the outcome is settled, into has the decision. If it is deferred, it is safe to call apply
// again once a.unanswered is nil. The error says why it is deferred or rejected.
func (s *Settler) apply(ctx context.Context, a *attempt, into *enforce.Decision) (outcome string, err error) {
	for range maxPlans {
		var p Plan
		p, err = s.cfg.Plan(a.req, s.cfg.Marks.Partitions())
		if errors.Is(err, enforce.ErrStoreDown) {
			break
		}
		if err != nil {
			return rejected, err
		}
		outcome, err = s.follow(ctx, a, p)
		if outcome == settled {
			p.End(ctx, into)
		} else {
			p.End(ctx, nil)
		}
		if !errors.Is(err, enforce.ErrStale) {
			return outcome, err
		}
	}
	return deferred, err
}

// follow makes the store calls of a plan.
func (s *Settler) follow(ctx context.Context, a *attempt, p Plan) (outcome string, err error) {
	if s.awaitsMarks() {
		return deferred, errRestoring
	}
	for _, m := range a.earlier {
		if outcome, err := s.claim(ctx, m, m.Value); outcome != settled {
			return outcome, err
		}
	}
	if s.cfg.Marks.Partitions() == 1 {
		return s.take(ctx, a, p, 0, a.mark.in(enforce.SharedMark))
	}
	order := slices.Collect(p.Partitions().Each())
	if a.isAnchored && len(a.req.Accounts) > 0 {
		anchor := usage.ShardOf(a.req.Accounts[0].Key) % s.cfg.Marks.Partitions()
		order = slices.DeleteFunc(order, func(partition int) bool { return partition == anchor })
		return s.takeEach(ctx, a, p, slices.Insert(order, 0, anchor))
	}
	if len(order) == 0 && a.intent == "" {
		return s.take(ctx, a, p, 0, a.mark.in(enforce.SharedMark))
	}
	if a.intent == "" {
		a.intent = intentOf(a, p)
	}
	if outcome, err := s.claim(ctx, a.mark, a.intent); outcome != settled {
		return outcome, err
	}
	return s.takeEach(ctx, a, p, order)
}

// intentOf returns a value that is the same for all attempts which may complete each other. Without accounts, the rules
// choose the budgets. An edit can move those to a partition that lacks the mark, so the value names the partitions.
func intentOf(a *attempt, p Plan) string {
	intent := a.mark.Value[:contentsLength] + "*"
	if a.req.Accounts == nil {
		intent += strconv.FormatUint(uint64(p.Partitions()), 36)
	}
	return intent
}

// claim writes a shared mark without amounts. The outcome is settled if the name of m has that value now.
func (s *Settler) claim(ctx context.Context, m mark, value string) (outcome string, err error) {
	first, err := s.cfg.Marks.Mark(ctx, []enforce.Mark{{Name: m.Name, Value: value, Partition: enforce.SharedMark}})
	switch {
	case err != nil:
		return deferred, err
	case first[0] == value:
		return settled, nil
	}
	return m.outcomeOf(first[0]), nil
}

// takeEach visits some partitions of a Redis Cluster in turn. The outcome is settled if it has charged any of them.
func (s *Settler) takeEach(ctx context.Context, a *attempt, p Plan, order []int) (outcome string, err error) {
	outcome = repeated
	for _, partition := range order {
		last, err := s.take(ctx, a, p, partition, a.mark.in(partition))
		if last == deferred || last == different {
			return last, err
		}
		if outcome != settled && last != repeated {
			outcome = last
		}
	}
	return outcome, nil
}

// take charges the keys of one partition, unless the store has the mark.
func (s *Settler) take(ctx context.Context, a *attempt, p Plan, partition int, m enforce.Mark) (string, error) {
	if !p.Partitions().Has(partition) {
		return s.takeNothing(ctx, a, p, m)
	}
	a.hasSentTake = true
	res, err := p.Take(ctx, partition, m)
	switch {
	case err != nil:
		if len(res.Strays) > 0 {
			a.unanswered = &unansweredTake{res.Strays[0], m, p.Incarnation()}
		}
		return deferred, err
	case res.Admitted:
		s.keep(m, p.Incarnation())
		return settled, nil
	case res.Marked == "":
		return deferred, errDenied
	}
	return a.mark.outcomeOf(res.Marked), nil
}

// takeNothing is take for a partition in which the settlement has no keys. The mark still uses up its id.
func (s *Settler) takeNothing(ctx context.Context, a *attempt, p Plan, m enforce.Mark) (string, error) {
	first, err := s.cfg.Marks.Mark(ctx, []enforce.Mark{m})
	switch {
	case err != nil:
		return deferred, err
	case first[0] == m.Value:
		s.keep(m, p.Incarnation())
		return settled, nil
	}
	return a.mark.outcomeOf(first[0]), nil
}

// resolveUnanswered finds out what became of the unanswered takes of the waiting attempts. It comes before all else in
// a Retry, because the marks of those that have run may have to be restored.
func (s *Settler) resolveUnanswered(ctx context.Context) {
	failures := 0
	for _, a := range s.withUnanswered() {
		if failures >= maxFailures || ctx.Err() != nil {
			return
		}
		u := a.unanswered
		hasRun, err := s.cfg.Resolve(ctx, u.stray)
		if err != nil {
			failures++
			continue
		}
		failures = 0
		a.unanswered = nil
		if hasRun {
			s.keep(u.mark, u.incarnation)
		}
	}
}

func (s *Settler) withUnanswered() (all []*attempt) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, a := range s.queue {
		if a.unanswered != nil {
			all = append(all, a)
		}
	}
	return all
}
