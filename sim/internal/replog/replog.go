// Package replog is a simulated replicated log. It replaces Raft: one sequence of entries that
// every node applies in order. Commits take time, proposals are lost, outcomes remain unknown, and
// leaders change.
//
// It keeps two rules of Raft on which the protocol relies. An entry of a deposed leader may still
// be committed until the next leader has begun its term, but not later. A leader begins its term
// only after it has applied all committed entries.
package replog

import (
	"math/rand/v2"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/vclock"
)

// Faults are the faults of a log.
type Faults struct {
	// Commit is how long a commit takes. A random time up to CommitJitter is added.
	Commit, CommitJitter quota.Micros
	// Lost is the probability that a proposal is not committed. Unknown is the probability that it
	// is committed, but the leader does not learn it.
	Lost, Unknown float64
}

// Log is the log. It is not safe for concurrent use.
type Log struct {
	loop    *vclock.Loop
	rand    *rand.Rand
	faults  Faults
	entries []ledger.Batch // after the forgotten ones
	forgot  uint64         // how many of the first entries were forgotten
	term    uint64         // the newest
	serving uint64         // the newest term that has begun
	stalled quota.Micros   // until then nothing is committed
	// faultsSetAt is the time of the last SetFaults.
	faultsSetAt quota.Micros

	// Committed is called after each commit, before the proposer gets the result.
	Committed func(index uint64, b ledger.Batch)
	// Counts of proposals, by result.
	Proposals, LostOnes, UnknownOnes, Stale int
}

// New returns an empty log.
func New(loop *vclock.Loop, r *rand.Rand, f Faults) *Log {
	return &Log{loop: loop, rand: r, faults: f, Committed: func(uint64, ledger.Batch) {}}
}

// SetFaults changes the faults for new proposals.
func (l *Log) SetFaults(f Faults) {
	l.faults = f
	l.faultsSetAt = l.loop.Now()
}

// hasHealed reports whether no stall may begin any more. A proposal draws its faults when it is made, so a backlog
// would otherwise go on stalling the disk long after the faults have ended.
func (l *Log) hasHealed() bool {
	return l.faults.Unknown == 0 && l.loop.Now() > l.faultsSetAt+LongestStall
}

// Stall delays all commits until d from now.
func (l *Log) Stall(d quota.Micros) { l.stalled = l.loop.Now() + d }

// StalledUntil returns the end of the latest stall, before which nothing is committed. It is 0 if there was none.
func (l *Log) StalledUntil() quota.Micros { return l.stalled }

// Len returns the index of the last entry; the first has index 1.
func (l *Log) Len() uint64 { return l.forgot + uint64(len(l.entries)) }

// Entry returns the entry with an index. It must not be forgotten.
func (l *Log) Entry(index uint64) ledger.Batch { return l.entries[index-1-l.forgot] }

// Forget frees the memory of all entries up to an index, like Raft after a snapshot.
func (l *Log) Forget(index uint64) {
	if index > l.forgot {
		l.entries, l.forgot = l.entries[index-l.forgot:], index
	}
}

// Term returns the newest term.
func (l *Log) Term() uint64 { return l.term }

// Elect starts a new term and returns its number. Until Begin, entries of the term before may still
// be committed.
func (l *Log) Elect() uint64 {
	l.term++
	return l.term
}

// Begin begins a term when its leader has applied all entries. It returns false if the term is
// already over.
func (l *Log) Begin(term uint64) bool {
	if term != l.term {
		return false
	}
	l.serving = term
	return true
}

// Leads reports whether a term is the newest. Its leader cannot know this by itself.
func (l *Log) Leads(term uint64) bool { return term == l.term }

// Append commits an entry at once, for example the first one.
func (l *Log) Append(b ledger.Batch) {
	l.entries = append(l.entries, b)
	l.Committed(l.Len(), b)
}

// LongestStall is how long an entry can be committed after its outcome has counted as unknown.
const LongestStall = 6 * quota.Second

// Propose commits a batch of the leader of b.Term after a while, or loses it. Then it calls done
// with the index, or with 0 if the proposer does not learn the outcome.
func (l *Log) Propose(b ledger.Batch, done func(index uint64)) {
	l.Proposals++
	lost := l.faults.Lost > 0 && l.rand.Float64() < l.faults.Lost
	unknown := l.faults.Unknown > 0 && l.rand.Float64() < l.faults.Unknown
	d := l.faults.Commit
	if l.faults.CommitJitter > 0 {
		d += quota.Micros(l.rand.Int64N(int64(l.faults.CommitJitter) + 1))
	}
	var commit func()
	commit = func() {
		if l.stalled > l.loop.Now() {
			l.loop.After(l.stalled-l.loop.Now(), commit) // after the entry before it
			return
		}
		switch {
		case lost || b.Term < l.serving:
			l.LostOnes++
			done(0)
			return
		case b.Term < l.term:
			// The leader is deposed, and the next one has not begun: either is possible.
			l.Stale++
			if l.rand.IntN(2) == 0 {
				l.Append(b)
			}
			done(0)
			return
		}
		if !unknown {
			l.Append(b)
			done(l.Len())
			return
		}
		l.UnknownOnes++
		if l.rand.IntN(4) > 0 || l.hasHealed() {
			l.Append(b)
			done(0)
			return
		}
		// The disk stalls, and the proposer does not wait for it. Later entries come after this one.
		done(0)
		stall := quota.Micros(l.rand.Int64N(int64(LongestStall)))
		l.Stall(stall)
		l.loop.After(stall, func() {
			if b.Term == l.term {
				l.Append(b)
			}
		})
	}
	l.loop.After(d, commit)
}
