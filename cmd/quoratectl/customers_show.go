package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// customer is one customer of one budget. Scripts depend on the JSON names, also of the types below.
type customer struct {
	Account string            `json:"account"`
	Domain  string            `json:"domain"`
	Keys    map[string]string `json:"keys"`
	Budget  string            `json:"budget"`
	// Version is 0 without a record.
	Version uint64 `json:"version"`
	// OwnLimit is null, and Anchor empty, if the rule decides.
	OwnLimit *uint32 `json:"own_limit"`
	Anchor   string  `json:"anchor"`
	Balance  tokens  `json:"balance"`
	// Limit is the one in force. Used is without what the balance has paid, and Left with the balance.
	Limit tokens `json:"limit"`
	Used  tokens `json:"used"`
	Left  tokens `json:"left"`
	Per   string `json:"per"`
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
	Start       *time.Time `json:"start"`
	End         *time.Time `json:"end"`
	Limit       tokens     `json:"limit"`
	Charged     tokens     `json:"charged"`
	FromBalance tokens     `json:"from_balance"`
	AwayAtStart []string   `json:"away_at_start"`
	AwayAtEnd   []string   `json:"away_at_end"`
	// Shortened says that a restore has lost a part of the period's use.
	Shortened   bool        `json:"shortened"`
	Corrections corrections `json:"corrections"`
}

// customerDetails is the answer of `customers get`.
type customerDetails struct {
	customer
	AsOf          *time.Time        `json:"as_of"`
	Regions       []customerRegion  `json:"regions"`
	ClosedPeriods []*customerPeriod `json:"closed_periods"`
	Edits         []customerEdit    `json:"edits"`
}

type customerRegion struct {
	Region    string     `json:"region"`
	Allowance tokens     `json:"allowance"`
	AwaySince *time.Time `json:"away_since"`
}

type customerEdit struct {
	Time      *time.Time `json:"time"`
	Who       string     `json:"who"`
	Reason    string     `json:"reason"`
	OwnLimit  *uint32    `json:"own_limit"`
	Anchor    string     `json:"anchor"`
	TopUpID   string     `json:"top_up_id"`
	TopUp     tokens     `json:"top_up"`
	RenewalID string     `json:"renewal_id"`
}

// fromRequests returns an amount of the service Customers.
func fromRequests(n float64) tokens { return tokens(math.Round(n * float64(quota.Token))) }

// toTime returns the second of a time, nil for none.
func toTime(m *timestamppb.Timestamp) *time.Time {
	if m == nil {
		return nil
	}
	return new(m.AsTime().Truncate(time.Second))
}

func toCustomer(m *quoratev1.Customer) customer {
	c := customer{
		Account: m.GetId(), Domain: m.GetDomain(), Keys: m.GetKeys(), Budget: m.GetBudget(), Version: m.GetVersion(), Anchor: m.GetAnchor(),
		Balance: fromRequests(m.GetBalance()), Limit: fromRequests(m.GetLimit()), Used: fromRequests(m.GetUsed()), Left: fromRequests(m.GetLeft()),
		Per: m.GetPer(), Period: toCustomerPeriod(m.GetPeriod()), NoEffect: m.GetNoEffect(),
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
		toTime(m.GetStart()), toTime(m.GetEnd()), fromRequests(m.GetLimit()), fromRequests(m.GetCharged()), fromRequests(m.GetFromBalance()),
		notNull(m.GetAwayAtStart()), notNull(m.GetAwayAtEnd()), m.GetShortened(), toCorrections(m.GetCorrections()),
	}
}

// keysText returns keys for people.
func keysText(keys map[string]string) string {
	var parts []string
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		parts = append(parts, key+"="+keys[key])
	}
	return strings.Join(parts, ", ")
}

func (c customer) name() string {
	if c.Budget == "" {
		return keysText(c.Keys)
	}
	return keysText(c.Keys) + " (" + c.Budget + ")"
}

// limit says what the customer may use besides their balance.
func (c customer) limit() string {
	switch {
	case c.hasNoBudget():
		return ""
	case c.Meter:
		return "meter by the " + c.Per
	case c.Per == "":
		return "no rule"
	case c.Per == prepaid:
		return prepaid
	case c.OwnLimit == nil:
		return fmt.Sprintf("%s per %s, by the rule", c.Limit, c.Per)
	}
	return fmt.Sprintf("%s per %s", c.Limit, c.Per)
}

// summary says in a line what the record has.
func (c customer) summary() string {
	if c.hasNoBudget() {
		return "rate " + cmp.Or(c.rate(), "by the rule")
	}
	parts := []string{c.limit()}
	if c.Rate != "" {
		parts = append(parts, "rate "+c.rate())
	}
	if c.Anchor != "" {
		parts = append(parts, "anchor "+c.Anchor)
	}
	if c.Balance != 0 || c.Per == prepaid {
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

func (t *tool) customersGet() *cobra.Command {
	var f customerFlags
	c := &cobra.Command{
		Use: "get --domain DOMAIN key=value...", Aliases: []string{"show"},
		Short:   "Show a customer's record, use, last periods and last changes",
		Long:    "Shows a customer, with or without a record. The regions are asked first, so the numbers include all requests until now.",
		Example: "  quoratectl customers get --domain shop customer=ann",
		RunE: func(c *cobra.Command, args []string) error {
			if err := f.read(t, c, args); err != nil {
				return err
			}
			a, err := askCustomers(c.Context(), t, reads, quoratev1.CustomersClient.GetCustomer, &quoratev1.GetCustomerRequest{Domain: f.domain, Keys: f.keys, Budget: f.budget})
			if err != nil {
				return err
			}
			d := toCustomerDetails(a)
			for _, r := range d.Regions {
				if r.AwaySince != nil {
					fmt.Fprintln(c.ErrOrStderr(), awayRegion{Region: r.Region, Since: *r.AwaySince})
				}
			}
			return t.print(c, d, d.draw)
		},
	}
	f.add(c, reads)
	return c
}

func toCustomerDetails(a *quoratev1.GetCustomerResponse) customerDetails {
	d := customerDetails{toCustomer(a.GetCustomer()), toTime(a.GetAsOf()), []customerRegion{}, []*customerPeriod{}, []customerEdit{}}
	for _, m := range a.GetRegions() {
		d.Regions = append(d.Regions, customerRegion{m.GetRegion(), fromRequests(m.GetAllowance()), toTime(m.GetAwaySince())})
	}
	for _, m := range a.GetClosedPeriods() {
		d.ClosedPeriods = append(d.ClosedPeriods, toCustomerPeriod(m))
	}
	for _, m := range a.GetEdits() {
		d.Edits = append(d.Edits, customerEdit{
			toTime(m.GetTime()), m.GetWho(), m.GetReason(), m.OwnLimit, m.GetAnchor(),
			m.GetTopUpId(), fromRequests(m.GetTopUp()), m.GetRenewalId(),
		})
	}
	return d
}

func (d customerDetails) draw(w io.Writer) error {
	if d.hasNoBudget() {
		return d.drawRate(w)
	}
	record := "none"
	if d.Version > 0 {
		record = fmt.Sprint("version ", d.Version)
	}
	used, period := d.Used.String(), ""
	if p := d.Period; p != nil {
		used = withPaid(d.Used, p.FromBalance)
		span := timeText(p.Start) + " to " + cmp.Or(timeText(p.End), "no end")
		period = strings.Join(withRemarks([]string{span}, p.Shortened, p.Corrections), "; ")
	}
	var allowances []string
	for _, r := range d.Regions {
		allowances = append(allowances, r.Region+" "+r.Allowance.String())
	}
	head := slices.DeleteFunc([][]string{
		{"customer", d.name()}, {"record", record}, {"no effect", d.NoEffect}, {"limit", d.limit()}, {"rate", d.rate()},
		{"anchor", d.Anchor}, {"period", period},
		{"used", used}, {"balance", d.Balance.String()}, {"left", d.left()}, {"allowances", strings.Join(allowances, ", ")},
	}, func(line []string) bool { return line[1] == "" })
	periods := [][]string{{"CLOSED PERIOD", "LIMIT", "CHARGED", "FROM BALANCE", "AWAY AT ITS END"}}
	for _, p := range d.ClosedPeriods {
		periods = append(periods, withRemarks([]string{
			timeText(p.Start) + " to " + timeText(p.End),
			p.Limit.String(), p.Charged.String(), p.FromBalance.String(), strings.Join(p.AwayAtEnd, ", "),
		}, p.Shortened, p.Corrections))
	}
	edits := [][]string{{"CHANGED", "BY", "LIMIT", "ANCHOR", "TOP-UP", "REASON"}}
	for _, e := range d.Edits {
		topUp := ""
		if e.TopUpID != "" {
			topUp = fmt.Sprintf("%s (%s)", e.TopUp, e.TopUpID)
		}
		if e.RenewalID != "" {
			e.Reason = strings.TrimSuffix("renewal "+e.RenewalID+": "+e.Reason, ": ")
		}
		edits = append(edits, []string{timeText(e.Time), e.Who, limitText(e.OwnLimit), e.Anchor, topUp, e.Reason})
	}
	err := output.Columns(w, nil, head)
	for _, table := range [][][]string{periods, edits} {
		if err == nil && len(table) > 1 {
			fmt.Fprintln(w)
			err = output.Columns(w, table[0], table[1:])
		}
	}
	return err
}

func (t *tool) customersLs() *cobra.Command {
	q := &quoratev1.ListCustomersRequest{PageSize: 10_000}
	c := &cobra.Command{
		Use: "ls --domain DOMAIN", Aliases: []string{"list"}, Short: "List the customers that have a record", Args: cobra.NoArgs,
		Long: "Lists the records of a domain. What the regions have spent in the last seconds may be missing; quoratectl usage has it.\n" +
			"customers import reads the CSV. Lists of up to 50,000 records are sorted.",
		Example: "  quoratectl customers ls --domain shop\n  quoratectl customers ls --domain shop -o csv > customers.csv",
		RunE: func(c *cobra.Command, _ []string) error {
			if err := t.load(); err != nil {
				return err
			}
			if q.GetDomain() == "" {
				return cli.Fail(cli.Usage, errors.New("want --domain"), "For example: quoratectl customers ls --domain shop")
			}
			return t.listCustomers(c, q)
		},
	}
	c.Flags().StringVar(&q.Domain, "domain", "", "domain of the budgets")
	t.allowCSV(c)
	return c
}

func (t *tool) listCustomers(c *cobra.Command, q *quoratev1.ListCustomersRequest) error {
	var list *listing[customer]
	for list == nil || q.GetPage() != "" {
		a, err := askCustomers(c.Context(), t, reads, quoratev1.CustomersClient.ListCustomers, q)
		if err != nil {
			return err
		}
		if q.Page = a.GetNextPage(); list == nil {
			list = customerListing(c.OutOrStdout(), t.format, &t.csv, a.GetKeyNames())
		}
		for _, m := range a.GetCustomers() {
			if err := list.add(toCustomer(m)); err != nil {
				return err
			}
		}
	}
	if list.len() == 0 && t.format == output.Table {
		fmt.Fprintln(c.OutOrStdout(), "no customer of this domain has a record")
	}
	return list.end(struct {
		Count int `json:"count"`
	}{list.len()})
}

func customerListing(w io.Writer, format output.Format, csv *csvGuard, keys []string) *listing[customer] {
	list := &listing[customer]{
		w: w, format: format, order: func(a, b customer) int { return cmp.Compare(a.Account, b.Account) },
		head: struct {
			Customers []customer `json:"customers"`
		}{[]customer{}},
		header: []string{"KEY", "BUDGET", "LIMIT", "ANCHOR", "USED", "BALANCE", "LEFT", "VERSION", "RATE"},
		cells: func(c customer) []string {
			cells := []string{
				keysText(c.Keys), c.Budget, c.limit(), c.Anchor, c.Used.String(), c.Balance.String(), c.left(),
				strconv.FormatUint(c.Version, 10), c.rate(),
			}
			if c.NoEffect != "" {
				cells = append(cells, c.NoEffect+" (account "+c.Account+")")
			}
			return cells
		},
	}
	if format == csvFormat {
		columns := []string{"budget", "limit", "anchor", "balance", "version", "account", "used", "rate"}
		list.header = csv.header(keys, columns)
		list.cells = func(c customer) []string {
			return append(csv.keyCells(keys, c.allKeys()), csv.Text(c.Budget), limitText(c.OwnLimit), c.Anchor,
				c.Balance.String(), strconv.FormatUint(c.Version, 10), csv.Text(c.Account),
				c.Used.String(), c.Rate)
		}
	}
	return list
}
