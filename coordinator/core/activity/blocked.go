package activity

import (
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// A blocked request reaches no limit, so no report of usage has it. The Log counts it from the latest denials, under a
// key of its own: the descriptor with the limit name #block, as in shop|user=ann#%23block. Such a key counts requests,
// because denials do not carry their cost.

const (
	blockedSuffix = "#%23block"
	blockedReason = "blocked" // of a block and of a ban
)

// IsBlocked reports whether a key of a list stands for the blocked requests of a descriptor, and not for a limit.
func IsBlocked(k quota.Key) bool { return strings.HasSuffix(string(k), blockedSuffix) }

// countBlocked takes the blocked requests among the denials in a message that was sent at some time.
func (l *Log) countBlocked(sent quota.Micros, region string, all []quota.Denial) {
	for _, d := range all {
		if d.Reason != blockedReason || d.Key == "" || len(d.Key) > maxDenialBytes || d.Count <= 0 {
			continue
		}
		last := sent - quota.MicrosOf(d.Age)
		span := quota.MicrosOf(d.Span)
		if l.isErasedSince(last-span, d.Key) {
			continue
		}
		u := quota.Usage{Key: d.Key + blockedSuffix, Denied: quota.Whole(uint64(min(d.Count, quota.MaxWhole)))}
		l.count(last, span, sender{region: region}, &u)
	}
}

// readBlocked is read and score for such a key. It has the rule with which agents deny blocked requests.
func (e *entry) readBlocked(now quota.Micros) {
	if e.rule == nil {
		id, _ := rules.DecodeKey(e.key) // only the domain is needed
		e.rule = new(rules.Blocks).Rule(id.Domain)
		e.limit = &e.rule.Limits[0]
	}
	e.score(now)
}
