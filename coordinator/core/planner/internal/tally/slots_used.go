package tally

import (
	"maps"

	"github.com/quorate/quorate/coordinator/quota"
)

// A tally cannot read the log of a sliding window in the store, and a level does not say when its slots become free. So
// the leader keeps a coarse copy of that log, from the reports of busy keys. Say a client sends 1 a second under 120 a
// minute. Their level says that 60 are left for the first minute of an outage, which is too tight to serve them. The
// copy adds that one more becomes free each second.

const (
	// maxUsedSlots and usedSlotParts bound the memory of UsedSlots, to about 40 MB.
	maxUsedSlots  = 1 << 16
	usedSlotParts = 16
)

// UsedSlots logs all slots that regions use of their busy sliding windows, with or without their stores. No slot is
// free earlier in a log than in its region. The zero value is empty.
type UsedSlots struct {
	byID map[ID]*slotLog
}

// IsBusy reports whether a report shows so many slots in use that a tally would need to know their age.
func IsBusy(u quota.Usage) bool { return u.Admitted > 0 && u.Burst-u.Level > max(u.Burst/4, burstHits) }

// Begin starts a log, unless there are too many. The slots that are in use count as taken just now.
func (all *UsedSlots) Begin(now quota.Micros, id ID, window quota.Micros, inUse quota.Tokens) {
	if len(all.byID) >= maxUsedSlots {
		return
	}
	if all.byID == nil {
		all.byID = map[ID]*slotLog{}
	}
	log := &slotLog{window: window, parts: usedSlotParts}
	log.add(now, inUse)
	all.byID[id] = log
}

// Add logs slots that a region has taken, and reports whether the key has a log. inUse is how many the region is known
// to have in use with them. What the log lacks of these, as after a lost report, counts as taken just now too.
func (all *UsedSlots) Add(now quota.Micros, id ID, taken, inUse quota.Tokens) (isLogged bool) {
	log := all.byID[id]
	if log != nil {
		log.add(now, max(taken, inUse-log.inUse(now)))
	}
	return log != nil
}

func (all *UsedSlots) forgetFree(now quota.Micros) {
	maps.DeleteFunc(all.byID, func(_ ID, log *slotLog) bool { return log.inUse(now) == 0 })
}
