package billing

import (
	"context"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// config returns the configuration and the version of a cluster that has records, without a leadership check.
func (s *Service) config() (c ledger.Config, cluster quota.ClusterVersion, err error) {
	if err := s.allows(quota.CustomerVersion); err != nil {
		return c, 0, err
	}
	err = s.leader.Peek(func(v View) {
		c = *v.Ledger.Current()
		cluster = v.Ledger.Version()
	})
	return c, cluster, err
}

// allows returns ledger.ErrNeedsUpgrade if the cluster is older than a version, without a leadership check.
func (s *Service) allows(version quota.ClusterVersion) (tooOld error) {
	if err := s.leader.Peek(func(v View) { tooOld = v.Ledger.Allows(version) }); err != nil {
		return err
	}
	return tooOld
}

// find returns the customer that a request names, without a leadership check.
func (s *Service) find(domain string, name customerName) (foundCustomer, error) {
	c, cluster, err := s.config()
	if err != nil {
		return foundCustomer{}, err
	}
	found, err := findCustomer(c, domain, name)
	found.cluster = cluster
	return found, err
}

// confirm is for an outcome that no commit has confirmed.
// A leader that was deposed may have old rules and records, so it must not answer.
func (s *Service) confirm(ctx context.Context, outcome error) error {
	if err := s.leader.Read(ctx, func(View) {}); err != nil {
		return err
	}
	return outcome
}

// GetCustomer is that of quoratev1.CustomersServer.
func (s *Service) GetCustomer(
	ctx context.Context, req *quoratev1.GetCustomerRequest,
) (*quoratev1.GetCustomerResponse, error) {
	found, err := s.find(req.GetDomain(), req)
	if err != nil {
		return s.getRateOnly(ctx, req, err)
	}
	fresh, err := s.Freshen(ctx, found.line())
	if err != nil {
		return nil, err
	}
	resp := &quoratev1.GetCustomerResponse{AsOf: Timestamp(fresh.asOf)}
	err = s.leader.Read(ctx, func(v View) {
		u := found.Usage(v)
		away := budget.Absences(v.Ledger.Books().Absences())
		resp.Customer, resp.Regions = customerMessage(u, away), customerRegions(v, u.Key, fresh)
		resp.LocalFirst = u.Counted.IsLocalFirstBudget()
		showRate(resp.Customer, v.Ledger.Current(), found.descriptors(v.Ledger.Current()))
		for _, p := range u.Customer.Closed {
			resp.ClosedPeriods = append(resp.ClosedPeriods, customerPeriod(p, &u.Customer, away))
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
		all = append(all, &quoratev1.CustomerRegion{Region: r.Name, Allowance: requests(allowance),
			AwaySince: Timestamp(since[r.Name])})
	}
	return all
}

// ListCustomers is that of quoratev1.CustomersServer. It does not wait for the regions.
func (s *Service) ListCustomers(
	ctx context.Context, req *quoratev1.ListCustomersRequest,
) (*quoratev1.ListCustomersResponse, error) {
	c, _, err := s.config()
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
		shards = copyAccounts(v.Ledger.Books(), from, pageSize(req.GetPageSize()), func(u budget.Usage) bool {
			return u.Customer.Record != nil && ours(u)
		})
		addLooseRates(v, shards, from.shard, ours)
		away = v.Ledger.Books().Absences()
	}); err != nil {
		return nil, err
	}
	page, next := cutPage(from, shards, pageSize(req.GetPageSize()), 1)
	resp := &quoratev1.ListCustomersResponse{NextPage: pageText(next.bytes())}
	for _, u := range page {
		m := customerMessage(*u, away)
		showRate(m, &c, c.Rules().DescriptorsOf(u.Key))
		resp.Customers = append(resp.Customers, m)
	}
	if req.GetPage() == "" {
		resp.KeyNames, err = s.keyNames(ctx, c.Rules(), req.GetDomain())
		resp.KeyNames = appendRateKeyNames(resp.KeyNames, &c, ours)
	}
	return resp, err
}

// keyNames returns the keys that the accounts of a domain have: those of its budgets, and then those of accounts that
// have outlived their rules. The error is ErrNoBudget if the domain has neither rules nor accounts.
func (s *Service) keyNames(ctx context.Context, set *rules.Set, domain string) ([]string, error) {
	names := keyNames(set, domain)
	former := map[string]bool{}
	hasAccounts := false
	ours := inDomain(domain)
	for shard := range budget.Shards {
		var keys []quota.Key
		if err := s.leader.Peek(func(v View) { keys = v.Ledger.Books().Uncounted(shard) }); err != nil {
			return nil, err
		}
		for _, k := range keys {
			if !ours(budget.Usage{Key: k}) {
				continue
			}
			hasAccounts = true
			for name := range whose(k).keys {
				former[name] = !slices.Contains(names, name)
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(former)) {
		if former[name] {
			names = append(names, name)
		}
	}
	if hasAccounts {
		return names, ctx.Err()
	}
	return names, knowsDomain(set, domain)
}
