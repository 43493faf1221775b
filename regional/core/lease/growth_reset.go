package lease

import (
	"strconv"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// A reset works by renaming: the key is counted under a new name, whose share starts full. When the reset is removed,
// the old name counts again. If its share has grown meanwhile, say from 30 to 300, the pool may have handed out the new
// tokens, so its bucket must not start full. That is why the history also tracks the growth of each former name.

// formerName returns the ID in history.Single of a key's limit under the name that a reset gave it, or under its
// original name if reset is 0. limit is a result of limitOf. The ID has the form of a key, so that rules.EntriesOf and
// rules.ResetOf can read it.
func formerName(limit string, reset uint64) string {
	return limit + "*" + strconv.FormatUint(reset, 10)
}

// formerResets returns the resets under whose names single keys were counted before this configuration, by
// rules.EntriesOf.
func (a *Adoption) formerResets() map[string][]uint64 {
	resets := map[string][]uint64{}
	add := func(k quota.Key) {
		if reset := rules.ResetOf(k); reset > 0 {
			entries := rules.EntriesOf(k)
			resets[entries] = append(resets[entries], reset)
		}
	}
	for id := range a.history.Single {
		add(quota.Key(id))
	}
	for _, r := range a.prev.set.Single() {
		for i := range r.Limits {
			if r.Limits[i].IsReset() {
				add(r.Sample(i))
			}
		}
	}
	return resets
}

// namesOf returns the present name of a single key's limit and its former ones, by their IDs in history.Single.
func namesOf(r *rules.Rule, limit int, formerResets []uint64) map[string]quota.Key {
	id := limitOf(r.Only, &r.Limits[limit])
	present := r.Sample(limit)
	names := map[string]quota.Key{id: present}
	for _, reset := range append([]uint64{0}, formerResets...) {
		if reset != rules.ResetOf(present) {
			names[formerName(id, reset)] = rules.Renamed(present, reset)
		}
	}
	return names
}

// formerGrowth returns the growth of a key that was a former name under the previous configuration, if it differs from
// that of its rule.
func (a *Adoption) formerGrowth(key quota.Key, l *rules.Limit) (g growth, ok bool) {
	if len(a.history.Single) == 0 {
		return g, false
	}
	g, ok = a.history.Single[formerName(limitOf(rules.EntriesOf(key), l), rules.ResetOf(key))]
	return g, ok
}
