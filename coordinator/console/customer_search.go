package console

import (
	"context"
	"errors"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// maxListed is how many records a page of the list has.
const maxListed = 25

// found is the answer to a search for customers.
type found struct {
	trouble
	// Domains have budgets. Domain is the one whose records are listed, if nothing was typed.
	Domains  []string `json:"domains"`
	Domain   string   `json:"domain"`
	Accounts []listed `json:"accounts"`
	Says     string   `json:"says"`
	// Next asks for the following page of records. It is empty in the last one.
	Next string `json:"next"`
}

// listed is one budget of a customer in a list.
type listed struct {
	Customer string `json:"customer"` // the query of the page
	Text     string `json:"text"`
	Where    string `json:"where"`
	Terms    string `json:"terms"`
	Left     string `json:"left"`
}

func listedOf(domain string, b *quoratev1.BudgetUsage) listed {
	c := customerOf(domain, b)
	return listed{c.query(), c.String(), where(c), sayTerms(b), number(left(b))}
}

// usageOf returns the terms of a customer as Explain has them.
func usageOf(c *quoratev1.Customer) *quoratev1.BudgetUsage {
	micro := func(x float64) int64 { return int64(math.Round(x * float64(quota.Token))) }
	return &quoratev1.BudgetUsage{
		Keys: c.GetKeys(), Name: c.GetBudget(), Period: c.GetPer(), Prepaid: c.GetPer() == "prepaid",
		OwnLimit:         c.OwnLimit != nil && float64(c.GetOwnLimit()) == c.GetLimit(),
		LimitMicrotokens: micro(c.GetLimit()), UsedMicrotokens: micro(c.GetUsed()), LeftMicrotokens: micro(c.GetLeft()), BalanceMicrotokens: micro(c.GetBalance()),
	}
}

// accounts answers with the budgets of the customer that somebody has typed, or else with some records of a domain.
func (s *Server) accounts(w http.ResponseWriter, r *http.Request) {
	out := found{Domains: []string{}, Accounts: []listed{}}
	text := strings.TrimSpace(r.FormValue("find"))
	if err := s.search(r.Context(), r.FormValue("domain"), text, r.FormValue("page"), &out); err != nil {
		out.trouble = troubleOf(err)
	}
	answer(w, out)
}

func (s *Server) search(ctx context.Context, domain, text, page string, out *found) error {
	set, err := s.rules(ctx)
	if err != nil {
		return err
	}
	for _, b := range set.Budgets() {
		out.Domains = append(out.Domains, b.Rule.Domain)
	}
	slices.Sort(out.Domains)
	out.Domains = slices.Compact(out.Domains)
	domains, entries := readTyped(text, out.Domains)
	if domain != "" && len(domains) == len(out.Domains) {
		domains = []string{domain}
	}
	switch {
	case len(domains) == 0:
		return refusal{"no rule has a budget. Customers belong to limits by the day or longer"}
	case text == "":
		out.Domain = domains[0]
		return s.listRecords(ctx, page, out)
	case !strings.Contains(text, "="):
		return refusal{"write the key as in the rules, with its value: customer=" + text}
	}
	var refused error
	for _, d := range domains {
		budgets, err := s.budgetsOf(ctx, d, entries)
		if errors.As(err, new(refusal)) {
			refused = err
		} else if err != nil {
			return err
		}
		out.Accounts = append(out.Accounts, budgets...)
	}
	if len(out.Accounts) == 0 && len(domains) > 1 {
		return refusal{"no budget counts this in any domain. Choose a domain to see why"}
	} else if len(out.Accounts) == 0 {
		return refused
	}
	out.Says = "The budgets that count this customer."
	return nil
}

// budgetsOf returns the budgets that count a descriptor.
func (s *Server) budgetsOf(ctx context.Context, domain string, entries []*quoratev1.Entry) (all []listed, err error) {
	x, err := ask(ctx, s.cfg.Cluster, quoratev1.AdminClient.Explain, &quoratev1.ExplainRequest{Domain: domain, Entries: entries})
	for _, l := range x.GetLimits() {
		if one := listedOf(domain, l.GetBudget()); one.Customer != "" {
			all = append(all, one)
		}
	}
	if err != nil || len(all) > 0 {
		return all, err
	}
	// The keys of a counter match no rule by themselves. This also says why there is no budget.
	c, seen := customer{domain: domain, keys: map[string]string{}}, map[string]int{}
	for _, e := range entries {
		key := e.GetKey()
		if seen[key]++; seen[key] > 1 {
			key += "#" + strconv.Itoa(seen[key])
		}
		c.keys[key] = e.GetValue()
	}
	has, err := s.getCustomer(ctx, c)
	if err != nil {
		return nil, err
	}
	return []listed{listedOf(domain, usageOf(has.GetCustomer()))}, nil
}

// listRecords lists a page of the records of out.Domain. from is the Next of the page before it.
func (s *Server) listRecords(ctx context.Context, from string, out *found) error {
	q := &quoratev1.ListCustomersRequest{Domain: out.Domain, Page: from}
	for more := true; more && len(out.Accounts) < maxListed; more = q.GetPage() != "" {
		q.PageSize = uint32(maxListed - len(out.Accounts))
		page, err := askService(ctx, s.cfg.Cluster, quoratev1.NewCustomersClient, quoratev1.CustomersClient.ListCustomers, q)
		if err != nil {
			return err
		}
		for _, c := range page.GetCustomers() {
			one := listedOf(out.Domain, usageOf(c))
			if c.GetPer() == "" {
				one.Terms = "no rule counts it"
			}
			out.Accounts = append(out.Accounts, one)
		}
		q.Page = page.GetNextPage()
	}
	slices.SortFunc(out.Accounts, func(a, b listed) int { return strings.Compare(a.Text+a.Where, b.Text+b.Where) })
	out.Next = q.GetPage()
	switch {
	case from != "" || out.Next != "":
		out.Says = "The customers with a record in " + out.Domain + ". The pages are in no order, so search for a name."
	case len(out.Accounts) == 0:
		out.Says = "No customer has a record in " + out.Domain + ". The search also finds those who have only the rule's limit."
	default:
		out.Says = "All customers with a record in " + out.Domain + ". The search also finds those who have only the rule's limit. Blocks are on a customer's page."
	}
	return nil
}
