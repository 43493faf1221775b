package main

import (
	"errors"
	"math"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/quoratectl/internal/sheet"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func (t *tool) customersRenew() *cobra.Command {
	var f customerFlags
	var id, limit string
	c := &cobra.Command{
		Use:   "renew --domain DOMAIN key=value... --id ID [--limit REQUESTS]",
		Short: "Close a customer's period now, and begin a new one",
		Long: "Closes a customer's running period now, and begins a new one in which nothing is used. Do this when an\n" +
			"upgrade restarts the billing cycle. The present moment becomes the customer's anchor, so the new period is a\n" +
			"whole one; that of a daily budget ends with the day. A renewal counts once for each id. It needs " +
			"cluster version 5.",
		Example: "  quoratectl customers renew --domain shop customer=ann --id invoice-204 --limit 20000",
		RunE: func(c *cobra.Command, args []string) error {
			if err := f.read(t, c, args); err != nil {
				return err
			}
			if id == "" {
				return cli.Fail(cli.Usage, errors.New("want --id with a name for this renewal, like the number of the invoice"),
					"See "+c.CommandPath()+" --help.")
			}
			q := &quoratev1.RenewCustomerRequest{
				Domain: f.domain, Keys: f.keys, Budget: f.budget, Id: id, IfVersion: f.ifVersion(c), Reason: f.reason,
			}
			if c.Flags().Changed("limit") {
				n, err := sheet.Typed(limit).Number(math.MaxUint32)
				if err != nil {
					return cli.Usagef("--limit: %w", err)
				}
				q.Limit = new(uint32(n))
			}
			// It may be sent again, as a read may.
			a, err := askService(c.Context(), t, reads, quoratev1.NewPeriodsClient, quoratev1.PeriodsClient.RenewCustomer, q)
			if errors.Is(err, errUnknownRequest) {
				return cli.Fail(cli.No, errors.New("the leader is of a release without renewals"), upgradeHint)
			}
			if err != nil {
				return usageFailure(err)
			}
			return t.printChange(c, a, "a new period has begun", "the renewal "+id+" was made already")
		},
	}
	f.add(c, changes)
	c.Flags().StringVar(&id, "id", "", "name of this renewal, like the number of the invoice")
	c.Flags().StringVar(&limit, "limit", "", "the customer's requests in a period, from the new one on")
	return c
}
