package budget

import "github.com/quorate/quorate/coordinator/quota"

// Frozen: logs of cluster version 11 and older must keep their meaning.

// notePayment records nothing, so a refund is lost to the balance once the limit has covered another charge.
func (version11) notePayment(*account, Entry, quota.Tokens) {}
