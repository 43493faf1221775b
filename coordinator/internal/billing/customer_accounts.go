package billing

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// A request that names no budget is about the whole customer: all accounts that have its keys, apart from those that
// select a plan. This file finds the budgets with exactly these keys, which get records. The books find the accounts
// below them.

// wholeCustomer is what the keys of a request resolve to.
type wholeCustomer struct {
	// one is the budget that the request selects by itself, unless oneErr says why there is none.
	one    foundCustomer
	oneErr error
	// isNamed says that the request means only that budget: by its name, or by a key like product=sms.
	isNamed bool
	// budgets have exactly the customer's keys, and the request's plan if they have such a plan. The date of the first
	// counts most. Meters are among them only if there is nothing else.
	budgets []foundCustomer
}

// customerFinder resolves requests for one domain.
type customerFinder struct {
	config ledger.Config
	domain string
	plans  planKeys
	// order has the position of each of the domain's budgets in the rules, by class.
	order map[string]int
	// isImport lets a row have a plan that the rules lack.
	isImport bool
}

func newCustomerFinder(c ledger.Config, domain string) *customerFinder {
	f := &customerFinder{config: c, domain: domain, plans: planKeysOf(c.Rules(), domain), order: map[string]int{}}
	for i, b := range c.Rules().Budgets() {
		if b.Rule.Domain == domain {
			f.order[b.Limit.Class()] = i
		}
	}
	return f
}

// finder returns a customerFinder for the current rules. It does not verify leadership.
func (s *Service) finder(domain string) (*customerFinder, error) {
	c, err := s.config()
	if err != nil {
		return nil, err
	}
	return newCustomerFinder(c, domain), nil
}

func (f *customerFinder) find(row *quoratev1.CustomerRow) wholeCustomer {
	w := wholeCustomer{isNamed: row.GetBudget() != ""}
	w.one, w.oneErr = f.findOne(row)
	if w.oneErr == nil && len(f.order) == 1 {
		w.budgets = []foundCustomer{w.one}
	} else if w.oneErr == nil {
		ofAccount := decodeKey(w.one.Key).keys
		w.budgets = f.budgetsOf(withoutKeys(row, func(key string) bool { return !hasKey(ofAccount, key) }), row)
		w.isNamed = w.isNamed || f.namesProduct(row, &w)
	} else if !w.isNamed {
		w.budgets = f.severalBudgetsOf(row, w.oneErr)
	}
	return w
}

// findOne resolves a request to a single budget. The request may leave out a key that all its plans have in common.
func (f *customerFinder) findOne(row *quoratev1.CustomerRow) (foundCustomer, error) {
	if f.isImport {
		return f.plans.findCustomer(f.config, f.domain, row)
	}
	found, err := findCustomer(f.config, f.domain, row)
	if err == nil {
		return found, nil
	}
	planned, plannedErr := f.plans.findCustomer(f.config, f.domain, row)
	if plannedErr == nil && planned.plan != 0 && f.plans.selectsAll(row, planned) {
		return planned, nil
	}
	return found, err
}

// selectsAll reports whether each plan key of a row is one of a counter's.
func (p *planKeys) selectsAll(row *quoratev1.CustomerRow, counter foundCustomer) bool {
	values := p.values[counter.terms.Class()]
	return !slices.ContainsFunc(p.names, func(key string) bool { return hasKey(row.GetKeys(), key) && values[key] == nil })
}

// severalBudgetsOf returns the budgets of a row that selects no single one, for the reason why.
func (f *customerFinder) severalBudgetsOf(row *quoratev1.CustomerRow, why error) []foundCustomer {
	bare := withoutKeys(row, func(key string) bool { return slices.Contains(f.plans.names, key) })
	if len(bare.GetKeys()) < len(row.GetKeys()) {
		all := f.budgetsOf(bare, row)
		if slices.ContainsFunc(all, f.hasPlanOf(row)) {
			return all
		}
		if f.isImport && len(all) > 0 {
			return f.withUnknownPlan(all, row)
		}
	}
	if errors.Is(why, errSeveralBudgets) {
		return f.budgetsOf(row, row)
	}
	return nil
}

// withUnknownPlan adds a warning to the budgets of a row whose plan none of them has.
func (f *customerFinder) withUnknownPlan(all []foundCustomer, row *quoratev1.CustomerRow) []foundCustomer {
	for _, b := range all {
		values := f.plans.values[b.terms.Class()]
		if plan := planIn(row, values); len(plan) > 0 {
			warning := unknownPlanWarning(plan, values, b.terms.Counter)
			for i := range all {
				all[i].warnings = append(all[i].warnings, warning)
			}
			break
		}
	}
	return all
}

// hasPlanOf returns a predicate for the budgets that have got their plan from a row.
func (f *customerFinder) hasPlanOf(row *quoratev1.CustomerRow) func(foundCustomer) bool {
	return func(b foundCustomer) bool {
		return b.plan != 0 && len(planIn(row, f.plans.values[b.terms.Class()])) > 0
	}
}

// budgetsOf returns wholeCustomer.budgets for the keys of customer. row can have the keys of plans, too.
func (f *customerFinder) budgetsOf(customer, row *quoratev1.CustomerRow) (all []foundCustomer) {
	set := f.config.Rules()
	k, _, err := findDescriptor(f.config, f.domain, set.AsClient(f.domain, entriesOfKeys(customer.GetKeys())))
	if err != nil {
		return nil
	}
	budgets, meters := splitFinalMeters(set, k.customerBudgets())
	if len(budgets) == 0 {
		budgets = meters
	}
	for _, b := range budgets {
		name := decodeKey(b.Key).budget
		found, err := f.plans.findCustomer(f.config, f.domain, &quoratev1.CustomerRow{Keys: row.GetKeys(), Budget: name})
		if err != nil || found.Key != b.Key || found.plan == 0 {
			found, err = findCustomer(f.config, f.domain, &quoratev1.CustomerRow{Keys: customer.GetKeys(), Budget: name})
		}
		if err == nil {
			all = append(all, found)
		}
	}
	slices.SortFunc(all, f.compare)
	return all
}

// compare orders budgets as the books do when they look for a customer's date. Those without such a date come last.
func (f *customerFinder) compare(x, y foundCustomer) int {
	if x.terms.SharesPeriods() != y.terms.SharesPeriods() {
		return cmp.Compare(y.terms.Months(), x.terms.Months())
	}
	return cmp.Or(budget.CompareHolders(x.terms, y.terms), cmp.Compare(f.order[x.terms.Class()], f.order[y.terms.Class()]))
}

// namesProduct reports whether a row has a key that tells its counter from another monthly budget, rather than one of
// its plans from another.
func (f *customerFinder) namesProduct(row *quoratev1.CustomerRow, w *wholeCustomer) bool {
	values := f.plans.values[w.one.terms.Class()]
	for key, value := range planIn(row, values) {
		lacksKey := func(b foundCustomer) bool {
			return b.terms.Months() == 1 && !slices.Contains(f.plans.values[b.terms.Class()][key], value)
		}
		if len(values[key]) == 1 && slices.ContainsFunc(w.budgets, lacksKey) {
			return true
		}
	}
	return false
}

// main returns the budget that stands for the customer in an answer.
func (w *wholeCustomer) main() (foundCustomer, error) {
	if w.oneErr == nil || len(w.budgets) == 0 {
		return w.one, w.oneErr
	}
	withPlan := slices.IndexFunc(w.budgets, func(b foundCustomer) bool { return b.plan != 0 })
	return w.budgets[max(0, withPlan)], nil
}

// linesOf returns the shards that can have the accounts of the customer of a budget. That is all of them if the rules
// have a budget below it, because a region may have yet to report a new key.
func (f *customerFinder) linesOf(found foundCustomer) usage.Set {
	set := f.config.Rules()
	names := slices.Collect(maps.Keys(decodeKey(found.Key).keys))
	for _, b := range set.Budgets() {
		isOther := b.Rule.Domain == f.domain && b.Limit.Class() != found.terms.Class()
		if isOther && hasAllKeys(b.Rule, names) {
			return usage.All
		}
	}
	return found.shards()
}

func hasAllKeys(r *rules.Rule, names []string) bool {
	path := r.Path()
	return !slices.ContainsFunc(names, func(name string) bool {
		return !slices.ContainsFunc(path, func(e rules.Entry) bool { return e.Key == name })
	})
}

// maxListedAccounts keeps the answer of GetCustomer within gRPC's default of 4 MB, at the usual length of keys.
const maxListedAccounts = 15_000

// accountsOf returns all accounts of a customer: the budgets with exactly their keys, and then the others by key.
// hasMore says that some are left out.
func accountsOf(v View, found foundCustomer, budgets []foundCustomer) (all []budget.Usage, hasMore bool) {
	books := v.Ledger.Books()
	if !slices.ContainsFunc(budgets, found.isSame) {
		budgets = append(slices.Clip(budgets), found)
	}
	for _, b := range budgets {
		all = append(all, b.Usage(v))
	}
	customer := budget.SelectorOf(found.Key)
	for shard := 0; shard < usage.Shards && !hasMore; shard++ {
		keys, _ := books.Below(shard, customer)
		hasMore = len(all)+len(keys) > maxListedAccounts
		for _, k := range keys[:min(len(keys), maxListedAccounts-len(all))] {
			if !slices.ContainsFunc(budgets, func(b foundCustomer) bool { return b.Key == k }) {
				all = append(all, books.Usage(k))
			}
		}
	}
	slices.SortFunc(all[len(budgets):], func(x, y budget.Usage) int { return cmp.Compare(x.Key, y.Key) })
	return all, hasMore
}

func (f foundCustomer) isSame(other foundCustomer) bool { return f.Key == other.Key }
