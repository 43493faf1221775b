package redisbucket

import (
	"context"

	"github.com/redis/go-redis/v9"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/allowance"
	"github.com/quorate/quorate/regional/enforce"
)

// refund is a charge to one bucket that must be given back: another partition has denied the request, or the request
// has not waited for the answer.
type refund struct {
	to     destination
	ask    bucket.Ask
	epoch  quota.Epoch
	at     quota.Micros // when it was charged, on the clock of its partition
	before quota.Tokens // its level before the charge
}

// undo takes back what one answer has charged for a request that is not admitted. It gives back the rates, and returns
// the strays for the budgets.
func (s *Store) undo(t *enforce.Take, a *answer) []allowance.Stray {
	s.refund(s.destinationOf(t), t.Asks, a)
	strays := a.abandonedCalls(t.Budgets)
	for i := range strays {
		strays[i].IsMarked = !t.Mark.IsZero()
	}
	return strays
}

// refund queues refunds for the buckets that an answer has charged, ahead of later requests. Nobody waits for them.
// Corrections (Settle) are not refunded, because their tokens were spent before.
func (s *Store) refund(to destination, asks []bucket.Ask, a *answer) {
	var list []refund
	for i := 0; a.admitted() && i < len(asks); i++ {
		ask, b := asks[i], &a.start[i]
		if ask.Cost > 0 && !ask.Settle && b.Holding != bucket.Allowed {
			before := b.Level - quota.Tokens(a.place)*ask.Cost
			list = append(list, refund{to: to, ask: ask, epoch: b.Epoch, at: a.now, before: before})
		}
	}
	if len(list) > 0 {
		s.queueOf(to.partition).giveBack(s, list)
	}
}

// giveBack lets the next flush carry refunds. If the batch queue is full, because its node does not answer,
// they are lost.
func (l *batchQueue) giveBack(s *Store, refunds []refund) {
	l.mu.Lock()
	if l.closed || len(l.refunds) >= maxWaiting {
		l.mu.Unlock()
		s.metrics.failed("refund", "queue_full")
		return
	}
	l.refunds = append(l.refunds, refunds...)
	idle := l.claimFlush(s)
	l.mu.Unlock()
	if idle {
		go l.run(s) // ends when nobody waits any more
	}
}

// sendRefunds sends refunds in one round trip. One that fails is lost, the safe side.
func (s *Store) sendRefunds(refunds []refund) {
	ctx := context.Background()
	var cmds []redis.Cmder
	var partitions []int
	for len(refunds) > 0 {
		to, n := refunds[0].to, 1
		for n < len(refunds) && n < maxCallBuckets && refunds[n].to == to {
			n++
		}
		if aim, err := s.aim(to); err == nil { // an old incarnation would refuse them
			cmds = append(cmds, newInts(ctx, s.refundWords(aim, refunds[:n])))
			partitions = append(partitions, to.partition)
		}
		refunds = refunds[n:]
	}
	if len(cmds) > 0 {
		s.sendCalls(ctx, "refund", partitions, cmds)
	}
}

// refundWords returns the call of refund.lua for refunds with one destination.
func (s *Store) refundWords(aim target, refunds []refund) []any {
	keys := []string{aim.state}
	argv := []any{aim.incarnation, refunds[0].to.config}
	for i := range refunds {
		r := &refunds[i]
		sh := share{standing: r.ask.Standing, mode: r.ask.Mode}
		keys = append(keys, aim.bucket.of(r.ask.Key))
		argv = append(argv, int64(r.ask.Cost), uint64(r.epoch), int64(r.at), int64(r.before),
			string(sh.append(nil, aim.later)))
	}
	if aim.region != "" {
		argv = append(argv, aim.region)
	}
	return evalsha(s.scripts.refund, keys, argv)
}
