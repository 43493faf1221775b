package ledger

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// A key can have three kinds of KeyLimit at the same time: a custom rate that its customer has bought (an "own rate" in
// the code), a temporary limit, and a reset. A temporary limit takes precedence while it lasts. So a customer with a
// custom rate of 3,000 and a temporary limit of 10 gets 10, and then 3,000 again. To the regions, both are just the
// key's limit.

const (
	// NoEnd is the Until of a customer's own rate. It needs quota.InvoiceVersion.
	NoEnd = -1
	// MaxOwnRates is how many own rates there can be, and maxOwnRateBytes bounds the sum of their keys. Each edit costs
	// time in their number, and each region keeps all of them in one value.
	MaxOwnRates     = 20_000
	maxOwnRateBytes = 2 << 20
)

// IsOwnRate reports whether the limit is a customer's own rate.
func (k KeyLimit) IsOwnRate() bool { return k.Until == NoEnd && k.Reset == 0 }

// limitSlot is the primary key of a KeyLimit. Setting a limit replaces the one with the same slot.
type limitSlot struct {
	key          quota.Key
	reset, isOwn bool
}

func (k KeyLimit) slot() limitSlot { return limitSlot{k.Key, k.Reset > 0, k.IsOwnRate()} }

// compareLimits is the order of Config.Limits. A key's own rate is before its temporary limit.
func compareLimits(a, b KeyLimit) int {
	if byName := cmp.Or(cmp.Compare(a.Key, b.Key), cmp.Compare(a.Reset, b.Reset)); byName != 0 {
		return byName
	}
	switch {
	case a.IsOwnRate() == b.IsOwnRate():
		return 0
	case a.IsOwnRate():
		return -1
	}
	return 1
}

// isSuspended reports whether Limits[i] is an own rate over which a temporary limit takes precedence.
func (c *Config) isSuspended(i int) bool {
	if !c.Limits[i].IsOwnRate() || i+1 == len(c.Limits) {
		return false
	}
	own, next := &c.Limits[i], &c.Limits[i+1]
	return next.Key == own.Key && next.Reset == 0 && next.Per == own.Per
}

// Suspends reports whether a temporary limit takes precedence over an own rate of the configuration.
func (c *Config) Suspends(own KeyLimit) bool {
	i, found := slices.BinarySearchFunc(c.Limits, own, compareLimits)
	return found && c.isSuspended(i)
}

// withoutOwnRates returns the rules with the temporary limits and resets applied, but not the own rates.
func (c *Config) withoutOwnRates() *rules.Set {
	var others []quota.KeyLimit
	for i := range c.Limits {
		if !c.Limits[i].IsOwnRate() {
			others = append(others, c.Limits[i].KeyLimit)
		}
	}
	if len(others) == len(c.Limits) {
		return c.Rules()
	}
	return c.documents.With(others)
}

// singleLimits yields the limits of single keys, each as a rule and an index. It leaves out the budgets of keys that
// only have an own rate: these are as in the documents, and no lease is made of them.
func (c *Config) singleLimits(yield func(*rules.Rule, int) bool) {
	hasMore := map[string]bool{}
	for _, rule := range c.forBooks.Single() {
		hasMore[rule.Only] = true
	}
	for _, rule := range c.Rules().Single() {
		for i := range rule.Limits {
			if (hasMore[rule.Only] || !rule.Limits[i].IsBudget()) && !yield(rule, i) {
				return
			}
		}
	}
}

// allLimits yields the limits of the documents, and then singleLimits.
func (c *Config) allLimits(yield func(*rules.Rule, int) bool) {
	for _, rule := range c.Rules().Rules() {
		for i := range rule.Limits {
			if !yield(rule, i) {
				return
			}
		}
	}
	c.singleLimits(yield)
}

// OwnRates returns the own rates of the key with these entries: see rules.EntriesOf.
func (c *Config) OwnRates(entries string) (all []KeyLimit) {
	byKey := func(l KeyLimit, k quota.Key) int { return cmp.Compare(l.Key, k) }
	for _, prefix := range []string{entries, entries + "#"} { // other keys can sort between the two
		i, _ := slices.BinarySearchFunc(c.Limits, quota.Key(prefix), byKey)
		for ; i < len(c.Limits) && rules.EntriesOf(c.Limits[i].Key) == entries; i++ {
			if c.Limits[i].IsOwnRate() && !slices.Contains(all, c.Limits[i]) {
				all = append(all, c.Limits[i])
			}
		}
	}
	return all
}

// OwnRateCount returns how many own rates there are.
func (c *Config) OwnRateCount() int { return sizeOfLimits(c.Limits).ownRates }

// Check returns the error that the edit would have with a configuration, in a cluster of a version.
func (op SetLimits) Check(c *Config, cluster quota.ClusterVersion) error {
	_, err := op.after(c.Limits, cluster)
	return err
}

// after returns the limits that result from applying the edit to before, which it leaves unchanged.
func (op SetLimits) after(before []KeyLimit, cluster quota.ClusterVersion) ([]KeyLimit, error) {
	replaced := make(map[limitSlot]bool, len(op.Set)+len(op.Remove))
	for _, k := range slices.Concat(op.Set, op.Remove) {
		replaced[k.slot()] = true
	}
	limits := slices.DeleteFunc(slices.Clone(before), func(old KeyLimit) bool { return replaced[old.slot()] })
	for _, k := range op.Set {
		if _, err := rules.DecodeKey(k.Key); err != nil || k.Requests < 0 || k.Requests > quota.MaxWhole || k.Per < 0 {
			return nil, ErrInvalid
		}
		if k.IsOwnRate() && !hasCustomRates(cluster) {
			return nil, fmt.Errorf("%w: a custom rate needs cluster version %d", ErrNeedsUpgrade, quota.InvoiceVersion)
		}
		limits = append(limits, k)
	}
	slices.SortFunc(limits, compareLimits)
	return limits, sizeOfLimits(limits).check(sizeOfLimits(before))
}

// limitsSize is how much room some limits take.
type limitsSize struct{ temporary, ownRates, ownRateBytes int }

func sizeOfLimits(limits []KeyLimit) (s limitsSize) {
	for i := range limits {
		if limits[i].IsOwnRate() {
			s.ownRates++
			s.ownRateBytes += len(limits[i].Key)
		} else {
			s.temporary++
		}
	}
	return s
}

// check returns an error if a size is above its bound and has grown. So an edit that shrinks it is always allowed.
func (s limitsSize) check(before limitsSize) error {
	switch {
	case s.temporary > max(MaxKeyLimits, before.temporary):
		return ErrKeyLimits
	case s.ownRates > max(MaxOwnRates, before.ownRates), s.ownRateBytes > max(maxOwnRateBytes, before.ownRateBytes):
		return ErrOwnRates
	}
	return nil
}

// A key with a higher limit than its rule has the standing shares of the rule. If they followed the rule's edits, a
// customer with a custom rate of 3,000 would lose tokens when the rule falls from 3,000 to 500, because shares that
// shrink drop theirs. So such an edit leaves the rule's old number in quota.KeyLimit.Basis.

// ruleRequests returns the number of the strict rate limit that k replaces, at least 1. It is 0 if there is none.
func ruleRequests(documents *rules.Set, k quota.KeyLimit) uint32 {
	_, l, err := documents.Replaced(k)
	if err != nil || k.Reset > 0 || !isLeasedRate(l) {
		return 0
	}
	return max(1, l.RequestsPerUnit)
}

// setBasis stores a basis only if it differs from the rule's number.
func (k *KeyLimit) setBasis(basis, ofRule uint32) {
	k.Basis = basis
	if ofRule == 0 || ofRule == basis {
		k.Basis = 0
	}
}

// keepBases sets the Basis of each per-key limit in a new configuration, so that its key keeps the standing shares that
// it had under the rules old.
func (c *Config) keepBases(old *rules.Set) {
	c.Limits = slices.Clone(c.Limits)
	for i := range c.Limits {
		k := &c.Limits[i]
		basis := cmp.Or(k.Basis, ruleRequests(old, k.KeyLimit))
		k.setBasis(basis, ruleRequests(c.documents, k.KeyLimit))
	}
}

// inheritBases returns new limits of single keys, each with the basis of the limit that its key has now. Otherwise a
// raise of a custom rate could shrink its shares.
func (c *Config) inheritBases(set []KeyLimit) []KeyLimit {
	set = slices.Clone(set)
	byKey := func(l KeyLimit, k quota.Key) int { return cmp.Compare(l.Key, k) }
	for i := range set {
		k := &set[i]
		at, _ := slices.BinarySearchFunc(c.Limits, k.Key, byKey)
		for ; at < len(c.Limits) && c.Limits[at].Key == k.Key; at++ {
			if old := &c.Limits[at]; old.Basis > 0 && old.Per == k.Per && k.Reset == 0 {
				k.Basis = old.Basis
			}
		}
	}
	return set
}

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
func (c *Config) LimitsEndedBy(next *rules.Set) (temporary, ownRates int) {
	if len(c.Limits) == 0 {
		return 0, 0
	}
	edit := rules.NewEdit(c.Rules(), next, quota.NewestVersion)
	for _, limit := range c.Limits {
		if limit.Reset > 0 || !c.isInEffect(limit) {
			continue
		}
		limit.Key = edit.KeyOfLimit(limit.Key)
		if _, _, err := next.Replaced(limit.KeyLimit); err == nil {
			continue
		}
		if limit.IsOwnRate() {
			ownRates++
		} else {
			temporary++
		}
	}
	return temporary, ownRates
}
