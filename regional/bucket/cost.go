package bucket

import "github.com/quorate/quorate/coordinator/quota"

// The cost of an ask says what it does to a bucket:
//
//	cost > 0  takes tokens. Admitted if the bucket has them. With a Debt, admitted if the
//	          level is above zero and does not fall below -Debt.
//	cost = 0  looks. Always admitted, but with a Debt only if the level is above zero.
//	cost < 0  gives tokens back, up to the burst in force less the prefetched tokens, or,
//	          in a fixed window, what was spent of it. Always admitted.
//	Settle    takes tokens down to a level of -Debt. Always admitted.
//
// In a sliding window, a refund frees the slots of the youngest admissions. A settlement uses its slots as if it were
// admitted now, and only a settlement may go into debt, which ends when the cost leaves the window.
//
// A missing record takes no refund: its bucket is full by now, or its store was lost with all
// tokens. A bucket that is Denied or Allowed takes none either.

// least returns the lowest level at which a request of cost is admitted. 0 means every level, also
// below zero.
func (a *Ask) least(cost quota.Tokens) quota.Tokens {
	switch {
	case cost < 0 || a.Settle:
		return 0
	case a.Debt > 0:
		return max(cost-a.Debt, 1)
	}
	return cost
}

// charge takes cost from b n times, or gives it back n times. The level is the same as after n
// single charges.
func (a *Ask) charge(b *Balance, cost quota.Tokens, n int) {
	was := b.Level
	switch {
	case n <= 0 || cost == 0 || b.Holding == Allowed || cost < 0 && (b.Missing || b.Holding == Denied):
		return
	case cost < 0:
		full := room(b.Capacity.Burst, b.Held)
		if a.Standing.Lasts > 0 {
			full = min(b.Level+b.Spent, quota.MaxTokens)
		}
		b.Level = refund(b.Level, -cost, int64(n), full)
		if b.Level >= full {
			b.Unspent = 0 // as a full bucket has none
		}
	case a.Settle:
		b.Level = settle(b.Level, cost, int64(n), min(b.Level, -a.Debt))
	default:
		b.Level -= cost * quota.Tokens(n)
	}
	if b.Level == was {
		return
	}
	b.Missing, b.changed = false, true
	if a.Standing.Lasts > 0 {
		b.Spent = spend(b.Spent, was, b.Level)
	}
	if b.Fresh > 0 && b.Level < was {
		b.Reset = b.Fresh
	}
}

// refund returns the level after x was given back n times. It adds up to zero first and then to the
// burst, so that no sum exceeds MaxTokens.
func refund(level, x quota.Tokens, n int64, burst quota.Tokens) quota.Tokens {
	if level < 0 {
		m := min(n, int64(-level/x))
		level, n = level+quota.Tokens(m)*x, n-m
		if n > 0 && level < 0 {
			level, n = level+x, n-1
		}
	}
	if level >= burst || n > int64((burst-level)/x) {
		return burst
	}
	return level + quota.Tokens(n)*x
}

// settle returns the level after x was taken n times, but not below floor. floor must not be above
// level. It subtracts down to zero first, so that no sum exceeds MaxTokens.
func settle(level, x quota.Tokens, n int64, floor quota.Tokens) quota.Tokens {
	if level > 0 {
		m := min(n, int64(level/x))
		level, n = level-quota.Tokens(m)*x, n-m
		if n > 0 && level > 0 {
			level, n = max(level-x, floor), n-1
		}
	}
	if n > int64((level-floor)/x) {
		return floor
	}
	return level - quota.Tokens(n)*x
}
