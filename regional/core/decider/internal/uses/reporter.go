package uses

import (
	"cmp"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

const (
	// reportAfter is how long usage waits for its report, unless a sync leaves before.
	reportAfter = time.Second
	// maxReported is how many keys a report has, in about 0.6 MB.
	maxReported = 32_768
	// shareSpan is the shortest window over which UncountedShare is computed.
	shareSpan = time.Minute
	// electionTail is for how long after a new leader's first answer usage can still be lost through its election: what
	// was admitted while that answer was awaited may be too old for the next report.
	electionTail = 5 * time.Second
)

// Reporter sends the usage of local-first rate limits to the leader, which keeps one global bucket for each key, and
// turns the answers into caps on the region's buckets. Keys travel as fingerprints, and amounts as refill time, so the
// leader needs no rules: 5 tokens of 10 a minute are 30 s. A report is never resent. It is not safe for concurrent use.
type Reporter struct {
	Counter *Counter

	// leader has the term, clock and fingerprint secret of the last answer, which arrived at receivedAt.
	leader     *quota.UseAnswer
	receivedAt time.Duration
	// sent is the usage in the last report, kept because the answer refers to keys by their index.
	sent []Use
	// sentKeys is the same as the leader has got it.
	sentKeys []quota.KeyUse
	watches  watches
	// older and newer are the counter's counts, less excused, at the beginnings of the last two spans.
	older, newer counts
	// excused is how many uncounted requests were lost through elections, and uncountedThen how many others there were
	// at the last answer. Answers until excuseUntil belong to an election.
	excused, uncountedThen int64
	excuseUntil            time.Duration
}

type counts struct {
	at                 time.Duration
	counted, uncounted int64
}

// Ceiling caps the region's bucket of a key: Level is what the global bucket had left when the report was sent. It is
// negative if the regions together have exceeded the limit.
type Ceiling struct {
	Key   quota.Key
	Limit quota.Capacity
	Level quota.Tokens
	// Refund is what the bucket gets back before it is capped: see watches.go.
	Refund quota.Tokens
}

// ceilingOf returns the ceiling of a bucket that needs some time to be full.
func ceilingOf(k quota.Key, limit quota.Capacity, untilFull quota.Micros) Ceiling {
	return Ceiling{Key: k, Limit: limit, Level: limit.Burst - refilledIn(limit, untilFull)}
}

// refilledIn returns what a limit refills in some time, without regard to its burst.
func refilledIn(limit quota.Capacity, d quota.Micros) quota.Tokens {
	tokens, _ := quota.Capacity{Rate: limit.Rate, Burst: quota.MaxTokens}.Refill(0, d)
	return tokens
}

// Due returns how long the next report may wait. ok is false if there is nothing to report.
func (r *Reporter) Due(now time.Duration) (wait time.Duration, ok bool) {
	keys, since := r.Counter.waiting(now)
	if keys >= maxReported/2 {
		return 0, true
	}
	return max(0, since+reportAfter-now), keys > 0
}

// Report drains the counter into a report. It drops the least used keys beyond maxReported, and everything before a
// leader's first answer, whose clock and secret a report needs. It returns nil if nothing is left to send.
func (r *Reporter) Report(now time.Duration) *quota.UseReport {
	r.Counter.uncounted.Add(requestsOf(r.sent)) // no answer has come
	all, since := r.Counter.take(now)
	r.sent = nil
	r.sentKeys = nil
	var watched []quota.KeyWatch
	if r.leader != nil {
		r.sent = mostUsed(all, maxReported)
		watched = r.watches.ask(now, r.leader.Now+quota.MicrosOf(now-r.receivedAt))
	}
	r.Counter.uncounted.Add(requestsOf(all[len(r.sent):]))
	if len(r.sent) == 0 && len(watched) == 0 {
		return nil
	}
	// Convert to the leader's clock. The last answer's transit time makes the usage seem older, never newer.
	report := &quota.UseReport{Term: r.leader.Term, Since: r.leader.Now + quota.MicrosOf(since-r.receivedAt)}
	report.Watched = watched
	report.Keys = make([]quota.KeyUse, len(r.sent))
	for i := range r.sent {
		u := &r.sent[i]
		report.Keys[i] = quota.KeyUse{
			Fingerprint: r.leader.Secret.Fingerprint(u.Key, u.Limit),
			Used:        u.refillTime(),
			Full:        quota.MicrosOf(max(0, u.FullAt-now)),
		}
	}
	r.sentKeys = report.Keys
	return report
}

// mostUsed moves the n keys that have used most of their bursts to the front, and returns them.
func mostUsed(all []Use, n int) []Use {
	if len(all) <= n {
		return all
	}
	part := func(u Use) float64 { return float64(max(u.Tokens, -u.Tokens)) / float64(u.Limit.Burst) }
	slices.SortStableFunc(all, func(a, b Use) int { return cmp.Compare(part(b), part(a)) })
	return all[:n]
}

// refillTime returns how long the limit needs to refill the tokens, below 0 for a refund.
func (u *Use) refillTime() quota.Micros {
	refill := quota.Capacity{Rate: u.Limit.Rate, Burst: quota.MaxTokens}
	if u.Tokens < 0 {
		t, _ := refill.TimeTo(0, -u.Tokens)
		return -t
	}
	t, _ := refill.TimeTo(0, u.Tokens)
	return t
}

// Receive processes the answer to the last report, and returns caps for the keys that other regions have used too, or
// have refunded.
func (r *Reporter) Receive(now time.Duration, a *quota.UseAnswer) (ceilings []Ceiling) {
	sent, sentKeys := r.acknowledge(now, a)
	ceilings = r.watches.receive(a, sentKeys)
	for _, b := range a.Behind {
		if b.Index >= len(sent) {
			continue
		}
		u := &sent[b.Index]
		ceilings = append(ceilings, ceilingOf(u.Key, u.Limit, b.Full))
		r.watches.noteLowered(watch{
			fingerprint: sentKeys[b.Index].Fingerprint, key: u.Key, limit: u.Limit,
			taken: b.Full - sentKeys[b.Index].Full, fullAt: a.Now + b.Full + quota.MaxUseAge, loweredAt: now,
		})
	}
	return ceilings
}

// ReceiveDebts is Receive for an agent that cannot reach its store. It returns only the caps below 0. Refunds are for
// the store, so it leaves them to a later answer.
func (r *Reporter) ReceiveDebts(now time.Duration, a *quota.UseAnswer) (debts []Ceiling) {
	sent, sentKeys := r.acknowledge(now, a)
	r.watches.receive(&quota.UseAnswer{Counted: a.Counted}, sentKeys)
	for _, b := range a.Behind {
		if b.Index >= len(sent) {
			continue
		}
		u := &sent[b.Index]
		if c := ceilingOf(u.Key, u.Limit, b.Full); c.Level < 0 {
			debts = append(debts, c)
		}
	}
	return debts
}

// acknowledge takes the leader's term and clock from an answer, and whether it has counted the last report. It returns
// that report's usage.
func (r *Reporter) acknowledge(now time.Duration, a *quota.UseAnswer) (sent []Use, sentKeys []quota.KeyUse) {
	sent = r.sent
	sentKeys = r.sentKeys
	r.sent = nil
	r.sentKeys = nil
	if r.leader == nil || r.leader.Term != a.Term {
		r.excuseUntil = now + electionTail
		r.watches = watches{} // a new leader knows nothing of their usage
	}
	r.leader = &quota.UseAnswer{Term: a.Term, Now: a.Now, Secret: a.Secret}
	r.receivedAt = now

	requests := requestsOf(sent)
	lost := requests
	if a.Counted {
		lost = min(requests, int64(a.Forgotten)) // a forgotten bucket had at least one request
	}
	r.Counter.counted.Add(requests - lost)
	r.Counter.uncounted.Add(lost)
	r.excuseElection(now)
	return sent, sentKeys
}

// excuseElection takes what was lost since the last answer out of UncountedShare, if the leader is new. That loss is
// over, and needs no operator. Under light traffic, four seconds of it would outweigh the rest of two minutes.
func (r *Reporter) excuseElection(now time.Duration) {
	_, uncounted := r.Counter.Counts()
	if now <= r.excuseUntil {
		r.excused = uncounted - r.uncountedThen
		r.older.uncounted = min(r.older.uncounted, r.uncountedThen)
		r.newer.uncounted = min(r.newer.uncounted, r.uncountedThen)
	}
	r.uncountedThen = uncounted - r.excused
}

// UncountedShare returns the part of the requests that the leader has not counted in the last minute or two, in parts
// per million. It leaves out those that were lost until a new leader answered. Call it with each sync.
func (r *Reporter) UncountedShare(now time.Duration) int64 {
	present := counts{at: now}
	present.counted, present.uncounted = r.Counter.Counts()
	present.uncounted -= r.excused
	if now-r.newer.at >= shareSpan {
		r.older = r.newer
		r.newer = present
	}
	uncounted := present.uncounted - r.older.uncounted
	if uncounted == 0 {
		return 0
	}
	return uncounted * quota.PPM / (uncounted + present.counted - r.older.counted)
}
