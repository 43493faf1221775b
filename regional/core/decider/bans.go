package decider

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

// noteOffenders tells Config.Offended of each limit with `ban` that has denied a request which is answered.
func (t *task) noteOffenders() {
	for i := range t.items {
		it := &t.items[i]
		if it.limit.Ban == nil || t.e.cfg.Offended == nil || !t.isOffence(it) {
			continue
		}
		if key, ok := t.banKey(it.count); ok {
			rule := it.count.rule
			shadow := rule.Shadow || t.inShadow
			t.e.cfg.Offended(quota.Offender{
				Key: key, Rule: rule.ID, Limit: it.limit.Name, Shadow: shadow,
				DenialsPerSecond: it.limit.Ban.DenialsPerSecond,
			})
		}
	}
}

// isOffence reports whether a request for new work is denied because the client has used up this very limit.
func (t *task) isOffence(it *item) bool {
	if it.state != short || it.reason() != enforce.GlobalExhausted {
		return false
	}
	if t.req.Waits || it.limit.Override || it.onDenial == isSpent {
		return false
	}
	return it.count.rule.Shadow || t.over()
}

// banKey returns the key that bans the descriptor of a count.
func (t *task) banKey(c *count) (k quota.Key, ok bool) {
	for i, d := range t.plan.descriptors {
		if d.claim >= 0 && &t.counts[d.claim] == c {
			set, sent := t.snap.Set, &t.req.Descriptors[i]
			return set.BanKey(t.req.Domain, set.Offender(t.req.Domain, sent.Entries, sent.Sources, t.e.cfg.IPv6Bits))
		}
	}
	return "", false
}
