package billing

import (
	"context"

	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// ExportUsage is that of quoratev1.CustomersServer. It is ListUsage in the words of a billing system.
func (s *Service) ExportUsage(ctx context.Context, req *quoratev1.ExportUsageRequest) (*quoratev1.ExportUsageResponse, error) {
	from, err := parsePageText(req.GetPage())
	if err != nil {
		return nil, err
	}
	list, err := s.listUsage(ctx, usageQuestion{
		needs: quota.CustomerVersion, domain: req.GetDomain(), entries: entriesOfKeys(req.GetKeys()), period: req.GetPeriod(),
		from: from, first: req.GetPage() == "", most: pageSize(req.GetPageSize()),
	})
	if err != nil {
		return nil, err
	}
	resp := &quoratev1.ExportUsageResponse{
		NextPage: pageText(list.GetNextPage()), AsOf: Timestamp(quota.Micros(list.GetAsOfUs())), Warnings: list.GetWarnings(), KeyNames: list.GetKeyNames(),
	}
	for _, a := range list.GetAway() {
		resp.AwayRegions = append(resp.AwayRegions, a.GetRegion())
	}
	amount := func(microtokens int64) float64 { return requests(quota.Tokens(microtokens)) }
	for _, m := range list.GetBudgets() {
		resp.Rows = append(resp.Rows, &quoratev1.UsageRow{Id: m.GetKey(), Keys: m.GetKeys(), Budget: m.GetName(), Closed: m.GetClosed(), Period: &quoratev1.CustomerPeriod{
			Start: Timestamp(quota.Micros(m.GetWindowStartUs())), End: Timestamp(quota.Micros(m.GetWindowEndUs())),
			Limit: amount(m.GetLimitMicrotokens()), Charged: amount(m.GetChargedMicrotokens()), FromBalance: amount(m.GetFromBalanceMicrotokens()),
			AwayAtStart: m.GetAwayAtStart(), AwayAtEnd: m.GetAwayAtEnd(),
		}})
	}
	return resp, nil
}
