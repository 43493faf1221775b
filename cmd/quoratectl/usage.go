package main

import (
	"fmt"
	"time"

	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// usageReport is the answer of `usage`. Scripts depend on the JSON names, also of the types below.
type usageReport struct {
	Domain string `json:"domain"`
	// AsOf is the time until which all use is counted, except that in the regions that are away.
	AsOf    time.Time    `json:"as_of"`
	Away    []awayRegion `json:"away"`
	Budgets []budgetUse  `json:"budgets"` // the last field: see listing
}

// budgetUse is what a customer has used of one budget.
type budgetUse struct {
	// Descriptor is the key for people. Hidden values are digests.
	Descriptor string `json:"descriptor"`
	Limit      tokens `json:"limit"`
	Used       tokens `json:"used"`
	Left       tokens `json:"left"`
	Period     string `json:"period"`
	// Start and End are those of a fixed window, and null for other algorithms.
	Start     *time.Time `json:"period_start"`
	End       *time.Time `json:"period_end"`
	Algorithm string     `json:"algorithm"`
	// Rule is empty for a counter, unless the entries have named one of its rules.
	Rule      string `json:"rule"`
	LimitName string `json:"limit_name"`
	Counter   string `json:"counter"`
	// Override says that requests bring the limit.
	Override bool   `json:"override"`
	Key      string `json:"key"`
	// Keys and Budget name the customer as the commands of `customers` do.
	Keys   map[string]string `json:"keys"`
	Budget string            `json:"budget"`
	// OwnLimit says that Limit is that of the customer's record. Anchor is empty if the rule says when periods begin.
	OwnLimit bool   `json:"own_limit"`
	Anchor   string `json:"anchor"`
	// Balance is part of Left, and 0 in a closed period.
	Balance tokens `json:"balance"`
	// Charged is all costs less all refunds, also what a reset has forgiven. FromBalance is a part of it, and not of Used.
	Charged     tokens `json:"charged"`
	FromBalance tokens `json:"from_balance"`
	Closed      bool   `json:"closed"`
	// AwayAtStart and AwayAtEnd are the regions that were cut off then. What they had spent before is charged after that time.
	AwayAtStart []string `json:"away_at_start"`
	AwayAtEnd   []string `json:"away_at_end"`
	// Shortened says that a restore has lost a part of the period's use.
	Shortened bool `json:"shortened"`
	// Unplaced is the refunds that have found no charge.
	Unplaced tokens `json:"unplaced"`
	// Corrections came in this period, for closed ones. They are not part of Charged.
	Corrections corrections `json:"corrections"`
	// Meter says that the budget only counts. Limit and Left are 0.
	Meter bool `json:"meter,omitempty"`
}

// awayRegion is a region whose use since some time is not counted yet.
type awayRegion struct {
	Region string    `json:"region"`
	Since  time.Time `json:"since"`
	// OrLonger says that the region was away already when the leader was elected.
	OrLonger bool `json:"or_longer"`
}

func toBudgetUse(m *quoratev1.BudgetUsage) budgetUse {
	u := budgetUse{
		Descriptor: m.GetDescriptor_(), Limit: tokens(m.GetLimitMicrotokens()), Used: tokens(m.GetUsedMicrotokens()), Left: tokens(m.GetLeftMicrotokens()),
		Period: m.GetPeriod(), Algorithm: m.GetAlgorithm(), Rule: m.GetRule(), LimitName: m.GetLimitName(), Counter: m.GetCounter(),
		Override: m.GetOverride(), Key: m.GetKey(), Keys: m.GetKeys(), Budget: m.GetName(), OwnLimit: m.GetOwnLimit(), Anchor: m.GetAnchor(),
		Balance: tokens(m.GetBalanceMicrotokens()), Charged: tokens(m.GetChargedMicrotokens()), FromBalance: tokens(m.GetFromBalanceMicrotokens()),
		Closed: m.GetClosed(), AwayAtStart: notNull(m.GetAwayAtStart()), AwayAtEnd: notNull(m.GetAwayAtEnd()),
		Shortened: m.GetShortened(), Corrections: toBudgetCorrections(m.GetCorrections()), Meter: m.GetMeter(),
		Unplaced: tokens(m.GetUnplacedMicrotokens()),
	}
	if u.Keys == nil { // a leader of an earlier release has no records
		u.Keys, u.Charged = map[string]string{}, u.Used
	}
	if m.GetWindowEndUs() > 0 {
		u.End = new(toSecond(m.GetWindowEndUs()))
	}
	if u.End != nil && !m.GetPrepaid() || m.GetWindowStartUs() > 0 {
		u.Start = new(toSecond(m.GetWindowStartUs()))
	}
	return u
}

// toBudget is toBudgetUse for a message that can be absent.
func toBudget(m *quoratev1.BudgetUsage) *budgetUse {
	if m == nil {
		return nil
	}
	u := toBudgetUse(m)
	return &u
}

func toAway(all []*quoratev1.AwayRegion) []awayRegion {
	away := []awayRegion{}
	for _, m := range all {
		away = append(away, awayRegion{m.GetRegion(), toSecond(m.GetSinceUs()), m.GetOrLonger()})
	}
	return away
}

// toSecond returns the second of a Unix time in microseconds.
func toSecond(us int64) time.Time { return time.UnixMicro(us).UTC().Truncate(time.Second) }

func (a awayRegion) String() string {
	since := a.Since.Format(time.RFC3339)
	if a.OrLonger {
		since += " or longer"
	}
	return fmt.Sprintf("%s is away since %s: what it has spent meanwhile is not counted yet", a.Region, since)
}

// name says which of a customer's budgets this is.
func (u budgetUse) name() string {
	switch {
	case u.Counter != "":
		return "counter " + u.Counter
	case u.Override:
		return "override"
	}
	return u.LimitName
}

// span says in which time the limit counts.
func (u budgetUse) span() string {
	switch {
	case u.End != nil && u.Period == "": // no rule counts it any more
		return timeText(u.Start) + " to " + timeText(u.End)
	case u.End != nil && u.Start == nil:
		return u.Period + ", until " + timeText(u.End)
	case u.End != nil:
		return fmt.Sprintf("%s, %s to %s", u.Period, u.Start.Format(time.RFC3339), u.End.Format(time.RFC3339))
	case u.Algorithm == rules.FixedWindow.String(), u.Period == prepaid, u.Period == "":
		return u.Period
	case u.Algorithm == rules.SlidingWindow.String():
		return u.Period + ", sliding"
	}
	return u.Period + ", refilled evenly"
}

// prepaid is the period of a budget that has none.
const prepaid = "prepaid"

func (u budgetUse) limit() string {
	switch {
	case u.Period == prepaid:
		return ""
	case u.Meter:
		return "meter"
	case u.OwnLimit:
		return u.Limit.String() + " (own)"
	}
	return u.Limit.String()
}

func (u budgetUse) used() string {
	if u.Period == prepaid {
		return u.Charged.String()
	}
	return withPaid(u.Used, u.FromBalance)
}

// withPaid returns what is used of a limit, and what the balance has paid beyond it.
func withPaid(used, paid tokens) string {
	if paid == 0 {
		return used.String()
	}
	return fmt.Sprintf("%s + %s from the balance", used, paid)
}

func (u budgetUse) left() string {
	if u.Meter {
		return ""
	}
	if u.Balance == 0 || u.Balance == u.Left && u.Period == prepaid {
		return u.Left.String()
	}
	return fmt.Sprintf("%s (balance %s)", u.Left, u.Balance)
}
