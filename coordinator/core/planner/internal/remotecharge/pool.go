package remotecharge

import (
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// poolQueue has the attempts that pools pay, by an operation in the next round of the planner.
type poolQueue struct {
	queued, proposed []*attempt
	commitTime       quota.Micros
}

// maxSpends bounds the operations that charges add to a round.
const maxSpends = 1024

// AppendSpends appends the operations of a round. Their outcome must reach Committed before the next call.
func (r *Router) AppendSpends(ops []ledger.Op, now quota.Micros) []ledger.Op {
	q := &r.pool
	q.proposed = nil
	for _, a := range q.queued {
		c := a.charge
		if c.closed || now+q.commitTime > c.deadline || len(q.proposed) == maxSpends {
			r.finish(a, false)
			continue
		}
		q.proposed = append(q.proposed, a)
		ops = append(ops, a.spend())
	}
	q.queued = nil
	return ops
}

// withdraw takes back the attempts that are not proposed yet, because the last round may have leased their tokens.
func (q *poolQueue) withdraw() {
	for _, a := range q.queued {
		a.charge.attempt = nil
	}
	q.queued = nil
}

func (a *attempt) spend() ledger.Spend {
	c := a.charge
	return ledger.Spend{Region: c.from.Region, Session: c.ID.Session, Key: c.ID.Key, Tokens: c.ID.Cost}
}

// Committed takes the outcome of some operations. errs is nil if it is unknown, and then nothing counts as paid.
func (r *Router) Committed(ops []ledger.Op, errs []error) {
	q := &r.pool
	for i, op := range ops {
		spend, ok := op.(ledger.Spend)
		if !ok || len(q.proposed) == 0 {
			continue
		}
		a := q.proposed[0]
		q.proposed = q.proposed[1:]
		if errs == nil {
			r.doubtful++
		}
		r.finish(a, spend == a.spend() && errs != nil && errs[i] == nil)
	}
}

// NoteCommit takes how long a round took to commit.
func (r *Router) NoteCommit(took quota.Micros) {
	r.pool.commitTime = nextLatency(r.pool.commitTime, took)
}
