package ledger

import (
	"maps"

	"github.com/quorate/quorate/coordinator/quota"
)

// gap marks a limit whose history is incomplete: the journal lacks edits under which its keys may have spent tokens
// that have not refilled yet. The journal was full, or the rules were too complex to compare, or the edits are older
// than the cluster's upgrade.
//
// While a gap is open, a replay cannot compute a new account, so that gets a safe value instead. Say 3,000 an hour is
// lowered to 100, and the full journal drops that edit a minute later. For the rest of the hour, the limit's new pools
// start empty. That can deny too much, but never admits too much. For edits before the upgrade, see capByGuess.
//
// Gaps are indexed by the name that the limit had at the journal's first step.
type gap struct {
	version uint64       // of the last such edit
	at      quota.Micros // when their rollouts last made a step
	lasts   quota.Micros
	// isGuessed says that all these edits are older than the upgrade, so that frozen_unseen.go has followed them.
	isGuessed bool
}

// everyLimit names the gap that concerns all limits. It opens when the journal has to drop a step that changed the
// regions' weights, or removed a region.
var everyLimit = limitName{}

// knowledge says whether a key's timeline is complete, and if not, what a new account can assume instead.
type knowledge int

const (
	known   knowledge = iota // nothing of it matters
	guessed                  // the accounts of unseen keys have an estimate
	unknown                  // all tokens may be spent
)

func (j *journal) knowledgeOf(limit limitName, clock quota.Micros) knowledge {
	g, ok := j.gaps[limit]
	switch {
	case !ok || clock >= g.at+g.lasts:
		return known
	case g.isGuessed:
		return guessed
	}
	return unknown
}

// join returns a gap that stands for the edits of both.
func (g gap) join(other gap) gap {
	return gap{
		version:   max(g.version, other.version),
		at:        max(g.at, other.at),
		lasts:     max(g.lasts, other.lasts),
		isGuessed: g.isGuessed && other.isGuessed,
	}
}

// widenGap opens a gap for a limit, or merges g into the one that it has.
func (j *journal) widenGap(limit limitName, g gap) {
	if old, ok := j.gaps[limit]; ok {
		g = g.join(old)
		j.count(old.encode(limit), -1)
	}
	if j.gaps == nil {
		j.gaps = map[limitName]gap{}
	}
	j.gaps[limit] = g
	j.count(g.encode(limit), 1)
}

// leaveGaps is called before trim drops a step. It opens a gap for each limit that the step has changed, unless that
// limit has refilled since, or its keys were new. A per-key limit has no gap of its own, and opens that of its rule.
func (j *journal) leaveGaps(s *step, clock quota.Micros) {
	if s.scope == allShares && clock < s.now.clock+s.lasts {
		j.widenGap(everyLimit, gap{at: s.now.clock, lasts: s.lasts})
	}
	for _, c := range s.changes {
		g := gap{version: s.version, at: s.lastStepAt(), lasts: c.lasts}
		switch {
		case j.isOver(g, clock):
		case c.limit.isOwn():
			j.widenGap(c.ruleLimit(), g)
		case c.was != nil: // new keys have spent nothing
			j.widenGap(c.limit, g)
		}
	}
}

func (j *journal) isOver(g gap, clock quota.Micros) bool {
	return j.timeLeft(g.version, g.at, g.lasts, clock) == 0
}

// renewGaps restarts the countdown of each gap whose rollout a step advances. A region that returns from a long
// partition, for example, may have spent by the old limit until now.
func (j *journal) renewGaps(s *step) {
	for limit, g := range j.gaps {
		if s.from < g.version {
			g.at = s.now.clock
			j.widenGap(limit, g)
		}
	}
}

// closeGaps deletes the gaps that are over. If only the last step is left, no key can lead back to a removed limit, so
// it deletes those too. That bounds the gaps, since they count towards the journal's size.
func (j *journal) closeGaps(clock quota.Micros) {
	if len(j.gaps) == 0 {
		return
	}
	var unreachable map[limitName]gap
	if len(j.steps) == 1 {
		unreachable = maps.Clone(j.gaps)
		delete(unreachable, everyLimit)
		for r, l := range j.config.leasedRates {
			delete(unreachable, nameOf(r, l))
		}
	}
	for limit, g := range j.gaps {
		if _, isUnreachable := unreachable[limit]; isUnreachable || j.isOver(g, clock) {
			j.count(g.encode(limit), -1)
			delete(j.gaps, limit)
		}
	}
}
