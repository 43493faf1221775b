package fasttime

import (
	"fmt"
	"math"
	"slices"
	"sync"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/sim/internal/onecounter/budgetmodel"
)

// compareExports judges the invoices of all customers who have no finding yet.
func (s *shop) compareExports() {
	var wg sync.WaitGroup // simultaneous exports share their round of reports
	for domain := range s.rules {
		wg.Go(func() { s.compareExportOf(domain) })
	}
	wg.Wait()
}

func (s *shop) compareExportOf(domain string) {
	rows, err := s.export(domain)
	if err != nil {
		s.t.Errorf("export %s: %v", domain, err)
		return
	}
	for _, c := range s.customers {
		if c.Domain != domain {
			continue
		}
		if c.err == nil {
			c.err = c.compareExport(rows[c.org()])
		}
		delete(rows, c.org())
	}
	if len(rows) > 0 {
		s.t.Errorf("the export of %s has customers that do not exist: %v", domain, rows)
	}
}

// export returns the rows of a domain by customer.
func (s *shop) export(domain string) (map[string][]*quoratev1.UsageRow, error) {
	s.commands.add(budgetmodel.Customer{Domain: domain}, "quoratectl usage --domain %s --period all -o csv", domain)
	rows := map[string][]*quoratev1.UsageRow{}
	req := &quoratev1.ExportUsageRequest{Domain: domain, Period: "all"}
	for {
		page, err := s.records.ExportUsage(s.t.Context(), req)
		if err != nil {
			return nil, err
		}
		for _, row := range page.GetRows() {
			org := row.GetKeys()["org"]
			rows[org] = append(rows[org], row)
		}
		req.Page = page.GetNextPage()
		if req.Page == "" {
			return rows, nil
		}
	}
}

func (c *customer) compareExport(rows []*quoratev1.UsageRow) error {
	slices.SortStableFunc(rows, func(a, b *quoratev1.UsageRow) int {
		return a.GetPeriod().GetStart().AsTime().Compare(b.GetPeriod().GetStart().AsTime())
	})
	var periods []budgetmodel.Period
	var used, metered int64
	for _, row := range rows {
		p := periodOf(row.GetPeriod())
		switch {
		case row.GetPeriod().GetUnplaced() != 0:
			return fmt.Errorf("%w: a refund has found no charge: %v", errExport, row)
		case len(row.GetPeriod().GetCorrections()) > 0:
			return fmt.Errorf("%w: a closed period was charged an estimate: %v", errExport, row)
		case row.GetMeter():
			metered += p.Charged
		case p != budgetmodel.Period{}:
			periods = append(periods, p)
			used += p.Charged - p.FromBalance
		}
	}

	c.catchUp()
	least, most := c.account.Used()
	isAsExpected := func(have, want budgetmodel.Period) bool {
		difference := have.FromBalance - want.FromBalance
		return have.Charged == want.Charged && max(difference, -difference) <= c.account.CreditInDoubt()
	}
	switch {
	case metered != c.account.Metered():
		return fmt.Errorf("%w: the meter has %d, want %d", errExport, metered, c.account.Metered())
	case c.rule.HasPeriods() && !slices.EqualFunc(periods, c.account.Periods(), isAsExpected):
		return fmt.Errorf("%w: have %+v, want %+v", errExport, periods, c.account.Periods())
	case !c.rule.HasPeriods() && (used < least || used > most):
		return fmt.Errorf("%w: %d count against the limit, want %d to %d", errExport, used, least, most)
	}
	return nil
}

// periodOf rounds up, so that a fraction which is billed by mistake shows.
func periodOf(row *quoratev1.CustomerPeriod) budgetmodel.Period {
	hits := func(amount float64) int64 { return int64(math.Ceil(amount)) }
	return budgetmodel.Period{Charged: hits(row.GetCharged()), FromBalance: hits(row.GetFromBalance())}
}
