package budgetview

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Customer is a customer's state in one budget. Scripts depend on the JSON names, including those of nested types.
type Customer struct {
	Account string            `json:"account"`
	Domain  string            `json:"domain"`
	Keys    map[string]string `json:"keys"`
	Budget  string            `json:"budget"`
	// Version is 0 if the customer has no record.
	Version uint64 `json:"version"`
	// OwnLimit is null, and Anchor is empty, if the rule's value applies.
	OwnLimit *uint32     `json:"own_limit"`
	Anchor   string      `json:"anchor"`
	Balance  show.Tokens `json:"balance"`
	// Limit is the effective limit. Used excludes what the prepaid balance covered, and Left includes the balance.
	Limit show.Tokens `json:"limit"`
	Used  quota.Total `json:"used"`
	Left  show.Tokens `json:"left"`
	Per   string      `json:"per"`
	// Period is null unless the budget uses fixed windows.
	Period   *customerPeriod `json:"period"`
	NoEffect string          `json:"no_effect"`
	// Rate is the custom rate limit, or empty if the rule's applies. RateKeys is its descriptor, which includes the
	// plan if the budget is a shared counter.
	Rate     string            `json:"rate"`
	RateKeys map[string]string `json:"rate_keys,omitempty"`
	// Meter is set if the budget counts usage without limiting it. Limit and Left are then 0.
	Meter bool `json:"meter,omitempty"`
	// Held and ServesOverage are as in BudgetUse.
	Held          show.Tokens `json:"held"`
	ServesOverage bool        `json:"serves_overage,omitempty"`
	// TemporaryLimit is set if Limit is temporary.
	TemporaryLimit bool `json:"temporary_limit,omitempty"`
	// InheritedAnchor is the customer's billing date, if the account follows it and has no Anchor.
	InheritedAnchor string `json:"inherited_anchor,omitempty"`
}

type customerPeriod struct {
	Start       *time.Time  `json:"start"`
	End         *time.Time  `json:"end"`
	Limit       show.Tokens `json:"limit"`
	Charged     quota.Total `json:"charged"`
	FromBalance quota.Total `json:"from_balance"`
	AwayAtStart []string    `json:"away_at_start"`
	AwayAtEnd   []string    `json:"away_at_end"`
	// Shortened is set if a restore lost part of the period's usage.
	Shortened   bool        `json:"shortened"`
	Corrections corrections `json:"corrections"`
	// ClosingBalance is null while the period runs, and if it closed before cluster version 15.
	ClosingBalance *show.Tokens `json:"closing_balance"`
	Statement
}

// fromRequests converts an amount in requests, the unit of the Customers service, to tokens.
func fromRequests(n float64) show.Tokens { return show.Tokens(math.Round(n * float64(quota.Token))) }

func ToCustomer(m *quoratev1.Customer) Customer {
	c := Customer{
		Account: m.GetId(), Domain: m.GetDomain(), Keys: m.GetKeys(), Budget: m.GetBudget(), Version: m.GetVersion(),
		Anchor: m.GetAnchor(), InheritedAnchor: m.GetInheritedAnchor(),
		Balance: fromRequests(m.GetBalance()), Limit: fromRequests(m.GetLimit()),
		Used: quota.TotalOfFloat(m.GetUsed()), Left: fromRequests(m.GetLeft()),
		Per: m.GetPer(), Period: toCustomerPeriod(m.GetPeriod()), NoEffect: m.GetNoEffect(),
		Rate: m.GetRate(), RateKeys: m.GetRateKeys(), Meter: m.GetMeter(),
		Held: fromRequests(m.GetHeld()), ServesOverage: m.GetServesOverage(), TemporaryLimit: m.GetTemporaryLimit(),
	}
	if m != nil {
		c.OwnLimit = m.OwnLimit
	}
	return c
}

func toCustomerPeriod(m *quoratev1.CustomerPeriod) *customerPeriod {
	if m == nil {
		return nil
	}
	p := &customerPeriod{
		Start: show.ToTime(m.GetStart()), End: show.ToTime(m.GetEnd()), Limit: fromRequests(m.GetLimit()),
		Charged: quota.TotalOfFloat(m.GetCharged()), FromBalance: quota.TotalOfFloat(m.GetFromBalance()),
		AwayAtStart: show.NotNull(m.GetAwayAtStart()), AwayAtEnd: show.NotNull(m.GetAwayAtEnd()),
		Shortened: m.GetShortened(), Corrections: toCorrections(m.GetCorrections()),
		Statement: statementOf(m.GetPlan(), m.GetOveragePlan(), m.Included, m.Overage),
	}
	if m.ClosingBalance != nil {
		p.ClosingBalance = new(fromRequests(m.GetClosingBalance()))
	}
	return p
}

// KeysText formats keys as a sorted list, like "org=acme, user=ann".
func KeysText(keys map[string]string) string { return joinKeys(slices.Sorted(maps.Keys(keys)), keys) }

func joinKeys(order []string, values map[string]string) string {
	var parts []string
	for _, key := range order {
		parts = append(parts, key+"="+values[key])
	}
	return strings.Join(parts, ", ")
}

// keysText formats the customer's keys in the order of their rule, which the account's id has.
func (c Customer) keysText() string {
	position := func(key string) int { return strings.Index(c.Account, "|"+key+"=") }
	keys := slices.Sorted(maps.Keys(c.Keys))
	slices.SortStableFunc(keys, func(a, b string) int { return cmp.Compare(position(a), position(b)) })
	return joinKeys(keys, c.Keys)
}

func (c Customer) Name() string {
	if c.Budget == "" {
		return c.keysText()
	}
	return c.keysText() + " (" + c.Budget + ")"
}

// limit describes the customer's quota, excluding their prepaid balance.
func (c Customer) limit() string {
	switch {
	case c.hasNoBudget():
		return ""
	case c.Meter:
		return "metered per " + c.Per
	case c.Per == "":
		return "no rule"
	case c.Per == Prepaid:
		return Prepaid
	case c.TemporaryLimit:
		return fmt.Sprintf("%s per %s, temporary", c.Limit, c.Per)
	case c.OwnLimit == nil:
		return fmt.Sprintf("%s per %s, from the rule", c.Limit, c.Per)
	}
	return fmt.Sprintf("%s per %s", c.Limit, c.Per)
}

// anchor describes the billing date in effect, or returns "".
func (c Customer) anchor() string {
	if c.InheritedAnchor != "" {
		return c.InheritedAnchor + " (inherited)"
	}
	return c.Anchor
}

// Summary describes the record in one line.
func (c Customer) Summary() string {
	if c.hasNoBudget() {
		return "rate " + cmp.Or(c.rate(), "from the rule")
	}
	parts := []string{c.limit()}
	if c.Rate != "" {
		parts = append(parts, "rate "+c.rate())
	}
	if anchor := c.anchor(); anchor != "" {
		parts = append(parts, "anchor "+anchor)
	}
	if c.Balance != 0 || c.Per == Prepaid {
		parts = append(parts, "balance "+c.Balance.String())
	}
	if c.Version > 0 {
		parts = append(parts, fmt.Sprint("version ", c.Version))
	}
	return strings.Join(parts, ", ")
}

// limitText formats a custom limit, or returns "" if there is none.
func limitText(custom *uint32) string {
	if custom == nil {
		return ""
	}
	return fmt.Sprint(*custom)
}

// CustomerChange is the result of changing a record. Scripts depend on the JSON names.
type CustomerChange struct {
	// Changed is false if there was nothing to do.
	Changed  bool     `json:"changed"`
	Customer Customer `json:"customer"`
	Warnings []string `json:"warnings"`
	// Missing is the shortfall of a negative top-up that exceeded the balance.
	Missing show.Tokens `json:"missing"`
}

func ToCustomerChange(a *quoratev1.CustomerChange) CustomerChange {
	return CustomerChange{
		a.GetChanged(), ToCustomer(a.GetCustomer()), show.NotNull(a.GetWarnings()), fromRequests(a.GetMissing()),
	}
}

// hasNoBudget reports whether no budget applies to the customer, so that they can only have a custom rate limit.
func (c Customer) hasNoBudget() bool { return c.Per == "" && c.Version == 0 }

// rate formats the custom rate limit, followed by its plan unless the customer's keys include that.
func (c Customer) rate() string {
	plan := maps.Clone(c.RateKeys)
	maps.DeleteFunc(plan, func(key, value string) bool { return c.Keys[key] == value })
	if len(plan) == 0 {
		return c.Rate
	}
	return c.Rate + " with " + KeysText(plan)
}

// allKeys returns keys that identify both the record and the custom rate limit.
func (c Customer) allKeys() map[string]string {
	if len(c.RateKeys) > 0 {
		return c.RateKeys
	}
	return c.Keys
}

// amount formats an amount of the customer's budget. It is empty if they have only a custom rate limit.
func (c Customer) amount(n fmt.Stringer) string {
	if c.hasNoBudget() && n.String() == "0" {
		return ""
	}
	return n.String()
}

// left formats the remaining quota, or returns "" if no budget limits the customer.
func (c Customer) left() string {
	if c.Meter || c.hasNoBudget() {
		return ""
	}
	return c.Left.String()
}
