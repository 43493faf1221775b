package billing

import (
	"context"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// config returns the configuration of a cluster that has records, without a leadership check.
func (s *Service) config() (c ledger.Config, err error) {
	var tooOld error
	if err := s.leader.Peek(func(v View) { c, tooOld = *v.Ledger.Current(), v.Ledger.Allows(quota.CustomerVersion) }); err != nil {
		return c, err
	}
	return c, tooOld
}

// find returns the customer that a request names, without a leadership check.
func (s *Service) find(domain string, name customerName) (foundCustomer, error) {
	c, err := s.config()
	if err != nil {
		return foundCustomer{}, err
	}
	return findCustomer(c, domain, name)
}

// confirm is for an outcome that no commit has confirmed. A leader that was deposed may have old rules and records, so it must not answer.
func (s *Service) confirm(ctx context.Context, outcome error) error {
	if err := s.leader.Read(ctx, func(View) {}); err != nil {
		return err
	}
	return outcome
}

// GetCustomer is that of quoratev1.CustomersServer.
func (s *Service) GetCustomer(ctx context.Context, req *quoratev1.GetCustomerRequest) (*quoratev1.GetCustomerResponse, error) {
	found, err := s.find(req.GetDomain(), req)
	if err != nil {
		return nil, s.confirm(ctx, err)
	}
	fresh, err := s.Freshen(ctx, budget.Only(budget.ShardOf(found.Key)))
	if err != nil {
		return nil, err
	}
	resp := &quoratev1.GetCustomerResponse{AsOf: Timestamp(fresh.asOf)}
	err = s.leader.Read(ctx, func(v View) {
		u := found.Usage(v)
		away := absencesFor(v.Ledger.Books(), u)
		resp.Customer, resp.Regions = customerMessage(u, away), customerRegions(v, u.Key, fresh)
		for _, p := range u.Customer.Closed {
			resp.ClosedPeriods = append(resp.ClosedPeriods, customerPeriod(p, away))
		}
		if r := u.Customer.Record; r != nil {
			for _, e := range r.Edits {
				resp.Edits = append(resp.Edits, customerEdit(e))
			}
		}
	})
	return resp, err
}

func customerRegions(v View, k quota.Key, fresh Freshness) (all []*quoratev1.CustomerRegion) {
	since := map[string]quota.Micros{}
	for _, a := range fresh.Away(v) {
		since[a.GetRegion()] = quota.Micros(a.GetSinceUs())
	}
	for _, r := range v.Ledger.Regions() {
		allowance, _ := v.Ledger.Books().Allowance(r.Name, k)
		all = append(all, &quoratev1.CustomerRegion{Region: r.Name, Allowance: requests(allowance), AwaySince: Timestamp(since[r.Name])})
	}
	return all
}

// ListCustomers is that of quoratev1.CustomersServer. It does not wait for the regions.
func (s *Service) ListCustomers(ctx context.Context, req *quoratev1.ListCustomersRequest) (*quoratev1.ListCustomersResponse, error) {
	c, err := s.config()
	var from bookmark
	if err == nil {
		from, err = parsePageText(req.GetPage())
	}
	if err != nil {
		return nil, s.confirm(ctx, err)
	}
	var shards [][]budget.Usage
	var away []budget.Absence
	ours := inDomain(req.GetDomain())
	if err := s.leader.Read(ctx, func(v View) {
		shards = copyAccounts(v.Ledger.Books(), from.shard, func(u budget.Usage) bool { return u.Customer.Record != nil && ours(u) })
		away = v.Ledger.Books().Absences()
	}); err != nil {
		return nil, err
	}
	page, next := cutPage(from, shards, pageSize(req.GetPageSize()), 1)
	resp, at := &quoratev1.ListCustomersResponse{NextPage: pageText(next.bytes())}, absencesOf(away)
	for _, u := range page {
		resp.Customers = append(resp.Customers, customerMessage(u, at))
	}
	if req.GetPage() == "" {
		resp.KeyNames = keyNames(c.Rules(), req.GetDomain())
		if len(page) == 0 && resp.GetNextPage() == "" { // records outlive their domain
			return resp, knowsDomain(c.Rules(), req.GetDomain())
		}
	}
	return resp, nil
}
