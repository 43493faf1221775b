package main

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/quorate/quorate/coordinator/backup"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// bookings is how often each customer is booked while that is measured.
const bookings = 2

// measureRecords measures what one customer with a record costs a real leader.
func measureRecords(ctx context.Context, o options) (figures []figure, err error) {
	var file []byte
	err = withCluster(ctx, o, func(c *cluster) {
		empty := c.heap()
		figures = []figure{
			{"import with its dry run, until regions have it, CPU µs", c.cpuMicros(c.importAll)},
			{"booking with a record, CPU µs", c.cpuMicros(func() { c.bookAll(bookings) }) / bookings},
			{"live heap of a record, bytes", (c.heap() - empty) / float64(c.customers)},
			{"export, CPU µs", c.cpuMicros(func() { c.exportAll(bookings) })},
			{"backup, CPU µs", c.cpuMicros(func() { file = c.backUp() })},
		}
	})
	if err != nil {
		return nil, err
	}
	restore, err := measureRestore(ctx, file, o.customers)
	return append(figures, restore...), err
}

// measureAccounts is measureRecords for customers without a record.
func measureAccounts(ctx context.Context, o options) (figures []figure, err error) {
	err = withCluster(ctx, o, func(c *cluster) {
		empty := c.heap()
		c.bookAll(1)
		figures = []figure{
			{"booking without a record, CPU µs", c.cpuMicros(func() { c.bookAll(bookings) }) / bookings},
			{"live heap of an account, bytes", (c.heap() - empty) / float64(c.customers)},
		}
		c.exportAll(1 + bookings)
	})
	return figures, err
}

func (c *cluster) bookAll(times int) {
	rounds := usualPlan.rounds(c.customers)
	for i := range times * len(rounds) {
		c.round(c.regions[i%len(c.regions)], rounds[i%len(rounds)])
	}
}

// importAll tries all rows before it imports the first, as quoratectl does.
func (c *cluster) importAll() {
	for first := 0; first < c.customers; first += customersPerCall {
		c.importPart(first, true)
	}
	for first := 0; first < c.customers; first += customersPerCall {
		c.importPart(first, false)
		for _, r := range c.regions {
			c.round(r, nil)
		}
	}
	c.settle()
}

func (c *cluster) importPart(first int, dryRun bool) {
	req := &quoratev1.ImportCustomersRequest{Domain: "bench", DryRun: dryRun}
	for n := first; n < min(first+customersPerCall, c.customers); n++ {
		req.Rows = append(req.Rows, &quoratev1.CustomerRow{
			Keys: map[string]string{"user": customerName(n)}, Used: new(float64(1 + n%97)), Limit: new(limitOf(n)),
			Anchor: new(fmt.Sprintf("2025-%02d-%02d", 1+n%11, 2+n%27)),
		})
	}
	resp, err := quoratev1.NewCustomersClient(c.conn).ImportCustomers(c.ctx, req)
	c.fail(err)
	for _, p := range resp.GetProblems() {
		c.fail(errors.New(p.GetMessage()))
	}
}

// exportAll reads pages of the default size, and checks that each customer was charged at least so often.
func (c *cluster) exportAll(charges float64) {
	req := &quoratev1.ExportUsageRequest{Domain: "bench"}
	charged := 0
	for more := true; more; more = req.Page != "" {
		page, err := quoratev1.NewCustomersClient(c.conn).ExportUsage(c.ctx, req)
		c.fail(err)
		for _, row := range page.GetRows() {
			if row.GetPeriod().GetCharged() >= charges {
				charged++
			}
		}
		req.Page = page.GetNextPage()
	}
	if charged != c.customers {
		c.fail(fmt.Errorf("the export has the charges of %d customers, not %d", charged, c.customers))
	}
}

// backUp returns the file of a backup.
func (c *cluster) backUp() []byte {
	b, err := c.receiveBackup()
	if err != nil {
		c.fail(err)
		return nil
	}
	file, err := b.Encode("bench")
	c.fail(err)
	return file
}

func (c *cluster) receiveBackup() (*backup.Backup, error) {
	stream, err := quoratev1.NewBackupsClient(c.conn).Stream(c.ctx, &quoratev1.StreamRequest{})
	if err != nil {
		return nil, err
	}
	part, err := stream.Recv()
	if err != nil {
		return nil, err
	}
	b, err := backup.Read(part.GetJson())
	for err == nil {
		part, err = stream.Recv()
		for _, text := range part.GetAccounts() {
			var a backup.Account
			c.fail(a.UnmarshalText([]byte(text)))
			b.Accounts = append(b.Accounts, a)
		}
	}
	if !errors.Is(err, io.EOF) {
		return nil, err
	}
	return b, nil
}
