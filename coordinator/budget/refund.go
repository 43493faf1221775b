package budget

import (
	"slices"
	"strconv"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// A closed period never changes. A refund of what was reserved in it is a correction: it returns what the balance had
// paid, and makes no room in the running period.

// Correction is the sum of the refunds that came in one period for the reservations of a closed one.
type Correction struct {
	// Of is the closed period, and In the start of the one in which the refunds came.
	Of rules.Window `json:"of"`
	In quota.Micros `json:"in_us"`
	// Refunded is never more than was charged in the closed period, in all its corrections together. ToBalance is the
	// part of it that the balance has got back, and never more than it had paid.
	Refunded  quota.Tokens `json:"refunded"`
	ToBalance quota.Tokens `json:"to_balance,omitempty"`
}

// lateMark is in no key of a budget: a % is followed by hexadecimal digits there.
const lateMark = "#%t"

// LateKey returns the key under which a region reports the refund of a reservation that may be older than the running
// period. reserved is its Unix time. The key has the shard of k, and no allowance: so the refund makes no room in the
// region before the books have seen it.
func LateKey(k quota.Key, reserved quota.Micros) quota.Key {
	return k + lateMark + quota.Key(strconv.FormatInt(int64(reserved), 10))
}

// IsLate reports whether a key is a result of LateKey.
func IsLate(k quota.Key) bool { return strings.Contains(string(k), lateMark) }

// SplitLate returns the arguments of LateKey, or any other key as it is and 0.
func SplitLate(late quota.Key) (k quota.Key, reserved quota.Micros) {
	key, digits, found := strings.Cut(string(late), lateMark)
	if !found {
		return late, 0
	}
	at, _ := strconv.ParseInt(digits, 10, 64) // a refund without a time counts in the running period
	return quota.Key(strings.Clone(key)), quota.Micros(at)
}

// CorrectionsIn returns the corrections that came in a period.
func (c *Customer) CorrectionsIn(p Period) (all []Correction) {
	for _, x := range c.Corrections {
		if x.In == p.Start {
			all = append(all, x)
		}
	}
	return all
}

// correct makes as much of a refund a correction as the closed period of its reservation has charged. It returns that
// part. The rest was booked after the period's end.
func (a *account) correct(reserved quota.Micros, refund quota.Tokens) quota.Tokens {
	c := a.of()
	i := slices.IndexFunc(c.Closed, func(p Period) bool { return p.Start <= reserved && reserved < p.End })
	if i < 0 || reserved >= a.period.Start {
		return 0
	}
	p := c.Closed[i]
	for _, x := range c.Corrections {
		if x.Of == p.Window {
			p.Charged -= x.Refunded
			p.Paid -= x.ToBalance
		}
	}
	refund = min(refund, p.Charged)
	if refund <= 0 {
		return 0
	}
	toBalance := max(0, min(refund, p.Paid))
	c.Balance = add(c.Balance, toBalance)
	c.addCorrection(Correction{Of: p.Window, In: a.period.Start, Refunded: refund, ToBalance: toBalance})
	return refund
}

func (c *Customer) addCorrection(x Correction) {
	c.Corrections = slices.Clone(c.Corrections) // copies of the customer share the list
	for i := range c.Corrections {
		if same := &c.Corrections[i]; same.Of == x.Of && same.In == x.In {
			same.Refunded += x.Refunded
			same.ToBalance += x.ToBalance
			return
		}
	}
	c.Corrections = append(c.Corrections, x)
}

// origin says where and when an entry was made.
type origin struct {
	region string
	// after is when the batch before it was booked.
	after quota.Micros
	// reserved is the time of the reservation that it refunds, 0 if it names none.
	reserved quota.Micros
}

// refundable returns the part of a refund that counts in the running period. It makes corrections of the other parts.
// What no period has charged is not refunded, so none is below 0.
func (b *Books) refundable(a *account, refund quota.Tokens, from origin) quota.Tokens {
	if from.reserved > 0 {
		refund -= a.correct(from.reserved, refund)
	}
	if a.limit != nil && !a.limit.InFixedWindows() {
		return refund
	}
	running := min(refund, max(0, a.period.Charged))
	if refund > running && from.reserved == 0 && b.mayPredate(from, a.period.Start) {
		a.correct(a.period.Start-1, refund-running)
	}
	return running
}

// mayPredate reports whether an entry may have been made before a period began, although it is booked only now.
func (b *Books) mayPredate(from origin, start quota.Micros) bool {
	if from.after < start && b.now-start <= silentAfter {
		return true
	}
	return slices.ContainsFunc(b.absences, func(x Absence) bool {
		return x.Region == from.region && x.concerns(start) && b.now-x.Until <= 2*silentAfter
	})
}
