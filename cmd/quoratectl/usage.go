package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// usageReport is the answer of `usage`. Scripts depend on the JSON names, also of the types below.
type usageReport struct {
	Domain string `json:"domain"`
	// AsOf is the time until which all use is counted, except that in the regions that are away.
	AsOf    time.Time    `json:"as_of"`
	Away    []awayRegion `json:"away"`
	Budgets []budgetUse  `json:"budgets"` // the last field: see writeYAMLInParts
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
		Override: m.GetOverride(), Key: m.GetKey(),
	}
	if m.GetWindowEndUs() > 0 {
		start, end := toSecond(m.GetWindowStartUs()), toSecond(m.GetWindowEndUs())
		u.Start, u.End = &start, &end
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
	case u.End != nil:
		return fmt.Sprintf("%s, %s to %s", u.Period, u.Start.Format(time.RFC3339), u.End.Format(time.RFC3339))
	case u.Algorithm == rules.FixedWindow.String():
		return u.Period
	case u.Algorithm == rules.SlidingWindow.String():
		return u.Period + ", sliding"
	}
	return u.Period + ", refilled evenly"
}

func (t *tool) usageCommand() *cobra.Command {
	var domain string
	c := &cobra.Command{
		Use: "usage --domain DOMAIN [key=value...]", Short: "Show what customers have used of their budgets, and what is left",
		Long: "Shows what one customer has used of each budget (a limit by the day or longer), or lists all customers of a domain\n" +
			"that have used something. The regions are asked first, so the numbers include all requests until now. A region\n" +
			"that is away is named: what it has spent meanwhile counts when it is back.\n" +
			"The order of the keys has no meaning. For a counter, the keys without a fixed value are enough; then the limit\n" +
			"is that of the customer's last request.",
		Example: "  quoratectl usage --domain api user=alice\n  quoratectl usage --domain api -o json",
		RunE: func(c *cobra.Command, args []string) error {
			if err := t.load(); err != nil {
				return err
			}
			if domain == "" {
				return cli.Fail(cli.Usage, errors.New("usage needs a domain"), "For example: quoratectl usage --domain api user=alice")
			}
			entries, err := toEntries(args)
			if err != nil {
				return err
			}
			report, err := t.readUsage(c.Context(), &quoratev1.ListUsageRequest{Domain: domain, Entries: entries})
			if err != nil {
				return err
			}
			for _, a := range report.Away {
				fmt.Fprintln(c.ErrOrStderr(), a)
			}
			if t.format == output.YAML {
				return report.writeYAMLInParts(c.OutOrStdout())
			}
			return t.print(c, report, report.draw)
		},
	}
	c.Flags().StringVar(&domain, "domain", "", "domain of the budgets")
	return c
}

// readUsage reads all pages. It sorts the customers of a domain, and leaves the budgets of one in the order of the rule.
func (t *tool) readUsage(ctx context.Context, q *quoratev1.ListUsageRequest) (usageReport, error) {
	r := usageReport{Domain: q.GetDomain(), Budgets: []budgetUse{}}
	for first := true; first || len(q.GetPage()) > 0; first = false {
		a, err := askService(ctx, t, reads, quoratev1.NewAccountsClient, quoratev1.AccountsClient.ListUsage, q)
		if err != nil {
			return r, usageFailure(err)
		}
		if first {
			r.AsOf, r.Away = toSecond(a.GetAsOfUs()), toAway(a.GetAway())
		}
		for _, m := range a.GetBudgets() {
			r.Budgets = append(r.Budgets, toBudgetUse(m))
		}
		q.Page = a.GetNextPage()
	}
	if len(q.GetEntries()) == 0 {
		slices.SortFunc(r.Budgets, func(a, b budgetUse) int {
			return cmp.Or(strings.Compare(a.Descriptor, b.Descriptor), strings.Compare(a.Key, b.Key))
		})
	}
	return r, nil
}

// usageFailure adds what to do to an error of the server.
func usageFailure(err error) error {
	var missing notFound
	switch {
	case errors.Is(err, errUnknownRequest):
		return cli.Fail(cli.No, errors.New("the leader is of a release that does not count use"),
			"Upgrade the coordinators and the agents, and then run quoratectl cluster upgrade. Until then quoratectl explain shows what is left.")
	case errors.As(err, &missing):
		return cli.Fail(cli.Usage, missing, "quoratectl explain shows which rule matches a key, and what is left of a rate. quoratectl rules get shows the rules.")
	}
	return err
}

func (r usageReport) draw(w io.Writer) error {
	asOf := r.AsOf.Format(time.RFC3339)
	if len(r.Budgets) == 0 {
		_, err := fmt.Fprintf(w, "nobody has used a budget of this domain, as of %s\n", asOf)
		return err
	}
	rows := make([][]string, len(r.Budgets))
	for i, u := range r.Budgets {
		rows[i] = []string{u.Descriptor, u.name(), u.Limit.String(), u.Used.String(), u.Left.String(), u.span()}
	}
	if err := output.Columns(w, []string{"KEY", "BUDGET", "LIMIT", "USED", "LEFT", "PERIOD"}, rows); err != nil {
		return err
	}
	_, err := fmt.Fprintf(w, "as of %s\n", asOf)
	return err
}

// yamlPart is how many budgets are encoded at once. The encoder needs many kilobytes for each.
const yamlPart = 1000

// writeYAMLInParts writes the report with the first budgets, and then continues their list.
func (r usageReport) writeYAMLInParts(w io.Writer) error {
	rest := r.Budgets[min(yamlPart, len(r.Budgets)):]
	r.Budgets = r.Budgets[:len(r.Budgets)-len(rest)]
	if err := output.Write(w, output.YAML, r, nil); err != nil {
		return err
	}
	for part := range slices.Chunk(rest, yamlPart) {
		var b bytes.Buffer
		if err := output.Write(&b, output.YAML, map[string]any{"budgets": part}, nil); err != nil {
			return err
		}
		if _, err := w.Write(bytes.TrimPrefix(b.Bytes(), []byte("budgets:\n"))); err != nil {
			return fmt.Errorf("write YAML: %w", err)
		}
	}
	return nil
}
