package console

import (
	"math"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// keptEdits is how many changes a record retains.
const keptEdits = 10

// account is the view model of a customer's page. Only the page reads it, so the names may change.
type account struct {
	Text  string `json:"text"`
	Where string `json:"where"`
	// Link is the query that the page's URL may have: see stored.go.
	Link string `json:"link"`
	// Digests says why Text has a digest in place of a value, if it has one.
	Digests string `json:"digests,omitempty"`
	// Nobody is set if the coordinators have no data on the customer. The page then shows only this message.
	Nobody string `json:"nobody,omitempty"`
	// Kind is "budget" or "meter". It is empty if the keys do not identify a single one, and the fields that describe a
	// budget are then unset.
	Kind         string       `json:"kind"`
	Organisation organisation `json:"organisation"`
	Says         string       `json:"says"`
	// Used is the fraction of the limit in use, or null if there is no limit.
	Used  *float64 `json:"used"`
	Spent bool     `json:"spent"` // nothing is left
	// Served is set if the budget is spent, but that need not deny the customer.
	Served  service  `json:"served,omitempty"`
	Figures []figure `json:"figures"`
	// Doubts are warnings about incomplete figures, and about settings that have no effect.
	Doubts  []string `json:"doubts"`
	AsOf    string   `json:"as_of"`
	Regions []share  `json:"regions"`
	// LocalFirst is set if each region may spend the whole remainder.
	LocalFirst bool `json:"local_first,omitempty"`
	// Periods starts with the current period. PeriodsSay and EditsSay are the footers of their lists.
	Periods    []period `json:"periods"`
	PeriodsSay string   `json:"periods_say"`
	Edits      []edit   `json:"edits"`
	EditsSay   string   `json:"edits_say"`
	// UsedUp lists the exhausted keys, if any. Denials are the latest denials, newest first.
	UsedUp  string `json:"used_up"`
	Denials []edit `json:"denials"`
	// DenialsSay says since when they are complete. It is empty if the lookup has failed.
	DenialsSay string `json:"denials_say"`
	// Blocks is empty if the customer is not blocked, or if the lookup failed with BlocksProblem.
	// Blocked is set if one of them concerns the customer, and not only one of their keys.
	Blocks        []edit `json:"blocks"`
	Blocked       bool   `json:"blocked"`
	BlocksProblem string `json:"blocks_problem,omitempty"`
}

// edit is a history entry: a change to a record, a block, or a denial.
type edit struct {
	Lines   []string `json:"lines"`
	By      string   `json:"by"` // a sentence, or empty if the author is unknown
	When    string   `json:"when"`
	Message string   `json:"message,omitempty"`
}

type figure struct {
	Name  string `json:"name"`
	Value string `json:"value"`
	Note  string `json:"note"`
}

// share is a region's allowance: what it may spend without coordination.
type share struct {
	Name string `json:"name"`
	May  string `json:"may"`
	Away string `json:"away,omitempty"` // when the region became unreachable
}

type period struct {
	When        string  `json:"when"`
	Open        bool    `json:"open"`
	Limit       string  `json:"limit"`
	Charged     string  `json:"charged"`
	FromBalance string  `json:"from_balance"`
	Used        float64 `json:"used"`
	Note        string  `json:"note"`
	// Plan is empty without a counter. Included and Overage are empty if the period has no statement.
	Plan     string `json:"plan,omitempty"`
	Included string `json:"included,omitempty"`
	Overage  string `json:"overage,omitempty"`
}

func where(c customer) string {
	if c.budget == "" {
		return c.domain
	}
	return c.domain + " · " + c.budget
}

func describeAccount(resp *quoratev1.GetCustomerResponse, temporary string) account {
	c := resp.GetCustomer()
	b := usageOf(c)
	who := customerOf(c.GetDomain(), b)
	out := account{
		Text: who.String(), Where: where(who), Says: describePlan(c, temporary), Figures: figures(c),
		AsOf: resp.GetAsOf().AsTime().Format("15:04:05 UTC"), Doubts: []string{}, Regions: []share{},
		LocalFirst: resp.GetLocalFirst(),
	}
	out.Kind = "meter"
	if !c.GetMeter() {
		out.Kind = "budget"
		out.Spent = left(b) == 0
	}
	if c.GetLimit() > 0 {
		out.Used = new(round(usedOf(b)))
	}
	if why := c.GetNoEffect(); why != "" {
		out.Doubts = append(out.Doubts, "Part of the record has no effect: "+why+".")
	}
	for _, r := range resp.GetRegions() {
		region := share{Name: r.GetRegion(), May: amount(allowance(b, r.GetAllowance()))}
		if out.LocalFirst {
			region.May = amount(left(b))
		}
		if r.GetAwaySince() != nil {
			region.Away = formatTimestamp(r.GetAwaySince())
			out.Doubts = append(out.Doubts,
				region.Name+" is unreachable. Its latest usage is missing here, and is added when it reconnects.")
		}
		out.Regions = append(out.Regions, region)
	}
	out.Periods, out.PeriodsSay = periods(resp)
	out.Edits, out.EditsSay = edits(resp.GetEdits())
	return out
}

// describeDigests says why each of a customer's digests is one. set may be nil.
func describeDigests(set *rules.Set, c customer) string {
	var all []string
	for _, e := range c.entries() {
		if rules.DigestIn(e.GetValue()) == "" || !set.HasDomain(c.domain) {
			continue
		}
		why := "it is longer than 256 bytes"
		if _, hasRule := set.EntryKeys(c.domain)[e.GetKey()]; !hasRule {
			why = "no rule has that key, so it could be a secret"
		} else if set.Root(c.domain).Hides(e.GetKey()) {
			why = "the rules hash it"
		}
		all = append(all, "The value of "+visible(e.GetKey())+" is shown as its digest, because "+why+".")
	}
	return strings.Join(all, " ")
}

// describePlan describes the customer's limit, and where it is defined. temporary is from describeTemporaryLimit.
func describePlan(c *quoratev1.Customer, temporary string) string {
	b := usageOf(c)
	text := formatLimit(c.GetLimit(), c.GetPer()) + ", set by the rules."
	switch {
	case c.GetPer() == "":
		return "No rule applies to this customer."
	case b.GetPrepaid():
		return "Prepaid: requests are paid from the balance, which does not renew automatically."
	case b.GetMeter():
		text = "A meter: it tracks usage per " + periodName(c.GetPer()) + ", and never denies."
	case b.GetOwnLimit():
		text = formatLimit(c.GetLimit(), c.GetPer()) + ", a custom limit."
	case temporary != "":
		text = formatLimit(c.GetLimit(), c.GetPer()) + " " + temporary + "."
	}
	if c.GetAnchor() != "" && c.GetNoEffect() == "" {
		text += " Periods are counted from " + formatAnchor(c.GetAnchor()) + "."
	}
	if anchor := c.GetInheritedAnchor(); anchor != "" {
		text += " Periods are counted from the customer's billing date, " + formatAnchor(anchor) + "."
	}
	return text
}

func figures(c *quoratev1.Customer) []figure {
	b := usageOf(c)
	prepaid := figure{"Balance", amount(balance(b)), "covers usage beyond the limit, and carries over"}
	remaining := figure{"Left", amount(left(b)), "across all regions"}
	switch {
	case balance(b) < 0:
		prepaid.Note = "overdrawn by late charges"
	case b.GetPrepaid():
		prepaid.Note = "remaining prepaid credit"
	case balance(b) > 0 && left(b) > 0:
		remaining.Note = "limit and balance combined"
	}
	if b.GetPrepaid() {
		if c.GetHeld() > 0 {
			prepaid.Note += "; " + sayHeld(b)
		}
		return []figure{prepaid}
	}
	all := []figure{{"Used", amount(spent(b)), "of " + number(c.GetLimit())}, prepaid, remaining}
	if c.GetLimit() > 0 {
		all[0].Note += " (" + percent(usedOf(b)) + ")"
	}
	if paid := c.GetPeriod().GetFromBalance(); paid > 0 {
		all[0].Note += ", plus " + amount(paid) + " from the balance"
	}
	if c.GetHeld() > 0 {
		all[0].Note += "; " + sayHeld(b)
	}
	if b.GetMeter() {
		all = []figure{{"Used", amount(spent(b)), "in this period"}}
	}
	if end := c.GetPeriod().GetEnd(); end != nil {
		all = append(all, figure{"Renews", end.AsTime().Format("2 Jan"), end.AsTime().Format("2006, at 15:04 UTC")})
	}
	return all
}

// periods returns the current and closed periods, newest first, and a footer.
func periods(resp *quoratev1.GetCustomerResponse) (all []period, text string) {
	all = []period{}
	current := resp.GetCustomer().GetPeriod()
	if current != nil {
		all = append(all, describePeriod(current))
		all[0].Open = true
	}
	for _, p := range slices.Backward(resp.GetClosedPeriods()) {
		all = append(all, describePeriod(p))
	}
	if usageOf(resp.GetCustomer()).GetPrepaid() {
		for i := range all {
			all[i].Limit = "none"
		}
	}
	switch {
	case len(all) == 0:
		return all, "No period is known. Only fixed windows and prepaid budgets have them, once a region has connected."
	case len(resp.GetClosedPeriods()) == 0:
		return all, "No earlier period is known. Times are in UTC."
	}
	return all, "The last three closed periods are kept, and billed ones for 100 days. One without usage may be " +
		"missing. Times are in UTC."
}

func describePeriod(p *quoratev1.CustomerPeriod) period {
	start := p.GetStart().AsTime()
	end := p.GetEnd().AsTime()
	layout := "2 Jan"
	const day = 24 * time.Hour
	timeLayout := ""
	if !start.Truncate(day).Equal(start) || !end.Truncate(day).Equal(end) {
		timeLayout = " 15:04"
	}
	var notes []string
	if away := p.GetAwayAtStart(); len(away) > 0 {
		notes = append(notes,
			"Unreachable when it began: "+strings.Join(away, ", ")+". It may include earlier usage from there.")
	}
	if away := p.GetAwayAtEnd(); len(away) > 0 {
		notes = append(notes,
			"Unreachable when it ended: "+strings.Join(away, ", ")+". Some usage from there is charged in a later period.")
	}
	if p.GetShortened() {
		notes = append(notes, "Some of its usage was lost in a restore.")
	}
	if n := p.GetUnplaced(); n > 0 {
		notes = append(notes, "Refunds of "+amount(n)+" matched no charge.")
	}
	for _, x := range p.GetCorrections() {
		notes = append(notes, "Corrects the period from "+x.GetPeriodStart().AsTime().Format("2 Jan 2006")+": "+
			amount(x.GetRefunded())+" refunded, "+amount(x.GetToBalance())+" of it to the balance.")
	}
	if end.Year() != start.Year() {
		layout += " 2006"
	}
	when := start.Format(layout+timeLayout) + " – " + end.Format("2 Jan 2006"+timeLayout)
	if p.GetEnd() == nil {
		when = "since " + start.Format("2 Jan 2006")
	} else if p.GetStart() == nil {
		when = "until " + end.Format("2 Jan 2006")
	}
	out := period{
		Plan: p.GetPlan(), When: when, Note: strings.Join(notes, " "),
		Limit: number(p.GetLimit()), Charged: amount(p.GetCharged()), FromBalance: amount(p.GetFromBalance()),
		Used: round((p.GetCharged() - p.GetFromBalance()) / max(p.GetLimit(), 1)),
	}
	if p.Included != nil {
		out.Included = amount(p.GetIncluded())
		out.Overage = amount(p.GetOverage())
	}
	if plan := p.GetOveragePlan(); plan != "" && plan != p.GetPlan() {
		out.Overage += " under " + plan
	}
	return out
}

// edits describes the changes to a record, newest first, and returns a footer.
func edits(history []*quoratev1.CustomerEdit) (all []edit, text string) {
	all = []edit{}
	before := &quoratev1.CustomerEdit{}
	for i, e := range history {
		lines := describeTermsChange(before, e)
		if i == 0 && len(history) >= keptEdits { // the previous state is no longer retained
			lines = []string{"Changed the record"}
		}
		if e.GetPlan() != "" {
			lines = append(lines, "Set the plan "+e.GetPlan())
		}
		switch {
		case e.GetRenewalId() != "":
			lines = append([]string{"Began a new period (" + e.GetRenewalId() + ")"}, lines...)
		case e.GetTopUp() > 0:
			lines = []string{"Topped up " + amount(e.GetTopUp()) + " (" + e.GetTopUpId() + ")"}
		case e.GetTopUpId() != "":
			deducted := amount(math.Abs(e.GetTopUp()))
			lines = []string{"Deducted " + deducted + " from the balance (" + e.GetTopUpId() + ")"}
		case len(lines) == 0 && i == 0:
			lines = []string{"Created the record"}
		case len(lines) == 0:
			lines = []string{"Saved the record unchanged"}
		}
		who, unverified := strings.CutSuffix(e.GetWho(), " (not proven)")
		all = append(all, edit{lines, sayWho(who, !unverified), formatTimestamp(e.GetTime()), e.GetReason()})
		before = e
	}
	slices.Reverse(all)
	switch {
	case len(all) == 0:
		text = "This customer has no record for this budget, so the rule applies."
	case len(all) >= keptEdits:
		text = "A record keeps its last ten changes."
	}
	return all, text
}

func describeTermsChange(before, e *quoratev1.CustomerEdit) (lines []string) {
	oldLimit := number(float64(before.GetOwnLimit()))
	newLimit := number(float64(e.GetOwnLimit()))
	switch {
	case before.OwnLimit == nil && e.OwnLimit != nil:
		lines = append(lines, "Set a custom limit of "+newLimit)
	case before.OwnLimit != nil && e.OwnLimit == nil:
		lines = append(lines, "Removed the custom limit of "+oldLimit)
	case oldLimit != newLimit:
		lines = append(lines, "Changed the limit from "+oldLimit+" to "+newLimit)
	}
	switch {
	case before.GetAnchor() == e.GetAnchor():
	case e.GetAnchor() == "":
		lines = append(lines, "Removed the billing anchor")
	default:
		lines = append(lines, "Set the billing anchor to "+formatAnchor(e.GetAnchor()))
	}
	return lines
}

func formatAnchor(date string) string {
	if t, err := time.Parse(time.DateOnly, date); err == nil {
		return t.Format("2 Jan 2006")
	}
	if t, err := time.Parse("2006-01-02T15:04:05", date); err == nil {
		return t.Format("2 Jan 2006, 15:04")
	}
	return date
}

// formatTimestamp is like clock, for a protobuf timestamp.
func formatTimestamp(t *timestamppb.Timestamp) string { return t.AsTime().Format(momentLayout) }
