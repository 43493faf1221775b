package main

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/budgetview"
	"github.com/quorate/quorate/cmd/quoratectl/internal/listing"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func (t *tool) customersGet() *cobra.Command {
	var f customerFlags
	c := &cobra.Command{
		Use: "get --domain DOMAIN key=value...", Aliases: []string{"show"},
		Short: "Show a customer's custom limits, usage and recent changes",
		Long: "Shows a customer, with or without a record. The regions are queried first, so the usage is up to\n" +
			"date.",
		Example: "  quoratectl customers get --domain shop customer=ann",
		RunE: func(c *cobra.Command, args []string) error {
			if err := f.read(t, c, args); err != nil {
				return err
			}
			a, err := askCustomers(c.Context(), t, reads, quoratev1.CustomersClient.GetCustomer, &quoratev1.GetCustomerRequest{Domain: f.domain, Keys: f.keys, Budget: f.budget})
			if err != nil {
				return withoutRecordHint(err)
			}
			for _, text := range a.GetWarnings() {
				fmt.Fprintln(c.ErrOrStderr(), "warning:", output.Line(text))
			}
			d := budgetview.ToCustomerDetails(a)
			for _, r := range d.Regions {
				if r.AwaySince != nil {
					fmt.Fprintln(c.ErrOrStderr(), budgetview.AwayRegion{Region: r.Region, Since: *r.AwaySince})
				}
			}
			return t.print(c, d, d.Draw)
		},
	}
	f.add(c, reads)
	return c
}

func (t *tool) customersLs() *cobra.Command {
	q := &quoratev1.ListCustomersRequest{PageSize: 10_000}
	c := &cobra.Command{
		Use: "ls --domain DOMAIN", Aliases: []string{"list"}, Args: cobra.NoArgs,
		Short: "List the customers with a custom rate limit or a record",
		Long: "Lists the custom rate limits and customer records of a domain. Usage can lag by a few seconds;\n" +
			"quoratectl usage is up to date. The CSV output is valid input for customers import. Lists of up to\n" +
			"50,000 customers are sorted.",
		Example: "  quoratectl customers ls --domain shop\n  quoratectl customers ls --domain shop -o csv > customers.csv",
		RunE: func(c *cobra.Command, _ []string) error {
			if err := t.load(); err != nil {
				return err
			}
			if q.GetDomain() == "" {
				return cli.Fail(cli.Usage, errors.New("--domain is required"), "For example: quoratectl customers ls --domain shop")
			}
			return t.listCustomers(c, q)
		},
	}
	c.Flags().StringVar(&q.Domain, "domain", "", "domain of the requests")
	t.allowCSV(c)
	return c
}

func (t *tool) listCustomers(c *cobra.Command, q *quoratev1.ListCustomersRequest) error {
	var list *listing.List[budgetview.Customer]
	for list == nil || q.GetPage() != "" {
		a, err := askCustomers(c.Context(), t, reads, quoratev1.CustomersClient.ListCustomers, q)
		if err != nil {
			return err
		}
		q.Page = a.GetNextPage()
		if list == nil {
			list = budgetview.CustomerListing(c.OutOrStdout(), t.format, &t.csv, a.GetKeyNames())
		}
		for _, m := range a.GetCustomers() {
			if err := list.Add(budgetview.ToCustomer(m)); err != nil {
				return err
			}
		}
	}
	if list.Len() == 0 && t.format == output.Table {
		fmt.Fprintln(c.OutOrStdout(), "no customer in this domain has a record or a custom rate limit")
	}
	return list.End(struct {
		Count int `json:"count"`
	}{list.Len()})
}
