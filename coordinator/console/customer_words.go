package console

import (
	"math"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// keptEdits is how many changes a record remembers.
const keptEdits = 10

// account is a customer's page in words. Only the page reads it, so the names may change.
type account struct {
	Text  string `json:"text"`
	Where string `json:"where"`
	// Nobody is set if the coordinators know nothing of the customer. The page then shows it in place of all else.
	Nobody string `json:"nobody,omitempty"`
	// Kind is "budget" or "meter". It is empty if the keys name no single one.
	// Then only Organisation and Blocks are known.
	Kind         string       `json:"kind"`
	Organisation organisation `json:"organisation"`
	Says         string       `json:"says"`
	// Used is the part of the limit that is used, null without a limit.
	Used    *float64 `json:"used"`
	Spent   bool     `json:"spent"` // nothing is left
	Figures []figure `json:"figures"`
	// Doubts say what the figures lack, and what has no effect.
	Doubts  []string `json:"doubts"`
	AsOf    string   `json:"as_of"`
	Regions []share  `json:"regions"`
	// LocalFirst says that each region may spend all that is left.
	LocalFirst bool `json:"local_first,omitempty"`
	// Periods has the present one first. PeriodsSay and EditsSay go below their lists.
	Periods    []period `json:"periods"`
	PeriodsSay string   `json:"periods_say"`
	Edits      []edit   `json:"edits"`
	EditsSay   string   `json:"edits_say"`
	// UsedUp names the keys that are, and is empty if none is. Denials are the latest ones, the newest first.
	UsedUp  string `json:"used_up"`
	Denials []edit `json:"denials"`
	// Blocks is empty if the customer is not blocked, or if BlocksProblem says why that is not known.
	Blocks        []edit `json:"blocks"`
	BlocksProblem string `json:"blocks_problem,omitempty"`
}

// edit is a change of a record, or the making of a block.
type edit struct {
	Lines   []string `json:"lines"`
	By      string   `json:"by"` // a sentence, empty if it is not known
	When    string   `json:"when"`
	Message string   `json:"message,omitempty"`
}

type figure struct {
	Name  string `json:"name"`
	Value string `json:"value"`
	Note  string `json:"note"`
}

// share is what a region may spend without asking.
type share struct {
	Name string `json:"name"`
	May  string `json:"may"`
	Away string `json:"away,omitempty"` // since when
}

type period struct {
	When        string  `json:"when"`
	Open        bool    `json:"open"`
	Limit       string  `json:"limit"`
	Charged     string  `json:"charged"`
	FromBalance string  `json:"from_balance"`
	Used        float64 `json:"used"`
	Note        string  `json:"note"`
}

func where(c customer) string {
	if c.budget == "" {
		return c.domain
	}
	return c.domain + " · " + c.budget
}

func sayAccount(has *quoratev1.GetCustomerResponse) account {
	c := has.GetCustomer()
	b := usageOf(c)
	who := customerOf(c.GetDomain(), b)
	out := account{
		Text: who.String(), Where: where(who), Says: sayPlan(c), Figures: figures(c),
		AsOf: has.GetAsOf().AsTime().Format("15:04:05 UTC"), Doubts: []string{}, Regions: []share{},
		LocalFirst: has.GetLocalFirst(),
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
	for _, r := range has.GetRegions() {
		one := share{Name: r.GetRegion(), May: number(math.Floor(r.GetAllowance()))}
		if out.LocalFirst {
			one.May = number(left(b))
		}
		if r.GetAwaySince() != nil {
			one.Away = moment(r.GetAwaySince())
			out.Doubts = append(out.Doubts,
				one.Name+" is unreachable. Its latest usage is missing here, and is added when it reconnects.")
		}
		out.Regions = append(out.Regions, one)
	}
	out.Periods, out.PeriodsSay = periods(has)
	out.Edits, out.EditsSay = edits(has.GetEdits())
	return out
}

// sayPlan says what the customer has, and where that comes from.
func sayPlan(c *quoratev1.Customer) string {
	b := usageOf(c)
	says := every(c.GetLimit(), c.GetPer()) + ", set by the rules."
	switch {
	case c.GetPer() == "":
		return "No rule applies to this customer."
	case b.GetPrepaid():
		return "Prepaid: requests are paid from the balance, which does not renew automatically."
	case b.GetMeter():
		says = "A meter: it tracks usage per " + periodName(c.GetPer()) + ", and never denies."
	case b.GetOwnLimit():
		says = every(c.GetLimit(), c.GetPer()) + ", a custom limit."
	}
	if c.GetAnchor() != "" && c.GetNoEffect() == "" {
		says += " Periods are counted from " + sayAnchor(c.GetAnchor()) + "."
	}
	return says
}

func figures(c *quoratev1.Customer) []figure {
	b := usageOf(c)
	has := figure{"Balance", number(balance(b)), "covers usage beyond the limit, and carries over"}
	rest := figure{"Left", number(left(b)), "across all regions"}
	switch {
	case balance(b) < 0:
		has.Note = "overdrawn by late charges"
	case b.GetPrepaid():
		has.Note = "remaining prepaid credit"
	case balance(b) > 0 && left(b) > 0:
		rest.Note = "limit and balance combined"
	}
	if b.GetPrepaid() {
		return []figure{has}
	}
	all := []figure{{"Used", number(spent(b)), "of " + number(c.GetLimit())}, has, rest}
	if c.GetLimit() > 0 {
		all[0].Note += " (" + percent(usedOf(b)) + ")"
	}
	if b.GetMeter() {
		all = []figure{{"Used", number(spent(b)), "in this period"}}
	}
	if end := c.GetPeriod().GetEnd(); end != nil {
		all = append(all, figure{"Renews", end.AsTime().Format("2 Jan"), end.AsTime().Format("2006, at 15:04 UTC")})
	}
	return all
}

// periods returns the present period and the closed ones, the newest first.
func periods(has *quoratev1.GetCustomerResponse) (all []period, says string) {
	all = []period{}
	now := has.GetCustomer().GetPeriod()
	if now != nil {
		all = append(all, sayPeriod(now))
		all[0].Open = true
	}
	for _, p := range slices.Backward(has.GetClosedPeriods()) {
		all = append(all, sayPeriod(p))
	}
	if usageOf(has.GetCustomer()).GetPrepaid() {
		for i := range all {
			all[i].Limit = "none"
		}
	}
	switch {
	case len(all) == 0:
		return all, "No period is known. Only fixed windows and prepaid budgets have them, once a region has connected."
	case len(has.GetClosedPeriods()) == 0:
		return all, "No earlier period is known. Times are in UTC."
	}
	return all, "Up to three closed periods are kept, and one without usage may be missing. Times are in UTC."
}

func sayPeriod(p *quoratev1.CustomerPeriod) period {
	start, end, layout := p.GetStart().AsTime(), p.GetEnd().AsTime(), "2 Jan"
	const day = 24 * time.Hour
	at := ""
	if !start.Truncate(day).Equal(start) || !end.Truncate(day).Equal(end) {
		at = " 15:04"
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
		notes = append(notes, "Refunds of "+number(n)+" matched no charge.")
	}
	for _, x := range p.GetCorrections() {
		notes = append(notes, "Corrects the period from "+x.GetPeriodStart().AsTime().Format("2 Jan 2006")+": "+
			number(x.GetRefunded())+" refunded, "+number(x.GetToBalance())+" of it to the balance.")
	}
	if end.Year() != start.Year() {
		layout += " 2006"
	}
	when := start.Format(layout+at) + " – " + end.Format("2 Jan 2006"+at)
	if p.GetEnd() == nil {
		when = "since " + start.Format("2 Jan 2006")
	} else if p.GetStart() == nil {
		when = "until " + end.Format("2 Jan 2006")
	}
	return period{
		When: when, Note: strings.Join(notes, " "),
		Limit: number(p.GetLimit()), Charged: number(math.Ceil(p.GetCharged())), FromBalance: number(math.Ceil(p.GetFromBalance())),
		Used: round((p.GetCharged() - p.GetFromBalance()) / max(p.GetLimit(), 1)),
	}
}

// edits words the changes of a record, the newest first.
func edits(kept []*quoratev1.CustomerEdit) (all []edit, says string) {
	all = []edit{}
	before := &quoratev1.CustomerEdit{}
	for i, e := range kept {
		what := sayTermsChange(before, e)
		if i == 0 && len(kept) >= keptEdits { // nobody knows what was before
			what = []string{"Changed the record"}
		}
		switch {
		case e.GetRenewalId() != "":
			what = append([]string{"Began a new period (" + e.GetRenewalId() + ")"}, what...)
		case e.GetTopUp() > 0:
			what = []string{"Topped up " + number(e.GetTopUp()) + " (" + e.GetTopUpId() + ")"}
		case e.GetTopUpId() != "":
			what = []string{"Deducted " + number(math.Abs(e.GetTopUp())) + " from the balance (" + e.GetTopUpId() + ")"}
		case len(what) == 0 && i == 0:
			what = []string{"Created the record"}
		case len(what) == 0:
			what = []string{"Saved the record unchanged"}
		}
		who, said := strings.CutSuffix(e.GetWho(), " (not proven)")
		all, before = append(all, edit{what, sayWho(who, !said), moment(e.GetTime()), e.GetReason()}), e
	}
	slices.Reverse(all)
	switch {
	case len(all) == 0:
		says = "This customer has no record for this budget, so the rule applies."
	case len(all) >= keptEdits:
		says = "A record keeps its last ten changes."
	}
	return all, says
}

func sayTermsChange(before, e *quoratev1.CustomerEdit) (lines []string) {
	was, is := number(float64(before.GetOwnLimit())), number(float64(e.GetOwnLimit()))
	switch {
	case before.OwnLimit == nil && e.OwnLimit != nil:
		lines = append(lines, "Set a custom limit of "+is)
	case before.OwnLimit != nil && e.OwnLimit == nil:
		lines = append(lines, "Removed the custom limit of "+was)
	case was != is:
		lines = append(lines, "Changed the limit from "+was+" to "+is)
	}
	switch {
	case before.GetAnchor() == e.GetAnchor():
	case e.GetAnchor() == "":
		lines = append(lines, "Removed the billing anchor")
	default:
		lines = append(lines, "Set the billing anchor to "+sayAnchor(e.GetAnchor()))
	}
	return lines
}

func sayAnchor(date string) string {
	if t, err := time.Parse(time.DateOnly, date); err == nil {
		return t.Format("2 Jan 2006")
	}
	if t, err := time.Parse("2006-01-02T15:04:05", date); err == nil {
		return t.Format("2 Jan 2006, 15:04")
	}
	return date
}

// moment is clock for the time of a message.
func moment(t *timestamppb.Timestamp) string { return t.AsTime().Format(momentLayout) }
