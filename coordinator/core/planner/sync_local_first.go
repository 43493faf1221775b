package planner

import (
	"maps"

	"github.com/quorate/quorate/coordinator/core/planner/internal/localfirst"
	"github.com/quorate/quorate/coordinator/quota"
)

// Local-first rate limits bypass planning and the log. A term only sums the reported usage; see package localfirst.

// DefaultLocalFirstKeys is the default number of local-first keys that a leader tracks. They take about 90 MB.
const DefaultLocalFirstKeys = 2_000_000

// localFirst is a term's state for local-first rate limits.
type localFirst struct {
	secret  quota.UseSecret
	buckets *localfirst.Buckets
}

// countedUse holds the result of an agent's last usage report until the response is sent.
type countedUse struct {
	seq    uint64
	at     quota.Micros
	answer quota.UseAnswer
}

// SetLocalFirst sets the term's random fingerprint secret and the maximum number of tracked keys. Call it before the
// first sync; otherwise the secret is zero.
func (t *Term) SetLocalFirst(secret quota.UseSecret, maxKeys int) {
	t.localFirst = localFirst{secret: secret, buckets: localfirst.New(maxKeys)}
}

// LocalFirstKeys returns the number of local-first keys that the term tracks.
func (t *Term) LocalFirstKeys() int { return t.localFirst.buckets.Len() }

// SpentTogether returns how many tokens the global bucket of a local-first key lacks, at most its burst. It is 0 unless
// several regions have used the key.
func (t *Term) SpentTogether(now quota.Micros, k quota.Key, limit quota.Capacity) quota.Tokens {
	untilFull := t.localFirst.buckets.UntilFull(now, t.localFirst.secret.Fingerprint(k, limit))
	spent, _ := limit.Refill(0, untilFull)
	return spent
}

// countUse applies a sync's usage report at most once, also that of an agent without its store. Only agents known to
// this term can have a valid report.
func (t *Term) countUse(now quota.Micros, r *region, req quota.SyncRequest) {
	if req.Use == nil || req.Use.Term != t.number {
		return
	}
	isKnown := r.agent(req.Agent) != nil || r.away[req.Agent] != nil
	if !isKnown || req.Seq <= r.uses[req.Agent].seq {
		return
	}
	store := localfirst.StoreCurrent
	switch {
	case req.StoreAway:
		store = localfirst.StoreAway
	case now-r.storeAwayAt < awayReportAge:
		store = localfirst.StoreBehind
	}
	maps.DeleteFunc(r.uses, func(_ string, u countedUse) bool { return now-u.at > t.timing.Lifetime() })
	if r.uses == nil {
		r.uses = map[string]countedUse{}
	}
	answer := t.localFirst.buckets.Count(now, r.name, store, req.Use)
	r.uses[req.Agent] = countedUse{seq: req.Seq, at: now, answer: answer}
}

// answerUse returns the response to a sync's usage report, including the parameters for the next report.
func (t *Term) answerUse(now quota.Micros, r *region, req quota.SyncRequest) *quota.UseAnswer {
	var answer quota.UseAnswer
	if counted := r.uses[req.Agent]; counted.seq == req.Seq {
		answer = counted.answer
	}
	answer.Term = t.number
	answer.Now = now
	answer.Secret = t.localFirst.secret
	return &answer
}
