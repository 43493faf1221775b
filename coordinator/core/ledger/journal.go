package ledger

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// maxJournalBytes bounds the journal. That is enough for about 100,000 changed limits.
const maxJournalBytes = 32 << 20

// journal is a log of the recent edits and of their rollouts. It is replayed to compute the pool of a new account.
//
// A key has no account until a region needs a lease, so the ledger does not see what it spends of its standing shares.
// When an edit shrinks those, the pool gains their capacity, but must not gain their tokens. Say the shares of a limit
// of 100 shrink from 90 to 30. The pool's burst grows from 10 to 70, but the key may just have spent 90, so the pool
// keeps its 10 tokens and has to refill.
//
// So a new account is what it would be if its key had had one all along, without leases:
//
//   - journal.go records which configurations the regions were using, and journal_change.go what an edit changed.
//   - journal_replay.go follows one key back through the changes, and replays their steps.
//   - journal_gap.go covers what the journal does not know, and journal_record.go is its stored form.
//
// An edit is dropped when all regions have adopted it and its limits have refilled.
type journal struct {
	// steps are numbered consecutively. The first is only the baseline for the second, and has no changes. There are none
	// before quota.StrictVersion.
	steps []*step
	gaps  map[limitName]gap
	// windows has, by period, the start of the latest fixed window in which a key got an account.
	windows map[quota.Micros]quota.Micros

	// The other fields follow from those above, and from the roster.
	edits    []*step // the steps that have changes
	general  []*step // the steps that concern all keys
	byLimit  map[limitName]*changeIndex
	byFilter map[uint16]int // how many changes there are for each limitName.filter
	config   *Config        // the newest one at the last step
	roster   *roster        // of the last step
	bytes    int
	sum      uint64 // of the digests of all records
	replays  replayCache
}

func (j *journal) hasBegun() bool { return len(j.steps) > 0 }
func (j *journal) last() *step    { return j.steps[len(j.steps)-1] }

// before returns the step before s.
func (j *journal) before(s *step) *step { return j.steps[s.number-j.steps[0].number-1] }

// isAdopted reports whether the rollout of a version is complete: no region can be using an older configuration.
func (j *journal) isAdopted(version uint64) bool { return j.last().oldest >= version }

// note appends a step for a change of the roster, and drops the steps that have expired. For used, see splitChange.
func (j *journal) note(ro *roster, now moment, used bool) {
	s := newStep(ro, now, used, j.windows)
	if j.hasBegun() {
		s.number = j.last().number + 1
		s.compare(j.roster, ro)
		j.renewGaps(s)
		if j.config != ro.current() {
			s.changes = j.changesOf(j.config, ro.current(), now.clock)
		}
	}
	j.add(s)
	j.config = ro.current()
	j.roster = s.decodeRoster()
	j.trim(now.clock, maxJournalBytes)
}

// add appends a step, and adds it to the rollout of each edit that it advances.
func (j *journal) add(s *step) {
	j.steps = append(j.steps, s)
	s.record = s.encode()
	j.count(s.record, 1)
	if s.scope != editedKeys {
		j.general = append(j.general, s)
	}
	if len(s.changes) > 0 {
		j.edits = append(j.edits, s)
	}
	s.keepUntil = s.now.clock + s.lasts
	for i, c := range s.changes {
		c.edit = s
		c.order = i
		s.longest = max(s.longest, c.lasts)
		j.addChange(c)
	}
	var lasts quota.Micros
	for _, edit := range slices.Backward(j.edits) {
		if edit.version <= s.from {
			break
		}
		// While rollouts overlap, a later edit cannot be replayed without the earlier ones.
		lasts = max(lasts, edit.longest)
		edit.keepUntil = max(edit.keepUntil, s.now.clock+lasts)
		edit.rollout = append(edit.rollout, s)
	}
}

// trim drops the oldest steps while they have expired, or the journal has more than maxBytes. A step that has to go
// early leaves gaps.
func (j *journal) trim(clock quota.Micros, maxBytes int) {
	for len(j.steps) > 1 {
		s := j.steps[1]
		matters := clock < s.keepUntil || len(s.changes) > 0 && !j.isAdopted(s.version)
		if matters && j.bytes <= maxBytes {
			break
		}
		j.leaveGaps(s, clock)
		j.beginWith(s)
	}
	j.closeGaps(clock)
	j.replays.clear()
}

// beginWith drops the first step, and makes the second one, s, the baseline.
func (j *journal) beginWith(s *step) {
	j.count(j.steps[0].record, -1)
	j.general = withoutFirst(j.general, j.steps[0])
	j.steps = withoutFirst(j.steps, j.steps[0])
	j.edits = withoutFirst(j.edits, s)
	for _, c := range s.changes {
		j.removeChange(c)
	}
	s.changes = nil
	s.rollout = nil
}

// withoutFirst removes v from a queue if it is at the front.
func withoutFirst[T any](queue []*T, v *T) []*T {
	if len(queue) == 0 || queue[0] != v {
		return queue
	}
	queue[0] = nil // for the garbage collector
	return queue[1:]
}

// noteWindow records that the fixed window of a new account has begun. The ledger has no wall clock, so it learns this
// only from the keys that regions ask for.
func (j *journal) noteWindow(a *Account) {
	per := a.Capacity().Rate.Per
	if !j.hasBegun() || a.Window <= j.windows[per] {
		return
	}
	windows := map[quota.Micros]quota.Micros{per: a.Window} // steps share the old map
	for other, start := range j.windows {
		if other != per && start+beginsAfter(other) > a.Window {
			windows[other] = start
		}
	}
	j.setWindows(windows)
}

// inUseFor returns the longest time that a spent token takes to come back: until an empty bucket is full, or a window
// has ended, plus a margin for clock drift. For a token bucket of 100 an hour, that is 61.2 minutes. It returns 0 if l
// is nil.
func inUseFor(l *quota.Limit) quota.Micros {
	const century = 100 * 365 * 86400 * quota.Second // keeps sums of times from overflowing
	switch {
	case l == nil:
		return 0
	case l.Rate.Tokens == 0 && l.Window == 0: // a fixed window, or a limit of 0
		return beginsAfter(l.Rate.Per)
	}
	return mayLast(min(fillTime(*l), century))
}

// step is one entry of the journal, for one change of the roster. It is an edit, or progress of a rollout: regions were
// offered a configuration, or have adopted one.
type step struct {
	number uint64
	now    moment
	used   bool // see splitChange
	// version is the newest configuration after the step, and oldest the oldest one that a region may be using.
	version, oldest uint64
	// from is the oldest configuration that the step moves away from. The step belongs to the rollouts of all later ones:
	// if a region goes from version 5 to 7, from is 5, and the step advances the edits 6 and 7.
	from  uint64
	scope scope
	// lasts is the longest inUseFor of all limits, or 0 if the scope is editedKeys.
	lasts   quota.Micros
	windows map[quota.Micros]quota.Micros // see journal.windows
	roster  string                        // see appendRoster
	changes []*change                     // only of an edit

	// journal.add computes the other fields.
	record    string
	rollout   []*step      // the steps that have advanced the changes, beginning with this one
	longest   quota.Micros // of change.lasts
	keepUntil quota.Micros
}

// scope says whose standing shares a step can change.
type scope uint64

const (
	editedKeys  scope = iota // those of the keys whose limits are being rolled out
	firstShares              // all, but it takes away none that a region has used
	allShares                // all, because of new weights or a removed region
)

func newStep(ro *roster, now moment, used bool, windows map[quota.Micros]quota.Micros) *step {
	s := &step{now: now, used: used, version: ro.current().Version, windows: windows}
	s.roster = string(appendRoster(make([]byte, 0, 256), ro))
	s.oldest = s.version
	s.from = s.version
	for _, c := range ro.configs {
		if c.Version > 0 {
			s.oldest = min(s.oldest, c.Version)
		}
	}
	return s
}

// lastStepAt returns the time of the latest step in the rollout of an edit.
func (s *step) lastStepAt() quota.Micros { return s.rollout[len(s.rollout)-1].now.clock }

// compare sets from, scope and lasts by comparing the rosters before and after the step. They let a replay skip the
// steps that cannot concern its key.
func (s *step) compare(was, next *roster) {
	s.from = was.current().Version
	lacksOffer := func(r *Region) bool { return r.Offered < was.current().Version }
	if s.version != s.from && slices.ContainsFunc(was.regions, lacksOffer) {
		s.from-- // that region will skip the previous edit
	}
	if was.limits != next.limits {
		s.from = min(s.from, was.limits)
	}
	if !slices.Equal(was.current().Shares, next.current().Shares) {
		s.scope = firstShares
	}
	for _, r := range was.regions {
		s.compareRegion(r, was, next)
	}
	if s.scope == editedKeys {
		return
	}
	for _, c := range next.configs {
		for _, l := range c.leasedRates {
			s.lasts = max(s.lasts, inUseFor(&l.Limit))
		}
	}
}

// compareRegion is compare for one region of was.
func (s *step) compareRegion(r *Region, was, next *roster) {
	i, stays := next.findRegion(r.Name)
	switch {
	case !stays:
		s.scope = allShares
	case r.hasProgressOf(next.regions[i]):
		return
	case r.Confirmed == 0:
		s.scope = max(s.scope, firstShares)
	}
	for _, c := range was.configs {
		if c.Version == 0 || c.Version != r.Confirmed && !slices.Contains(r.Offers(), c.Version) {
			continue
		}
		s.from = min(s.from, c.Version)
		if !slices.Equal(c.Shares, next.current().Shares) {
			s.scope = allShares
		}
	}
}

func (r *Region) hasProgressOf(other *Region) bool {
	return r.Confirmed == other.Confirmed && r.Offered == other.Offered && r.Late == other.Late
}
