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
	byID map[ID]*rest
}

// Note takes a report of a window with this length, and remembers it for that long.
func (all *LowLevels) Note(now quota.Micros, id ID, u quota.Usage, window quota.Micros) {
	if all.byID == nil {
		all.byID = map[ID]*rest{}
	}
	if all.byID[id] != nil || len(all.byID) < maxLowLevels {
		all.byID[id] = &rest{tokens: u.Level, until: now + window, held: u.Burst, credited: u.Epoch}
	}
}

// Has reports whether a low level is remembered.
func (all *LowLevels) Has(id ID) bool { return all.byID[id] != nil }

// Debit lowers a remembered level by some usage.
func (all *LowLevels) Debit(id ID, tokens quota.Tokens) {
	if low := all.byID[id]; low != nil {
		low.add(-tokens)
	}
}

// Applied takes the assignment in flight of a holding, after the region has applied it.
func (all *LowLevels) Applied(id ID, h Holding, surrendered quota.Tokens) {
	if low := all.byID[id]; low != nil {
		low.follow(h)
		low.surrender(h, surrendered)
	}
}

// Unspent returns the last low level, with what the region has got since. ok is false if there has been none within a
// window.
func (all *LowLevels) Unspent(now quota.Micros, id ID, h Holding) (tokens quota.Tokens, ok bool) {
	low := all.byID[id]
	if low == nil || now >= low.until {
		return 0, false
	}
	low.follow(h)
	return min(max(0, low.tokens), h.Burst), true
}

func (all *LowLevels) forgetOld(now quota.Micros) {
	maps.DeleteFunc(all.byID, func(_ ID, low *rest) bool { return now >= low.until })
}
