package rpc

import (
	"context"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

type customersService struct {
	quoratev1.UnimplementedCustomersServer
	*Server
}

// config returns the configuration of a cluster that has records, without a leadership check.
func (s customersService) config() (c ledger.Config, err error) {
	if s.cfg.Books == nil {
		return c, ledger.ErrNeedsUpgrade
	}
	var tooOld error
	if err := s.cfg.Books.Peek(func(v View) { c, tooOld = *v.Ledger.Current(), v.Ledger.Allows(quota.CustomerVersion) }); err != nil {
		return c, err
	}
	return c, tooOld
}

// find returns the customer that a request names, without a leadership check.
func (s customersService) find(domain string, name customerName) (foundCustomer, error) {
	c, err := s.config()
	if err != nil {
		return foundCustomer{}, err
	}
	return findCustomer(c, domain, name)
}

// confirm is for an outcome that no commit has confirmed. A leader that was deposed may have old rules and records, so it must not answer.
func (s customersService) confirm(ctx context.Context, outcome error) error {
	if err := s.node.Read(ctx, func(View) {}); err != nil {
		return s.toStatus(err)
	}
	return s.toStatus(outcome)
}

// GetCustomer implements quoratev1.CustomersServer.
func (s customersService) GetCustomer(ctx context.Context, req *quoratev1.GetCustomerRequest) (*quoratev1.GetCustomerResponse, error) {
	found, err := s.find(req.GetDomain(), req)
	if err != nil {
		return nil, s.confirm(ctx, err)
	}
	fresh, err := s.freshen(ctx, budget.Only(budget.ShardOf(found.key)))
	if err != nil {
		return nil, err
	}
	resp := &quoratev1.GetCustomerResponse{AsOf: timestamp(fresh.asOf)}
	err = s.node.Read(ctx, func(v View) {
		u := found.usage(v)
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
	return resp, s.toStatus(err)
}

func customerRegions(v View, k quota.Key, fresh freshness) (all []*quoratev1.CustomerRegion) {
	since := map[string]quota.Micros{}
	for _, a := range fresh.away(v) {
		since[a.GetRegion()] = quota.Micros(a.GetSinceUs())
	}
	for _, r := range v.Ledger.Regions() {
		allowance, _ := v.Ledger.Books().Allowance(r.Name, k)
		all = append(all, &quoratev1.CustomerRegion{Region: r.Name, Allowance: requests(allowance), AwaySince: timestamp(since[r.Name])})
	}
	return all
}

// ListCustomers implements quoratev1.CustomersServer. It does not wait for the regions.
func (s customersService) ListCustomers(ctx context.Context, req *quoratev1.ListCustomersRequest) (*quoratev1.ListCustomersResponse, error) {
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
	if err := s.node.Read(ctx, func(v View) {
		shards = copyAccounts(v.Ledger.Books(), from.shard, func(u budget.Usage) bool { return u.Customer.Record != nil && ours(u) })
		away = v.Ledger.Books().Absences()
	}); err != nil {
		return nil, s.toStatus(err)
	}
	page, next := cutPage(from, shards, pageSize(req.GetPageSize()), 1)
	resp, at := &quoratev1.ListCustomersResponse{NextPage: pageText(next.bytes())}, absencesOf(away)
	for _, u := range page {
		resp.Customers = append(resp.Customers, customerMessage(u, at))
	}
	if req.GetPage() == "" {
		resp.KeyNames = keyNames(c.Rules(), req.GetDomain())
		if len(page) == 0 && resp.GetNextPage() == "" { // records outlive their domain
			return resp, s.toStatus(knowsDomain(c.Rules(), req.GetDomain()))
		}
	}
	return resp, nil
}
