package budgetview

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// drawRate implements Draw for a customer without a budget.
func (d CustomerDetails) drawRate(w io.Writer) error {
	lines := [][]string{{"customer", d.Name()}, {"rate", d.rate()}}
	if d.RateEdit != nil {
		lines = append(lines, []string{"rate set", d.RateEdit.String()})
	}
	if d.NoEffect != "" {
		lines = append(lines, []string{"no effect", d.NoEffect})
	}
	return output.Columns(w, nil, lines)
}

// CustomerDetails is the output of `customers get`.
type CustomerDetails struct {
	Customer
	AsOf          *time.Time        `json:"as_of"`
	Regions       []customerRegion  `json:"regions"`
	ClosedPeriods []*customerPeriod `json:"closed_periods"`
	Edits         []customerEdit    `json:"edits"`
	// RateEdit is absent without a custom rate limit, or if its origin was not recorded.
	RateEdit *rateEdit `json:"rate_edit,omitempty"`
	// Accounts are all accounts of the customer. They are absent if a budget is named, or there is only this one.
	Accounts     []Customer `json:"accounts,omitempty"`
	MoreAccounts bool       `json:"more_accounts,omitempty"`
}

// rateEdit says who set a custom rate limit, when and why.
type rateEdit struct {
	Time   *time.Time `json:"time"`
	Who    string     `json:"who"`
	Reason string     `json:"reason"`
}

func (e *rateEdit) String() string {
	if e == nil {
		return ""
	}
	text := show.TimeText(e.Time) + " by " + e.Who
	if e.Reason != "" {
		text += ", because: " + e.Reason
	}
	return text
}

type customerRegion struct {
	Region    string      `json:"region"`
	Allowance show.Tokens `json:"allowance"`
	AwaySince *time.Time  `json:"away_since"`
}

type customerEdit struct {
	Time      *time.Time  `json:"time"`
	Who       string      `json:"who"`
	Reason    string      `json:"reason"`
	OwnLimit  *uint32     `json:"own_limit"`
	Anchor    string      `json:"anchor"`
	TopUpID   string      `json:"top_up_id"`
	TopUp     show.Tokens `json:"top_up"`
	RenewalID string      `json:"renewal_id"`
	Plan      string      `json:"plan"`
}

func ToCustomerDetails(a *quoratev1.GetCustomerResponse) CustomerDetails {
	d := CustomerDetails{
		Customer: ToCustomer(a.GetCustomer()), AsOf: show.ToTime(a.GetAsOf()), Regions: []customerRegion{},
		ClosedPeriods: []*customerPeriod{}, Edits: []customerEdit{}, MoreAccounts: a.GetMoreAccounts(),
	}
	if len(a.GetAccounts()) > 1 {
		for _, m := range a.GetAccounts() {
			d.Accounts = append(d.Accounts, ToCustomer(m))
		}
	}
	if m := a.GetRateEdit(); m != nil {
		d.RateEdit = &rateEdit{show.ToTime(m.GetTime()), m.GetWho(), m.GetReason()}
	}
	for _, m := range a.GetRegions() {
		d.Regions = append(d.Regions, customerRegion{m.GetRegion(), fromRequests(m.GetAllowance()),
			show.ToTime(m.GetAwaySince())})
	}
	for _, m := range a.GetClosedPeriods() {
		d.ClosedPeriods = append(d.ClosedPeriods, toCustomerPeriod(m))
	}
	for _, m := range a.GetEdits() {
		d.Edits = append(d.Edits, customerEdit{
			show.ToTime(m.GetTime()), m.GetWho(), m.GetReason(), m.OwnLimit, m.GetAnchor(),
			m.GetTopUpId(), fromRequests(m.GetTopUp()), m.GetRenewalId(), m.GetPlan(),
		})
	}
	return d
}

func (d CustomerDetails) Draw(w io.Writer) error {
	if d.hasNoBudget() {
		return d.drawRate(w)
	}
	record := "none"
	if d.Version > 0 {
		record = fmt.Sprint("version ", d.Version)
	}
	used := d.Used.String()
	var period, statement string
	if p := d.Period; p != nil {
		used = formatUsed(d.Used, p.FromBalance)
		span := show.TimeText(p.Start) + " to " + cmp.Or(show.TimeText(p.End), "no end")
		period = strings.Join(withRemarks([]string{span}, p.Shortened, p.Corrections), "; ")
	}
	if d.Period != nil && !d.Meter {
		statement = d.Period.summary()
	}
	left := d.left()
	if d.ServesOverage {
		left += "; more is served as overage"
	}
	var allowances []string
	for _, r := range d.Regions {
		allowances = append(allowances, r.Region+" "+r.Allowance.String())
	}
	head := slices.DeleteFunc([][]string{
		{"customer", d.Name()}, {"record", record}, {"no effect", d.NoEffect}, {"limit", d.limit()}, {"rate", d.rate()},
		{"rate set", d.RateEdit.String()}, {"anchor", d.anchor()}, {"period", period}, {"statement", statement},
		{"used", used}, {"estimates", heldText(d.Held)}, {"balance", d.Balance.String()}, {"left", left},
		{"allowances", strings.Join(allowances, ", ")},
	}, func(line []string) bool { return line[1] == "" })
	periods := [][]string{
		{"CLOSED PERIOD", "PLAN", "LIMIT", "CHARGED", "INCLUDED", "FROM BALANCE", "OVERAGE", "UNAVAILABLE AT END"},
	}
	for _, p := range d.ClosedPeriods {
		periods = append(periods, withRemarks([]string{
			show.TimeText(p.Start) + " to " + show.TimeText(p.End),
			p.Plan, p.Limit.String(), p.Charged.String(), optional(p.Included), p.FromBalance.String(),
			optional(p.Overage) + p.underOtherPlan(), strings.Join(p.AwayAtEnd, ", "),
		}, p.Shortened, p.Corrections))
	}
	edits := [][]string{{"CHANGED", "BY", "LIMIT", "ANCHOR", "TOP-UP", "REASON"}}
	for _, e := range d.Edits {
		topUp := ""
		if e.TopUpID != "" {
			topUp = fmt.Sprintf("%s (%s)", e.TopUp, e.TopUpID)
		}
		if e.Plan != "" {
			e.Reason = strings.TrimSuffix("plan "+e.Plan+": "+e.Reason, ": ")
		}
		if e.RenewalID != "" {
			e.Reason = strings.TrimSuffix("renewal "+e.RenewalID+": "+e.Reason, ": ")
		}
		edits = append(edits, []string{show.TimeText(e.Time), e.Who, limitText(e.OwnLimit), e.Anchor, topUp, e.Reason})
	}
	err := output.Columns(w, nil, head)
	for _, table := range [][][]string{periods, edits, d.accountTable()} {
		if err == nil && len(table) > 1 {
			fmt.Fprintln(w)
			err = output.Columns(w, table[0], table[1:])
		}
	}
	if d.MoreAccounts {
		fmt.Fprintln(w, "the customer has more accounts; quoratectl usage --below lists them all")
	}
	return err
}

// accountTable returns a header, and a row for each of the customer's accounts.
func (d CustomerDetails) accountTable() [][]string {
	table := [][]string{{"ACCOUNT", "PLAN", "LIMIT", "USED", "LEFT", "PERIOD", "ANCHOR"}}
	for _, c := range d.Accounts {
		var plan, span string
		if p := c.Period; p != nil {
			plan = p.Plan
			span = show.TimeText(p.Start) + " to " + cmp.Or(show.TimeText(p.End), "no end")
		}
		table = append(table, []string{c.Name(), plan, c.limit(), c.Used.String(), c.left(), span, c.anchor()})
	}
	return table
}
