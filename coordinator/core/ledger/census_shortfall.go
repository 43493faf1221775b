package ledger

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// shortfall says that the keys of a rule may lack tokens that nobody has spent, because an edit has moved its standing
// shares. A census ends it, and otherwise the refill does.
type shortfall struct {
	// rule is the rule's ID, or "" for all rules.
	rule string
	// config is the last configuration that has moved the shares.
	config uint64
	// lasts is how long the refill takes, and until is that long after the last step of the rollout.
	lasts, until quota.Micros
}

// Shortfalls returns, by rule ID, for how long the edits since the last census can leave strict rate limits short.
func (l *Ledger) Shortfalls() map[string]quota.Micros {
	byRule := map[string]quota.Micros{}
	add := func(rule string, until quota.Micros) {
		if l.clock < until {
			byRule[rule] = max(byRule[rule], until-l.clock)
		}
	}
	for _, s := range l.accounts.census.shortfalls {
		if s.rule != "" {
			add(s.rule, s.until)
			continue
		}
		for _, r := range l.current().Rules().Rules() {
			add(r.ID, s.until-s.lasts+min(s.lasts, longestRefillOf(r)))
		}
	}
	return byRule
}

// isNeeded reports whether a census would give any key tokens.
func (c *censusState) isNeeded(clock quota.Micros) bool {
	return slices.ContainsFunc(c.shortfalls, func(s shortfall) bool { return clock < s.until })
}

// config returns the configuration that a region must have adopted before its scan counts. Later edits move no shares,
// so a stream of new custom rates does not hold a census up.
func (c *censusState) config() (version uint64) {
	for _, s := range c.shortfalls {
		version = max(version, s.config)
	}
	return version
}

// noteStep follows the last step of the journal. was is the newest configuration before it.
func (c *censusState) noteStep(j *journal, ro *roster, was *Config) {
	s := j.last()
	if !ro.inUse() {
		return // the first shares begin full
	}
	for i := range c.shortfalls {
		if old := &c.shortfalls[i]; s.from < old.config {
			old.until = s.now.clock + old.lasts
		}
	}
	isLate := func(r *Region) bool { return r.Late }
	isEdit := was != ro.current()
	if s.scope == allShares || s.scope == firstShares && (isEdit || slices.ContainsFunc(ro.regions, isLate)) {
		c.addShortfall("", s, longestRefill(ro.configs))
	}
	if !isEdit {
		return
	}
	for _, change := range s.changes {
		if change.was != nil && change.was.Window == 0 && !change.limit.isOwn() {
			c.addShortfall(change.limit.owner, s, change.lasts)
		}
	}
	c.noteOwnLimits(j, was, ro.current())
	c.noteSkippedRules(j, ro)
}

// noteOwnLimits adds the shortfalls of the per-key limits that an edit has changed. Most custom rates cause none: they
// keep the standing shares of their rule, and the pool gets the tokens of a first raise at once.
func (c *censusState) noteOwnLimits(j *journal, was, next *Config) {
	s := j.last()
	for _, change := range s.changes {
		if !change.limit.isOwn() {
			continue
		}
		before := copyOfLimit(was.Rules().OnlyFor(change.entries), change.limit.name)
		after := copyOfLimit(next.Rules().OnlyFor(change.entries), change.limit.name)
		if before == nil || after == nil || after.Window > 0 {
			continue
		}
		movesShare := func(of quota.Share) bool {
			return next.standingShare(before, of.Region) != next.standingShare(after, of.Region)
		}
		mayUndoLowering := after.Burst > before.Burst && len(j.byLimit[change.limit].ofAll) > 1
		if mayUndoLowering || slices.ContainsFunc(next.Shares, movesShare) {
			c.addShortfall(change.rule, s, change.lasts)
		}
	}
}

// noteSkippedRules adds the shortfalls of new rules if a region will skip a configuration, because its shares of them
// then begin without tokens: see startsFull.
func (c *censusState) noteSkippedRules(j *journal, ro *roster) {
	s := j.last()
	offered := s.version
	for _, r := range ro.regions {
		if ro.hasShares(r) {
			offered = min(offered, r.Offered)
		}
	}
	if offered+1 >= s.version {
		return
	}
	for _, edit := range slices.Backward(j.edits) {
		if edit.version <= offered {
			break
		}
		for _, change := range edit.changes {
			if change.was == nil && !change.limit.isOwn() {
				c.addShortfall(change.limit.owner, s, change.lasts)
			}
		}
	}
}

// addShortfall adds the shortfall of a rule at a step, or prolongs it.
func (c *censusState) addShortfall(rule string, at *step, lasts quota.Micros) {
	if lasts == 0 {
		return
	}
	byRule := func(s shortfall, rule string) int { return cmp.Compare(s.rule, rule) }
	i, found := slices.BinarySearchFunc(c.shortfalls, rule, byRule)
	if !found {
		c.shortfalls = slices.Insert(c.shortfalls, i, shortfall{rule: rule})
	}
	s := &c.shortfalls[i]
	s.config = at.version
	s.lasts = max(s.lasts, lasts)
	s.until = at.now.clock + s.lasts
}

// longestRefill returns the longest inUseFor of the strict token buckets and fixed windows of some configurations.
func longestRefill(configs []*Config) (longest quota.Micros) {
	for _, c := range configs {
		for _, r := range slices.Concat(c.Rules().Rules(), c.Rules().Single()) {
			longest = max(longest, longestRefillOf(r))
		}
	}
	return longest
}

func longestRefillOf(r *rules.Rule) (longest quota.Micros) {
	for i := range r.Limits {
		if l := &r.Limits[i]; isLeasedRate(l) && l.Window == 0 {
			longest = max(longest, inUseFor(&l.Limit))
		}
	}
	return longest
}
