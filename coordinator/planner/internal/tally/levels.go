package tally

import (
	"maps"

	"github.com/quorate/quorate/coordinator/quota"
)

// maxLowLevels bounds the memory of LowLevels.
const maxLowLevels = 1 << 16

// LowLevels remembers the windows of which a region has reported less than half of its tokens left. The planner forgets
// such a key at once if it has nothing to give, as in a cluster of one region. A tally would then approve what the
// client has already spent. The zero value is empty.
type LowLevels struct {
	byID map[ID]lowLevel
}

type lowLevel struct {
	spent quota.Tokens
	until quota.Micros
}

// Note takes how many tokens a region has reported as spent. Unlike the level, that stays true if its lease changes. It
// counts for the length of the window.
func (all *LowLevels) Note(now quota.Micros, id ID, spent quota.Tokens, window quota.Micros) {
	if all.byID == nil {
		all.byID = map[ID]lowLevel{}
	}
	if _, isKnown := all.byID[id]; isKnown || len(all.byID) < maxLowLevels {
		all.byID[id] = lowLevel{spent, now + window}
	}
}

// Spent returns the tokens that were spent at the last low level. ok is false if there has been none within a window.
func (all *LowLevels) Spent(now quota.Micros, id ID) (spent quota.Tokens, ok bool) {
	low, ok := all.byID[id]
	return low.spent, ok && now < low.until
}

func (all *LowLevels) forgetOld(now quota.Micros) {
	maps.DeleteFunc(all.byID, func(_ ID, low lowLevel) bool { return now >= low.until })
}
