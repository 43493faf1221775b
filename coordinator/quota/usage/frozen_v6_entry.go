package usage

import "github.com/quorate/quorate/coordinator/quota"

// Frozen: logs of cluster version 6 and older must keep their meaning.

// form6 is the behaviour of an entry in the format of cluster version 6, which has no timestamps: Made is 0. The entry
// that arrives last chooses the plan. A refund just lowers the open entry, unless the agent has found it late: then it
// reaches the books under its LateKey. The current format is dated, in entry.go.
type form6 struct{}

func (e Entry) IsDated() bool { return e.Made != 0 }

func (form6) NamesCharge(quota.Tokens) bool { return false }

func (form6) Replaces(Entry, bool, quota.Micros) bool { return true }

func (form6) IsMadeBy(Entry, quota.Micros) bool { return false }

func (form6) hasWrongTimes(e Entry) bool { return e.Latest != 0 || e.Netted != 0 || e.Until != 0 }

func (form6) Merged(Times, Entry) Times { return Times{} }

func (form6) keyOf(name quota.Key) quota.Key { return name }

func (form6) bytes(k quota.Key) int { return KeyBytes(k) }
