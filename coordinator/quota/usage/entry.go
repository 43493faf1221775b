package usage

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// An entry says when it was made, and under which plan. So it does not matter how late it is booked, or in which order:
//
//	a refund cancels only charges that were made by its time (account_refund.go)
//	the newest request chooses the plan (account_charge.go)
//	an erasure drops what was made before it (erasure.go)
//
// These times are those of the agents' clocks. A reservation carries the time of its charge, so the clocks need not
// agree for its refund.

// Entry is a usage delta: the sum of a region's requests for one key, as reported in a batch.
type Entry struct {
	Key quota.Key
	// Net is the costs, less the refunds that arrived before the entry was sealed. It is negative for a refund that the
	// region could not offset against unsent charges.
	Net quota.Tokens
	// Chosen is the limit under which the requests were served, if the key does not say it: that of their plan, their
	// override, or a budget that serves overage. Otherwise it is 0.
	Chosen quota.Tokens
	// Plan is the plan that the requests named. It is 0 without a counter, and before cluster version 15.
	Plan rules.PlanID
	// Made is the Unix time of its oldest request. A settlement or a refund has the time of the request that it
	// corrects.
	Made quota.Micros
	// Latest is the time of its newest request, whose plan is Chosen. It is 0 if it has only settlements and refunds.
	Latest quota.Micros
	// Netted is the latest request time among the refunds and the settlements included in Net, or 0 without any. The
	// requests that they correct can be in other entries.
	Netted quota.Micros
	// Until is 0 if Net is final costs. Otherwise Net is holds less their releases, and Until is the Unix time at which
	// they expire, or OldestHolds or Forfeit.
	Until quota.Micros

	// Mapped is what Chosen stands for under the current rules, or zero if that is Chosen itself. It is never sent or
	// stored: the books derive it when they book the entry.
	Mapped PlanLimit
	// Region is the region that has reported the entry. The books set it, too, but only from cluster version 16 on.
	Region string
}

// OldestHolds is the Until of a release that has no reservation to say when its hold expires.
const OldestHolds = quota.Micros(1)

// Forfeit is the Until of an amount that counts against the limit like a charge, but is never billed. It travels as a
// hold, and needs cluster version 16.
const Forfeit = quota.Micros(2)

// PlanLimit is a customer's plan and its limit. An edit can leave that limit in doubt (plans.go).
type PlanLimit struct {
	// ID is 0 if requests have named only the limit.
	ID rules.PlanID
	// Highest counts for the balance, events and invoices.
	Highest quota.Tokens
	// Lowest caps the allowances. It is 0 unless the plan is in doubt.
	Lowest quota.Tokens
}

// PlanLimit returns the limit of the entry's plan under the current rules.
func (e Entry) PlanLimit() PlanLimit {
	return cmp.Or(e.Mapped, PlanLimit{ID: e.Plan, Highest: e.Chosen})
}

func (e Entry) NamesPlan() bool { return e.Chosen > 0 || e.Plan != 0 }

func (e Entry) HasPlanOf(other Entry) bool { return e.Chosen == other.Chosen && e.Plan == other.Plan }

func (e Entry) IsHold() bool { return e.Until != 0 }

func (e Entry) IsRefund() bool { return e.Net < 0 }

// NamesCharge reports whether an amount is a refund that names the time of its charge. It may need an entry of its
// own.
func (dated) NamesCharge(net quota.Tokens) bool { return net < 0 }

func (dated) IsMadeBy(e Entry, at quota.Micros) bool { return e.Made <= at }

// bytes is about what a message needs for an entry and its times.
func (dated) bytes(k quota.Key) int { return KeyBytes(k) + KeyBytes("") }

func (dated) hasWrongTimes(e Entry) bool {
	return IsOutside(0, quota.Tokens(e.Made), quota.Tokens(e.Latest), quota.Tokens(e.Netted), quota.Tokens(e.Until))
}

// Entry returns the entry for an amount that a check adds to its key.
func (a *Check) Entry(net quota.Tokens) Entry {
	e := Entry{Key: a.Key, Net: net, Chosen: a.Chosen, Plan: a.Plan, Made: a.Made, Until: a.Until}
	if !a.Purpose.IsFollowUp() && net > 0 {
		e.Latest = a.Made
	}
	return e
}

// Entry returns an entry with the plan of a want.
func (w *Want) Entry(net quota.Tokens) Entry {
	return Entry{Key: w.Key, Net: net, Chosen: w.Chosen, Plan: w.Plan, Made: w.Made, Latest: w.Made}
}

// Replaces reports whether the plan of e supersedes the present one, which a request set at the time at.
func (dated) Replaces(e Entry, hasPlan bool, at quota.Micros) bool {
	return !hasPlan || e.Latest != 0 && e.Latest >= at
}

// Times holds the timestamps of an entry in a store, as in Entry. first is like made, but ignores settlements.
type Times struct{ Made, First, Latest, Netted quota.Micros }

// Merged returns the times of an entry in a line after e is added to it.
func (dated) Merged(had Times, e Entry) Times {
	return Times{
		Made:   min(had.Made, e.Made),
		First:  cmp.Or(min(had.First, e.Latest), had.First, e.Latest),
		Latest: max(had.Latest, e.Latest),
		Netted: max(had.Netted, e.Netted),
	}
}

// lateMark separates the key from the time in a LateKey. No real key contains it, because there a % is followed by
// hexadecimal digits.
const lateMark = "#%t"

// LateKey returns the pseudo-key under which a store keeps refunds whose charge has left the open entry. reserved is
// the Unix time of that charge. The pseudo-key is in the shard of k but has no allowance, so the refund does not free
// the allowance of k before it is booked.
func LateKey(k quota.Key, reserved quota.Micros) quota.Key {
	return k + lateMark + quota.Key(strconv.FormatInt(int64(reserved), 10))
}

// SpillKey returns the pseudo-key under which a store keeps the amount of a full entry. name is that entry's key or
// pseudo-key, and number is unique in its batch. It has the mark of a LateKey, so a batch lists it like the entry.
func SpillKey(name quota.Key, number int) quota.Key {
	return name + lateMark + quota.Key(fmt.Sprintf("+%06d", number))
}

// IsPseudoKey reports whether a key is a LateKey, a SpillKey, or that of a store's holds.
func IsPseudoKey(k quota.Key) bool {
	return strings.Contains(string(k), lateMark) || strings.Contains(string(k), HoldMark)
}

// SplitLate returns the arguments of LateKey, or any other key as it is and 0.
func SplitLate(late quota.Key) (k quota.Key, reserved quota.Micros) {
	key, digits, found := strings.Cut(string(late), lateMark)
	if !found {
		return late, 0
	}
	at, _ := strconv.ParseInt(digits, 10, 64)
	return quota.Key(strings.Clone(key)), quota.Micros(at)
}

// Listed converts a store's entry to its form in a batch: a dated entry under a pseudo-key gets its real key.
func (e Entry) Listed() Entry {
	e.Key = e.Form().keyOf(e.Key)
	return listedHold(e)
}

// keyOf returns the key of the entry that a line has under a name.
func (dated) keyOf(name quota.Key) quota.Key {
	k, _ := SplitLate(name)
	return k
}

func (e Entry) HasWrongTerms() bool {
	return IsOutside(0, e.Chosen) || e.Plan > rules.MaxPlanID || e.Form().hasWrongTimes(e)
}

// A line keeps the open holds of a key apart from its costs, in one entry for each time of expiry. These entries are
// numbered, and one that is empty or overdue is used again, so that they do not pile up in a partition. The key's own
// entry only counts them against the allowance.
//
// A release works like a refund. As far as its hold is still open, it frees the allowance at once. The rest gets an
// entry of its own, and frees it when that is booked.

// HoldMark follows the key in the pseudo-key of these entries. They have their time of expiry in the field netted.
const HoldMark = "#%h"

// listedHold returns an entry under a holdKey as a batch has it, and any other as it is.
func listedHold(e Entry) Entry {
	if key, _, isHold := strings.Cut(string(e.Key), HoldMark); isHold {
		e.Key = quota.Key(strings.Clone(key))
		e.Until = e.Netted
		e.Netted = 0
	}
	return e
}

// LastSecond returns what an entry has spent in its last second. After a partition, an entry can span hours.
func (e Entry) LastSecond() quota.Tokens {
	end := max(e.Made, e.Latest)
	return Spending{From: e.Made, To: end, Tokens: e.Net}.InSecondBefore(end)
}

// MayBe reports whether a plan with this limit can be the customer's.
func (p PlanLimit) MayBe(limit quota.Tokens) bool {
	if p.Lowest == 0 {
		return limit == p.Highest
	}
	return limit == 0 || p.Lowest <= limit && limit <= p.Highest
}

func (e Entry) MappedTo(p PlanLimit) Entry {
	if p != e.PlanLimit() {
		e.Mapped = p
	}
	return e
}
