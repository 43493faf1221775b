package planner

import (
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/planner/internal/localfirst"
	"github.com/quorate/quorate/coordinator/quota"
)

// Local-first rates need no plan and no log. A term only counts what regions report of them: see localfirst.

// DefaultLocalFirstKeys is how many keys of local-first rates a leader remembers by default, in about 90 MB.
const DefaultLocalFirstKeys = 2_000_000

// localFirst is what a term keeps for local-first rates.
type localFirst struct {
	secret  quota.UseSecret
	buckets *localfirst.Buckets
}

// countedUse is an agent's last report, from its arrival until it is answered.
type countedUse struct {
	seq    uint64
	answer quota.UseAnswer
}

// SetLocalFirst gives the term a random secret for fingerprints, and says how many keys it may remember. Call it before
// the first sync. Without it, the secret is zero.
func (t *Term) SetLocalFirst(secret quota.UseSecret, maxKeys int) {
	t.localFirst = localFirst{secret: secret, buckets: localfirst.New(maxKeys)}
}

// LocalFirstKeys returns how many keys of local-first rates the term remembers.
func (t *Term) LocalFirstKeys() int { return t.localFirst.buckets.Len() }

// countUse counts the report of a sync, once. Only an agent that this term has answered can have made one for it.
func (t *Term) countUse(now quota.Micros, r *region, req quota.SyncRequest) {
	if req.Use == nil || req.Use.Term != t.number {
		return
	}
	a := r.agent(req.Agent)
	if a == nil || req.Seq <= a.use.seq {
		return
	}
	a.use = countedUse{req.Seq, t.localFirst.buckets.Count(now, r.name, req.Use)}
}

// answerUse returns the answer to the report of a sync, and what the agent needs for the next one.
func (t *Term) answerUse(now quota.Micros, l *ledger.Ledger, r *region, req quota.SyncRequest) *quota.UseAnswer {
	if !hasLocalFirstRates(l.Version()) {
		return nil
	}
	var answer quota.UseAnswer
	if a := r.agent(req.Agent); a != nil && a.use.seq == req.Seq {
		answer = a.use.answer
	}
	answer.Term = t.number
	answer.Now = now
	answer.Secret = t.localFirst.secret
	return &answer
}
