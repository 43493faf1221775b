package invoicecheck

import (
	"cmp"
	"maps"
)

// tally identifies the admissions that share a limit. A strict budget has one tally across all regions and former
// names. A local-first budget has one per region.
type tally struct{ key, region string }

// moves tracks the edits that moved a Customer to other keys.
type moves struct {
	// firstKey maps a renamed key to the key of its tally.
	firstKey map[string]string
	// counter is the key that mergedPlans have moved to, and bookedAtMerge what each had booked in this span by then.
	counter       string
	mergedPlans   [2]string
	bookedAtMerge map[string]int64
}

func newMoves() moves { return moves{firstKey: map[string]string{}, bookedAtMerge: map[string]int64{}} }

func (m *moves) tallyOf(key, region string) tally { return tally{cmp.Or(m.firstKey[key], key), region} }

// Rename records that an edit moved the customer to another key. Both keys share the limit.
func (cust *Customer) Rename(from, to string) { cust.firstKey[to] = cust.tallyOf(from, "").key }

// Move is like Rename, for books that do not reserve the former key's allowances. s is the new key's statement. Only
// booked usage carries over, not what regions have yet to report or still admit under the former key.
func (cust *Customer) Move(from, to string, s Statement) {
	unbooked := max(0, cust.admitted-s.booked())
	delete(cust.firstKey, to)
	for t, counted := range maps.Clone(cust.counted) {
		if t == cust.tallyOf(from, t.region) {
			cust.counted[tally{to, t.region}] = max(0, counted-unbooked)
		}
	}
	cust.counted[tally{key: to}] = cust.admitted - unbooked
}

func (s *Statement) booked() int64 { return s.Used + s.Running.Paid }

// MergePlans records that an edit gave two strict plans a shared counter. exports holds their statements.
func (cust *Customer) MergePlans(plans [2]string, exports [2]Statement, counter string) {
	cust.counter = counter
	cust.mergedPlans = plans
	for i, plan := range plans {
		cust.bookedAtMerge[plan] = min(cust.counted[tally{key: plan}], exports[i].Running.Charged)
	}
}

// spentUnderMergedPlans returns the usage of the other merged keys that counts against t: everything except one plan's
// unbooked usage.
func (cust *Customer) spentUnderMergedPlans(t tally) int64 {
	spent := func(key string) int64 { return cust.counted[tally{key: key}] }
	first := cust.mergedPlans[0]
	second := cust.mergedPlans[1]
	switch t.key {
	case first, second:
		return spent(cust.counter)
	case cust.counter:
		return max(spent(first)+cust.bookedAtMerge[second], spent(second)+cust.bookedAtMerge[first])
	}
	return 0
}
