package ledger

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// limitsAfter returns what Limits will be after an edit to these rules. Temporary limits and own rates follow a limit
// that is renamed. Resets do not, because a renamed rate limit has new counters anyway.
func (c *Config) limitsAfter(next *rules.Set, cluster quota.ClusterVersion) []KeyLimit {
	if !renamesKeyLimits(cluster) || len(c.Limits) == 0 {
		return c.Limits
	}
	edit := rules.NewEdit(c.Rules(), next, cluster)
	limits := make([]KeyLimit, 0, len(c.Limits))
	sources := make(map[limitSlot]KeyLimit, len(c.Limits)) // the limits under their old keys, by their new slots
	for _, source := range c.Limits {
		if source.Reset > 0 {
			limits = append(limits, source)
			continue
		}
		slot := source.slot()
		slot.key = edit.KeyOfLimit(source.Key)
		if rival, taken := sources[slot]; !taken || c.outranks(source, rival) {
			sources[slot] = source
		}
	}
	for slot, limit := range sources {
		limit.Key = slot.key
		limits = append(limits, limit)
	}
	slices.SortStableFunc(limits, compareLimits)
	return limits
}

// outranks decides between two limits that a rename gives the same slot. It keeps the one that has restricted the
// customer: a limit in effect rather than one that an earlier edit has left behind, and otherwise the lower.
func (c *Config) outranks(a, b KeyLimit) bool {
	if c.isInEffect(a) != c.isInEffect(b) {
		return c.isInEffect(a)
	}
	return a.Requests < b.Requests
}

func (c *Config) isInEffect(k KeyLimit) bool {
	_, _, err := c.Rules().Replaced(k.KeyLimit)
	return err == nil
}

// checkedLimitsAfter is limitsAfter for the newest configuration. It fails if longer names leave no room for the own
// rates.
func (l *Ledger) checkedLimitsAfter(next *rules.Set) ([]KeyLimit, error) {
	limits := l.current().limitsAfter(next, l.Version())
	return limits, sizeOfLimits(limits).check(sizeOfLimits(l.current().Limits))
}

// RulesAfter is Config.RulesAfter for the newest configuration, with the limits of single keys following renames.
func (l *Ledger) RulesAfter(next *rules.Set) *rules.Set {
	c := *l.current()
	c.Limits = c.limitsAfter(next, l.Version())
	return c.RulesAfter(next)
}

// LimitsEndedBy counts the temporary limits and own rates that are in effect, and will not be after an edit to these
// rules. It is for quorate's own use.
func (c *Config) LimitsEndedBy(next *rules.Set, cluster quota.ClusterVersion) (ended int) {
	if len(c.Limits) == 0 {
		return 0
	}
	edit := rules.NewEdit(c.Rules(), next, cluster)
	for _, limit := range c.Limits {
		if limit.Reset > 0 || !c.isInEffect(limit) {
			continue
		}
		if renamesKeyLimits(cluster) {
			limit.Key = edit.KeyOfLimit(limit.Key)
		}
		if _, _, err := next.Replaced(limit.KeyLimit); err != nil {
			ended++
		}
	}
	return ended
}
