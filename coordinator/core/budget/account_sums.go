package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// One entry has at most quota.MaxTokens, about 9 billion hits, because it has passed through Lua. An account adds up
// many, in two ways:
//
//	a period's Charged and Paid   are invoiced, and have a carry (quota.Total)
//	all other sums                are exact up to maxSum, which is over 500 times the largest limit
//
// What goes back to a region, as an allowance or in a hint, is clamped to quota.MaxTokens again. That changes no
// decision, because no cost is larger.

// maxSum is about 2.3 trillion hits. Three such sums can be added without overflow.
const maxSum quota.Tokens = 1 << 61

// sumRange is the arithmetic of an account's sums.
type sumRange struct {
	// isNarrow says that they stop at quota.MaxTokens, as they do before cluster version 16.
	isNarrow bool
}

func (newestVersion) sumRange() sumRange { return sumRange{} }

func (r sumRange) add(x, y quota.Tokens) quota.Tokens {
	if r.isNarrow {
		return usage.Add(x, y)
	}
	return max(-maxSum, min(x+y, maxSum))
}

// of returns a total as a sum.
func (r sumRange) of(t quota.Total) quota.Tokens {
	carry := quota.Tokens(min(t.Carry, int64(maxSum/quota.Token)))
	if r.isNarrow {
		carry = 0
	}
	return r.add(t.Tokens, carry*quota.Token)
}

// withoutCarry returns a period whose Charged and Paid are sums, for calculations. It must not be stored.
func (r sumRange) withoutCarry(p Period) Period {
	p.Charged = r.of(p.TotalCharged())
	p.Paid = r.of(p.TotalPaid())
	p.ChargedCarry = 0
	p.PaidCarry = 0
	return p
}

// withCarry returns the stored form of a period whose Charged and Paid are sums.
func withCarry(p Period) Period {
	charged := quota.TotalOf(p.Charged)
	paid := quota.TotalOf(p.Paid)
	p.Charged, p.ChargedCarry = charged.Tokens, charged.Carry
	p.Paid, p.PaidCarry = paid.Tokens, paid.Carry
	return p
}

// isNoSum reports whether any amount is below minimum or above maxSum.
func isNoSum(minimum quota.Tokens, amounts ...quota.Tokens) bool {
	return slices.Min(amounts) < minimum || slices.Max(amounts) > maxSum
}

// setSumRanges gives all accounts the arithmetic of the books' version.
func (b *Books) setSumRanges() {
	for i := range b.shards {
		for _, a := range b.shards[i].accounts.all {
			a.sums = b.behaviour.sumRange()
		}
	}
}

// hasWideSums reports whether a stored account has a sum that books before cluster version 16 reject.
func (a Account) hasWideSums() bool {
	sums := []quota.Tokens{a.Used, a.Statement.Forgiven, a.Statement.Taken}
	for _, tier := range a.Statement.Tiers {
		sums = append(sums, tier.Limit, tier.Used)
	}
	for _, h := range a.Holds {
		sums = append(sums, h.Tokens)
	}
	for _, s := range a.Timeline {
		sums = append(sums, s.Net)
	}
	if a.Customer != nil {
		sums = a.Customer.appendSums(sums)
	}
	return usage.IsOutside(-quota.MaxTokens, sums...)
}

func (c *Customer) appendSums(sums []quota.Tokens) []quota.Tokens {
	sums = append(sums, c.Balance, c.Paid, c.NotifiedLimit, c.Unplaced, c.Doubtful)
	if c.Record != nil {
		sums = append(sums, c.Record.Funded)
	}
	for _, p := range slices.Concat(c.Waiting, c.Missing, c.Payments) {
		sums = append(sums, p.Tokens)
	}
	for _, u := range c.Late {
		sums = append(sums, u.Tokens, u.Limit)
	}
	for _, x := range c.Corrections {
		sums = append(sums, x.Refunded, x.ToBalance)
	}
	for _, p := range c.Closed {
		sums = append(sums, p.Unplaced, p.Overdrawn, p.Balance, p.Included, p.Entitlement)
	}
	return sums
}
