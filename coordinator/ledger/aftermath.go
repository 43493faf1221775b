package ledger

import "github.com/quorate/quorate/coordinator/quota"

// aftermath is what edits of a limit leave in an account. It makes sure that no series of edits brings a token twice.
//
// Say three regions have nine tenths of a limit per minute as standing shares, and the key is not used:
//
//	                           limit  shares  level  overflow  base   oldFill  doubt
//	the account opens          100    90      10     0         100    0s       0s
//	the limit is raised        200    90      110    0         100    0s       0s
//	the regions adopt that     200    180     20     90        100    0s       0s
//	ten seconds pass           200    180     20     59.4      130.6  0s       0s
//	they adopt a limit of 100  100    90      10     0         161.2  1m0s     0s
//	it is raised again         200    90      48.8   0         161.2  1m0s     0s
//	the rule is removed        200    90      48.8   0         161.2  1m0s     1m1.2s
//
// The raise brings 100 tokens. The shares grow without tokens, so 90 have no room in the pool. In ten seconds the regions
// can refill 30.6 of these, and they drop as many when their shares shrink. The ledger cannot take those 61.2 back, so
// the second raise brings only 38.8.
type aftermath struct {
	// base is the part of the burst whose tokens stay when the limit changes: the key has had the tokens of
	// max(base, limit), and an edit brings or takes what it changes of that. Fixed windows have a Memory instead.
	base quota.Tokens
	// oldFill is the longest fillTime of the higher limits that the account has had.
	oldFill quota.Micros
	// overflow has tokens only while the pool is full.
	overflow Overflow
	// doubtUntil is until when the account has no overflow: see doubt. In a fixed window it counts until the window is over.
	doubtUntil quota.Micros
}

// brings returns the tokens that a new limit brings. They are negative if it takes some.
func (m *aftermath) brings(e splitChange) quota.Tokens {
	had, has := max(m.base, e.was.Limit.Burst), max(m.base, e.next.Limit.Burst)
	return has - had
}

// keep notes that all tokens of a burst may be spent.
func (m *aftermath) keep(burst quota.Tokens) { m.base = max(m.base, burst) }

// lose notes that tokens of a raised limit are lost, or in the regions by now. A lower limit must not take them from the pool.
func (m *aftermath) lose(tokens, limit quota.Tokens) { m.keep(min(m.base+tokens, limit)) }

// overspend notes that tokens beyond the limit are spent, and repay that a full pool has gained some, which pay them back.
func (m *aftermath) overspend(tokens, limit quota.Tokens) { m.base = max(m.base, limit) + tokens }
func (m *aftermath) repay(tokens, limit quota.Tokens)     { m.base -= min(tokens, m.base-limit) }

// noteFill updates oldFill.
func (m *aftermath) noteFill(e splitChange) {
	if e.next.Limit.Burst < e.was.Limit.Burst {
		m.oldFill = max(m.oldFill, fillTime(e.was.Limit))
	}
}

// lasts reports whether tokens of a higher limit may still be spent, in an account that has not changed for the time
// quiet. A new account would get them again if that limit came back. A token is in use for inUse at least.
func (m *aftermath) lasts(limit quota.Tokens, quiet, inUse quota.Micros) bool {
	return m.base > limit && quiet < mayLast(max(m.oldFill, inUse))
}

// fillTime returns how long it takes until a key that has spent everything has the whole limit again, at least one period.
func fillTime(limit quota.Limit) quota.Micros {
	if wait, ok := limit.TimeTo(0, limit.Burst); ok {
		return max(wait, limit.Rate.Per)
	}
	return limit.Rate.Per
}
