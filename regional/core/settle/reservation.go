package settle

import (
	"cmp"
	"slices"
	"unicode/utf8"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

// Reservation records where and when a check has charged its estimate. It is encoded in the id that the client sends
// back with the real cost, so any agent can correct the same accounts, even if the rules have changed since.
type Reservation struct {
	// Waived has bit i set if descriptor i was admitted without a charge. There are at most 64 descriptors.
	Waived uint64
	// At is the Unix time of the charge.
	At quota.Micros
	// Accounts are the budgets that were charged. It is nil if they do not fit into the id.
	Accounts []enforce.Account
	// HasFinal says that some account has held the estimate, or left it out. It stands in for Accounts if that is dropped.
	HasFinal bool
	// IsAnchored is for ReservationID. It is true if the reservation names accounts, except in an id in JSON.
	IsAnchored bool
}

// Reserve returns the reservation for an admitted request that has Reserves set. wall is the present Unix time, which
// is used if the decision has no time of its own.
func Reserve(d *enforce.Decision, wall quota.Micros) Reservation {
	r := Reservation{At: cmp.Or(d.Charges.At, wall), Accounts: d.Charges.Accounts}
	for i := range d.Statuses {
		if !d.Statuses[i].Charged() {
			r.Waived |= 1 << i
		}
	}
	r.HasFinal = slices.ContainsFunc(r.Accounts, func(a enforce.Account) bool { return a.Final || a.Until != 0 })
	unfit := func(a enforce.Account) bool { return !utf8.ValidString(string(a.Key)) } // JSON would change it
	if len(r.Accounts) > enforce.MaxAccounts || slices.ContainsFunc(r.Accounts, unfit) {
		r.Accounts = nil
	}
	r.IsAnchored = len(r.Accounts) > 0
	return r
}

// Complete turns a result of enforce.Settlement into the settlement of this reservation. A descriptor that was not
// charged costs nothing in it.
func (r Reservation) Complete(req *enforce.Request) {
	req.Reserved = r.At
	req.Accounts = r.Accounts
	req.AfterReserve = r.HasFinal
	for i := range req.Descriptors {
		if d := &req.Descriptors[i]; r.Waived&(1<<i) != 0 {
			d.Hits = new(uint64)
			d.Refund = false
			d.Estimate = 0
		}
	}
}
