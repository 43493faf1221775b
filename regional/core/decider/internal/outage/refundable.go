package outage

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Refundable returns how much can be refunded to a key in memory: what this agent has admitted during an outage, and
// has not begun to send to the store. It changes nothing, so a caller can check several keys and then refund all or
// none. It is 0 for the policies allow and deny, which keep no bucket.
func (b Buckets) Refundable(k quota.Key, policy rules.OnStoreFailure) quota.Tokens {
	isOptimistic := policy == rules.OnStoreFailureLocalFull || policy == rules.OnStoreFailureBounded
	if f := b.outage.optimistic.owing[k]; f != nil && isOptimistic {
		return f.owed - f.sent
	}
	if d := b.outage.debts[k]; d != nil && !d.charging && policy == rules.OnStoreFailureLocal {
		return d.owed
	}
	return 0
}
