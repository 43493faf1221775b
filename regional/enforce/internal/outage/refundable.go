package outage

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Refundable returns the most that Refund, or RefundFull under local_full, would give back to a key.
func (b Buckets) Refundable(k quota.Key, policy rules.OnStoreFailure) quota.Tokens {
	if f := b.outage.full.owing[k]; f != nil && policy == rules.OnStoreFailureLocalFull {
		return f.owed - f.sent
	}
	if d := b.outage.debts[k]; d != nil && !d.charging && policy == rules.OnStoreFailureLocal {
		return d.owed
	}
	return 0
}
