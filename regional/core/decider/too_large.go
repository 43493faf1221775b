package decider

import (
	"context"

	"github.com/quorate/quorate/regional/enforce"
)

// A cost above the whole limit, such as 150 under a burst of 100, is denied while the rules are matched, without a
// store call. But the response should say how much is left, so that the client can ask for less. This file reads that
// with a probe.

// tooLargeItem returns the limit of a rule that the cost exceeds as a whole, or nil if matching has found none.
func (c *count) tooLargeItem() *item {
	for i := 0; c.early == enforce.BurstExceeded && i < len(c.items); i++ {
		if c.items[i].planned.limit == c.earlyBy {
			return &c.items[i]
		}
	}
	return nil
}

// probeTooLarge reads what is left of such limits. It is best effort: it skips an unavailable store, and ignores
// errors.
func (t *task) probeTooLarge(ctx context.Context) {
	var s step
	for _, c := range t.enforced.counts {
		if it := c.tooLargeItem(); it != nil && it.basis == unasked {
			s.addProbe(it)
		}
	}
	if len(s.items) == 0 || t.degraded || t.err != nil || t.e.outage.Down() {
		return
	}
	t.path = slowPath
	res, err := t.send(ctx, &s)
	if err != nil {
		return
	}
	basis := t.e.basisAt(max(res.Now, t.snap.now()))
	for i, it := range s.items {
		it.recordProbe(&res.Verdicts[i], res.Now, basis)
	}
}

// tooLarge returns the BurstExceeded status of a limit. It is Partial, without Remaining, if the store was not read.
func (it *item) tooLarge() enforce.Status {
	s := early(enforce.BurstExceeded, it.limit)
	s.Retry = it.maxWait()
	s.Reset = s.Retry
	s.WindowSeconds = uint32(it.window.Length().Duration().Seconds())
	s.Partial = it.basis == unasked || it.basis == local
	if !s.Partial {
		s.Remaining = remaining(it.leftOfLimit())
	}
	return s
}
