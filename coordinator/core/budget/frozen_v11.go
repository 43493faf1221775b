package budget

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// Frozen: logs of cluster version 11 and older must keep their meaning.

// version11 is the behaviour of cluster version 11, as overrides of version12 (see version.go).
type version11 struct{ version12 }

// erasedDomain is left out, so an erasure can also match a customer of a domain with a similar name.
func (version11) erasedDomain(Selector) uint64 { return 0 }

func (version11) keepsTombstone(*Books, *Erasure) bool { return false }

// In version 11, late usage counts against the running period, and no key is retired:

func (version11) began(*Books, usage.Entry, quota.Micros) quota.Micros { return never }

func (version11) retire(*Books, quota.Key) {}

// Version 11 lets a customer exceed a limit in these ways:

// requireFit leaves the cap to the planner.
func (version11) requireFit(*Books, *account) {}

func (v version11) requireFitAfterEdit(b *Books, a *account) {
	v.requireFitAfterHandover(b, int(a.shard), a)
}

func (version11) requireFitAfterHandover(b *Books, shard int, a *account) {
	if b.headroom(nil, a.key, a) >= 0 {
		return
	}
	for _, r := range b.regions {
		r.lines[shard].markStale()
	}
}

func (version11) limitPostponing(_ *Books, _ *region, all []Booking) []Booking { return all }

// indexPlans finds none, so an account keeps the limit that its last request named, whatever becomes of that plan.
func (version11) indexPlans(*rules.Set) planIndex { return planIndex{} }

// Version 11 differs in merging accounts:

// staysBehind lets a later rename move the periods of a merged account to its successor, if that has become idle.
func (version11) staysBehind(*account) bool { return false }

// takeWaitingRefunds leaves them in the old account, which their charges never reach.
func (version11) takeWaitingRefunds(*account) []Pending { return nil }

// undateCharge keeps the date, so an older refund can stay unplaced.
func (version11) undateCharge(*account, usage.Entry) {}

// Version 11 differs in refunds to the balance:

// notePayment records nothing, so a refund is lost to the balance once the limit has covered another charge.
func (version11) notePayment(*account, usage.Entry, quota.Tokens) {}
