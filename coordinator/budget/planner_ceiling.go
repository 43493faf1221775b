package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// Nobody can spend what a region holds while that region is unavailable. So its allowance has a ceiling. That is the
// largest of its share, half of what is left, one second of its spending, and what its waiting requests need.

// ceiling returns the most that a claim justifies when so much is left. The zero claim justifies half.
func (c *claim) ceiling(now quota.Micros, left quota.Tokens) quota.Tokens {
	return max(whole(left/2), c.recent.inSecondBefore(now), c.total, c.least)
}

// spending is what a region has spent of a key between two times.
type spending struct {
	from, to quota.Micros
	tokens   quota.Tokens
}

// inSecondBefore returns the part that was spent in the second before now, if it was spent evenly.
func (s spending) inSecondBefore(now quota.Micros) quota.Tokens {
	start := now - quota.Second
	switch {
	case s.to <= start:
		return 0
	case s.from >= start:
		return s.tokens
	}
	part := float64(s.to-start) / float64(s.to-s.from)
	return whole(quota.Tokens(part * float64(s.tokens)))
}

// lastSecond returns what an entry has spent in its last second. After a partition, an entry can span hours.
func (e Entry) lastSecond() quota.Tokens {
	end := max(e.Made, e.Latest)
	return spending{from: e.Made, to: end, tokens: e.Net}.inSecondBefore(end)
}

// spendings are those of consecutive batches.
type spendings []spending

// with adds newer batches, and drops those that no longer count. A batch that is sent twice counts once.
func (all spendings) with(newer spendings) spendings {
	for _, s := range newer {
		all = slices.DeleteFunc(all, func(old spending) bool { return old.from == s.from || old.to <= s.to-quota.Second })
		all = append(all, s)
	}
	return all
}

func (all spendings) inSecondBefore(now quota.Micros) (sum quota.Tokens) {
	for _, s := range all {
		sum = add(sum, s.inSecondBefore(now))
	}
	return sum
}
