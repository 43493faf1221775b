package main

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/budgetview"
	"github.com/quorate/quorate/cmd/quoratectl/internal/listing"
	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func (t *tool) usageCommand() *cobra.Command {
	q := &quoratev1.ListUsageRequest{}
	c := &cobra.Command{
		Use: "usage --domain DOMAIN [key=value...]", Short: "Show what customers have used of their budgets, or export it for invoices",
		Long: "Shows what one customer has used of each budget (a limit by the day or longer), or lists all customers of a domain\n" +
			"that have a record or have used something. The regions are asked first, so the numbers include all requests until\n" +
			"now. A region that is away is named: what it has spent meanwhile counts when it is back.\n" +
			"The order of the keys has no meaning. For a counter, the keys without a fixed value are enough; then the limit\n" +
			"is that of the customer's last request.\n" +
			"With --below, it lists all accounts whose keys include these: an organisation with its API keys and models.\n" +
			"Budgets in fixed windows keep their last 3 closed periods. A date means the period that contains it, and a month\n" +
			"those that begin in it, in the rule's time zone. An invoice needs `charged`; `from_balance` is the part of it that\n" +
			"top-ups have paid. Lists of up to 50,000 rows are sorted. If the exit code is not 0, the list is not complete.\n" +
			"-o json has as_of, away and budgets, each with descriptor, limit, used, left, period_start, period_end and more.\n" +
			"In CSV, a key that a spreadsheet would run as a formula gets a leading ', unless you give --for program.",
		Example: "  quoratectl usage --domain api user=alice\n  quoratectl usage --domain api org=acme --below\n" +
			"  quoratectl usage --domain api --period previous -o csv > invoices.csv",
		RunE: func(c *cobra.Command, args []string) (err error) {
			if err := t.load(); err != nil {
				return err
			}
			if q.GetDomain() == "" {
				return cli.Fail(cli.Usage, errors.New("usage needs a domain"), "For example: quoratectl usage --domain api user=alice")
			}
			if q.Entries, err = toEntries(args); err != nil {
				return err
			}
			if q.GetBelow() && len(args) == 0 {
				return cli.Fail(cli.Usage, errors.New("--below needs a key"),
					"For example: quoratectl usage --domain api org=acme --below")
			}
			return t.listUsage(c, q)
		},
	}
	c.Flags().StringVar(&q.Domain, "domain", "", "domain of the budgets")
	c.Flags().StringVar(&q.Period, "period", budgetview.CurrentPeriod,
		"current, previous, all, a date like 2026-01-17, or a month like 2026-01")
	c.Flags().BoolVar(&q.Below, "below", false, "list all accounts whose keys include these")
	t.allowCSV(c)
	return c
}

// listUsage prints all pages.
func (t *tool) listUsage(c *cobra.Command, q *quoratev1.ListUsageRequest) error {
	next := func() (*quoratev1.ListUsageResponse, error) {
		a, err := askService(c.Context(), t, reads, quoratev1.NewAccountsClient, quoratev1.AccountsClient.ListUsage, q)
		if err == nil && a.GetPeriod() == "" && (q.GetPeriod() != budgetview.CurrentPeriod || t.format == listing.CSV) {
			return nil, cli.Fail(cli.No, errors.New("the leader is of a release without closed periods and exports"), upgradeHint)
		}
		if err == nil && q.GetBelow() && !a.GetBelow() {
			return nil, cli.Fail(cli.No, errors.New("the leader is of a release without --below"), upgradeHint)
		}
		q.Page = a.GetNextPage()
		return a, usageFailure(err)
	}
	a, err := next()
	if err != nil {
		return err
	}
	report := budgetview.UsageReport{
		Domain: q.GetDomain(), AsOf: show.ToSecond(a.GetAsOfUs()), Away: budgetview.ToAway(a.GetAway()),
		Budgets: []budgetview.BudgetUse{},
	}
	for _, away := range report.Away {
		fmt.Fprintln(c.ErrOrStderr(), away)
	}
	period := cmp.Or(a.GetPeriod(), budgetview.CurrentPeriod)
	list := budgetview.UsageListing(c.OutOrStdout(), t.format, &t.csv, report, period, a.GetKeyNames())
	end := budgetview.UsageEnd{Warnings: []string{}}
	if len(q.GetEntries()) == 0 || q.GetBelow() { // the budgets of one customer stay in the order of the rule
		list.Order = func(a, b budgetview.BudgetUse) int {
			return cmp.Or(strings.Compare(a.Descriptor, b.Descriptor), strings.Compare(a.Key, b.Key))
		}
	}
	for {
		if err := budgetview.AddUsage(c.ErrOrStderr(), list, &end, a); err != nil {
			return err
		}
		if len(q.GetPage()) == 0 {
			break
		}
		if a, err = next(); err != nil {
			return err
		}
	}
	if list.Len() == 0 && period != budgetview.CurrentPeriod {
		end.Warn(c.ErrOrStderr(), fmt.Sprintf("no customer has a period for --period %s; "+
			"periods are kept once they have ended in a cluster of version 4", period))
	}
	if err := list.End(end); err != nil || t.format != output.Table {
		return err
	}
	asOf := "as of " + report.AsOf.Format(time.RFC3339)
	switch {
	case list.Len() > 0 || period != budgetview.CurrentPeriod:
	case q.GetBelow():
		asOf = "no account has these keys, " + asOf
	default:
		asOf = "nobody has used a budget of this domain, " + asOf
	}
	fmt.Fprintln(c.OutOrStdout(), asOf)
	return nil
}

const upgradeHint = "Upgrade the coordinators and the agents, and then run quoratectl cluster upgrade."

// usageFailure adds what to do to an error of the server.
func usageFailure(err error) error {
	var missing notFound
	switch {
	case errors.Is(err, errUnknownRequest):
		return cli.Fail(cli.No, errors.New("the leader is of a release that does not count use"), upgradeHint+" Until then quoratectl explain shows what is left.")
	case errors.As(err, &missing):
		return cli.Fail(cli.Usage, missing, "quoratectl explain shows which rule matches a key, and what is left of a rate. quoratectl rules get shows the rules.")
	}
	return err
}
