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

// Customer is one customer of one budget. Scripts depend on the JSON names, also of the types below.
type Customer struct {
	Account string            `json:"account"`
	Domain  string            `json:"domain"`
	Keys    map[string]string `json:"keys"`
	Budget  string            `json:"budget"`
	// Version is 0 without a record.
	Version uint64 `json:"version"`
	// OwnLimit is null, and Anchor empty, if the rule decides.
	OwnLimit *uint32     `json:"own_limit"`
	Anchor   string      `json:"anchor"`
	Balance  show.Tokens `json:"balance"`
	// Limit is the one in force. Used is without what the balance has paid, and Left with the balance.
	Limit show.Tokens `json:"limit"`
	Used  show.Tokens `json:"used"`
	Left  show.Tokens `json:"left"`
	Per   string      `json:"per"`
	// Period is null without fixed windows.
	Period   *customerPeriod `json:"period"`
	NoEffect string          `json:"no_effect"`
	// Rate is empty if the rule decides. RateKeys are those of its descriptor: with a counter they also name the plan.
	Rate     string            `json:"rate"`
	RateKeys map[string]string `json:"rate_keys,omitempty"`
	// Meter says that the budget only counts. Limit and Left are 0.
	Meter bool `json:"meter,omitempty"`
}

type customerPeriod struct {
	Start       *time.Time  `json:"start"`
	End         *time.Time  `json:"end"`
	Limit       show.Tokens `json:"limit"`
	Charged     show.Tokens `json:"charged"`
	FromBalance show.Tokens `json:"from_balance"`
	AwayAtStart []string    `json:"away_at_start"`
	AwayAtEnd   []string    `json:"away_at_end"`
	// Shortened says that a restore has lost a part of the period's use.
	Shortened   bool        `json:"shortened"`
	Corrections corrections `json:"corrections"`
}

// fromRequests returns an amount of the service Customers.
func fromRequests(n float64) show.Tokens { return show.Tokens(math.Round(n * float64(quota.Token))) }

func ToCustomer(m *quoratev1.Customer) Customer {
	c := Customer{
		Account: m.GetId(), Domain: m.GetDomain(), Keys: m.GetKeys(), Budget: m.GetBudget(), Version: m.GetVersion(),
		Anchor:  m.GetAnchor(),
		Balance: fromRequests(m.GetBalance()), Limit: fromRequests(m.GetLimit()), Used: fromRequests(m.GetUsed()),
		Left: fromRequests(m.GetLeft()),
		Per:  m.GetPer(), Period: toCustomerPeriod(m.GetPeriod()), NoEffect: m.GetNoEffect(),
		Rate: m.GetRate(), RateKeys: m.GetRateKeys(), Meter: m.GetMeter(),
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
	return &customerPeriod{
		show.ToTime(m.GetStart()), show.ToTime(m.GetEnd()), fromRequests(m.GetLimit()), fromRequests(m.GetCharged()),
		fromRequests(m.GetFromBalance()),
		show.NotNull(m.GetAwayAtStart()), show.NotNull(m.GetAwayAtEnd()), m.GetShortened(), toCorrections(m.GetCorrections()),
	}
}

// KeysText returns keys for people.
func KeysText(keys map[string]string) string {
	var parts []string
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		parts = append(parts, key+"="+keys[key])
	}
	return strings.Join(parts, ", ")
}

func (c Customer) Name() string {
	if c.Budget == "" {
		return KeysText(c.Keys)
	}
	return KeysText(c.Keys) + " (" + c.Budget + ")"
}

// limit says what the customer may use besides their balance.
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
	case c.OwnLimit == nil:
		return fmt.Sprintf("%s per %s, from the rule", c.Limit, c.Per)
	}
	return fmt.Sprintf("%s per %s", c.Limit, c.Per)
}

// Summary says in a line what the record has.
func (c Customer) Summary() string {
	if c.hasNoBudget() {
		return "rate " + cmp.Or(c.rate(), "from the rule")
	}
	parts := []string{c.limit()}
	if c.Rate != "" {
		parts = append(parts, "rate "+c.rate())
	}
	if c.Anchor != "" {
		parts = append(parts, "anchor "+c.Anchor)
	}
	if c.Balance != 0 || c.Per == Prepaid {
		parts = append(parts, "balance "+c.Balance.String())
	}
	if c.Version > 0 {
		parts = append(parts, fmt.Sprint("version ", c.Version))
	}
	return strings.Join(parts, ", ")
}

// limitText returns the limit of a record, "" for none.
func limitText(own *uint32) string {
	if own == nil {
		return ""
	}
	return fmt.Sprint(*own)
}

// CustomerChange is the answer to a change of a record. Scripts depend on the JSON names.
type CustomerChange struct {
	// Changed is false if there was nothing to do.
	Changed  bool     `json:"changed"`
	Customer Customer `json:"customer"`
	Warnings []string `json:"warnings"`
	// Missing is the part of a top-up below 0 that the balance did not have.
	Missing show.Tokens `json:"missing"`
	// EvictedPeriods are the recent periods with usage that a renewal has removed from the exports.
	EvictedPeriods []*customerPeriod `json:"evicted_periods,omitempty"`
	// EvictedMeterPeriods are those of the meters that were renewed with the budget.
	EvictedMeterPeriods []meterPeriod `json:"evicted_meter_periods,omitempty"`
}

type meterPeriod struct {
	Budget string          `json:"budget"`
	Period *customerPeriod `json:"period"`
}

func ToCustomerChange(a *quoratev1.CustomerChange) CustomerChange {
	var evicted []*customerPeriod
	for _, p := range a.GetEvictedPeriods() {
		evicted = append(evicted, toCustomerPeriod(p))
	}
	var ofMeters []meterPeriod
	for _, p := range a.GetEvictedMeterPeriods() {
		ofMeters = append(ofMeters, meterPeriod{p.GetBudget(), toCustomerPeriod(p.GetPeriod())})
	}
	return CustomerChange{
		a.GetChanged(), ToCustomer(a.GetCustomer()), show.NotNull(a.GetWarnings()), fromRequests(a.GetMissing()),
		evicted, ofMeters,
	}
}

// hasNoBudget reports whether an own rate is all that the customer can have.
func (c Customer) hasNoBudget() bool { return c.Per == "" && c.Version == 0 }

// rate returns the own rate, and the plan that it is for if the customer's keys do not name that.
func (c Customer) rate() string {
	plan := maps.Clone(c.RateKeys)
	maps.DeleteFunc(plan, func(key, value string) bool { return c.Keys[key] == value })
	if len(plan) == 0 {
		return c.Rate
	}
	return c.Rate + " with " + KeysText(plan)
}

// allKeys returns the keys that name both the record and the own rate.
func (c Customer) allKeys() map[string]string {
	if len(c.RateKeys) > 0 {
		return c.RateKeys
	}
	return c.Keys
}

// left is empty for a customer whom no budget limits.
func (c Customer) left() string {
	if c.Meter || c.hasNoBudget() {
		return ""
	}
	return c.Left.String()
}
