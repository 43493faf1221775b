package ledger

import "github.com/quorate/quorate/coordinator/quota"

// aftermath is what an account remembers of earlier limits. A raise adds tokens to the pool at once, but spent tokens
// cannot be taken back. Without this memory, lowering and raising a limit in a loop would create tokens.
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
	// base is a high-water mark: the key has already been given max(base, limit) tokens. An edit adds or removes tokens
	// only above it, so lowering a limit and raising it again cannot add the same tokens twice. Fixed windows have a
	// Memory instead.
	base quota.Tokens
	// oldFill is the longest fillTime of the higher limits that the account has had. It says how long base matters.
	oldFill quota.Micros
	// overflow holds the tokens of a raise that do not fit into the pool. It has some only while the pool is full.
	overflow Overflow
	// doubtUntil is the ledger time before which the account gets no overflow: see doubt. In a fixed window, any value but
	// 0 counts until the window is over.
	doubtUntil quota.Micros
}

// brings returns the tokens that a new limit adds to the pool, or a negative number if it removes some. With a base of
// 160, a raise from 100 to 200 adds 40.
func (m *aftermath) brings(e splitChange) quota.Tokens {
	had, has := max(m.base, e.was.Limit.Burst), max(m.base, e.next.Limit.Burst)
	return has - had
}

// keep raises the high-water mark to burst, because the key may have spent that many tokens.
func (m *aftermath) keep(burst quota.Tokens) { m.base = max(m.base, burst) }

// lose raises the high-water mark by tokens, up to limit. These tokens of a raise have been discarded or have reached
// the regions. They are not in the pool, so lowering the limit must not take them from it.
func (m *aftermath) lose(tokens, limit quota.Tokens) { m.keep(min(m.base+tokens, limit)) }

// overspend records a debt: tokens that were spent beyond the limit. It is the part of base above the limit. repay
// reduces it by the refill that a full pool has no room for.
func (m *aftermath) overspend(tokens, limit quota.Tokens) { m.base = max(m.base, limit) + tokens }
func (m *aftermath) repay(tokens, limit quota.Tokens)     { m.base -= min(tokens, m.base-limit) }

// noteFill updates oldFill.
func (m *aftermath) noteFill(e splitChange) {
	if e.next.Limit.Burst < e.was.Limit.Burst {
		m.oldFill = max(m.oldFill, fillTime(e.was.Limit))
	}
}

// lasts reports whether tokens of an earlier, higher limit may not have refilled yet. Then the account must be kept,
// because a new one would get them again if that limit came back. quiet is the time since the account last changed, and
// inUse the least time that a spent token takes to come back.
func (m *aftermath) lasts(limit quota.Tokens, quiet, inUse quota.Micros) bool {
	return m.base > limit && quiet < mayLast(max(m.oldFill, inUse))
}

// fillTime returns how long an empty bucket takes to fill, but at least one period. For 10 a second with a burst of 50,
// that is 5 seconds.
func fillTime(limit quota.Limit) quota.Micros {
	if wait, ok := limit.TimeTo(0, limit.Burst); ok {
		return max(wait, limit.Rate.Per)
	}
	return limit.Rate.Per
}
