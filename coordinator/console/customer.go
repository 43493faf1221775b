package console

import (
	"context"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// customer names one budget of one customer. People share the address of their page, so its query must stay readable:
//
//	console/customer?domain=shop&key.customer=ann&budget=monthly
type customer struct {
	domain, budget string
	keys           map[string]string
}

const keyPrefix = "key."

// customerOf returns whose budget b is. A rate (nil) and a limit that requests bring belong to no customer.
func customerOf(domain string, b *quoratev1.BudgetUsage) customer {
	if b.GetOverride() {
		return customer{}
	}
	return customer{domain, b.GetName(), b.GetKeys()}
}

func customerIn(query url.Values) customer {
	c := customer{query.Get("domain"), query.Get("budget"), map[string]string{}}
	for name := range query {
		if key, ok := strings.CutPrefix(name, keyPrefix); ok {
			c.keys[key] = query.Get(name)
		}
	}
	return c
}

// query is what customerIn reads, "" for no customer.
func (c customer) query() string {
	if len(c.keys) == 0 {
		return ""
	}
	query := url.Values{"domain": {c.domain}}
	if c.budget != "" {
		query.Set("budget", c.budget)
	}
	for key, value := range c.keys {
		query.Set(keyPrefix+key, value)
	}
	return query.Encode()
}

// entries returns the keys as a descriptor has them, sorted.
func (c customer) entries() (all []*quoratev1.Entry) {
	for _, key := range slices.Sorted(maps.Keys(c.keys)) {
		e := &quoratev1.Entry{Key: key, Value: c.keys[key]}
		first, _, _ := strings.Cut(key, "#") // the second of two equal keys is key#2
		if _, repeated := c.keys[first]; repeated {
			e.Key = first
		}
		all = append(all, e)
	}
	return all
}

// String escapes characters that do not print, as the list of keys does. Otherwise one customer could look like another.
func (c customer) String() string {
	var parts []string
	for _, e := range c.entries() {
		parts = append(parts, e.GetKey()+"="+e.GetValue())
	}
	text := strings.Join(parts, ", ")
	if !strings.ContainsFunc(text, func(r rune) bool { return !strconv.IsPrint(r) }) {
		return text
	}
	quoted := strconv.Quote(text)
	return quoted[1 : len(quoted)-1]
}

func (s *Server) getCustomer(ctx context.Context, c customer) (*quoratev1.GetCustomerResponse, error) {
	return askService(ctx, s.cfg.Cluster, quoratev1.NewCustomersClient, quoratev1.CustomersClient.GetCustomer,
		&quoratev1.GetCustomerRequest{Domain: c.domain, Keys: c.keys, Budget: c.budget})
}

// account answers with all that a customer's page shows.
func (s *Server) account(w http.ResponseWriter, r *http.Request) {
	c := customerIn(r.URL.Query())
	has, err := s.getCustomer(r.Context(), c)
	if err == nil && isOnlyRate(has.GetCustomer()) {
		err = refusal{"no budget applies to this customer"}
	}
	// An organisation can have several budgets, or only what is below it.
	mayBeOrganisation := isRefusal(err) && c.budget == "" && len(c.keys) > 0
	if err != nil && !mayBeOrganisation {
		answer(w, troubleOf(err))
		return
	}
	belongs := s.organisationOf(r.Context(), c)
	blocks, blocksErr := s.blocks(r.Context(), c.domain, c.entries())
	denials, denialsErr := s.denials(r.Context(), c)
	seen := belongs.seen || len(blocks)+len(denials) > 0
	if err != nil && !seen {
		answer(w, troubleOf(err))
		return
	}
	out := account{Text: c.String(), Where: c.domain, Doubts: []string{}}
	if err == nil {
		out = sayAccount(has)
		shown := customerOf(c.domain, usageOf(has.GetCustomer())).query()
		isShown := func(one row) bool { return one.Customer == shown }
		belongs.Budgets = slices.DeleteFunc(belongs.Budgets, isShown)
		belongs.Meters = slices.DeleteFunc(belongs.Meters, isShown)
	}
	out.Organisation = belongs
	out.UsedUp = belongs.sayUsedUp(denials)
	out.Denials = s.sayDenials(r.Context(), denials)
	if denialsErr != nil {
		out.Doubts = append(out.Doubts, "The latest denials are unavailable. "+sayCause(denialsErr))
	}
	out.Blocks = blocks
	if blocksErr != nil {
		out.BlocksProblem = sayBlocksProblem(blocksErr)
	}
	if !seen && !hasTraces(has) && belongs.complete && blocksErr == nil {
		out.Nobody = "No customer has " + out.Text + ": there is no record, usage or block for it. Check the spelling. " +
			"A new customer would get this: " + out.Says
	}
	answer(w, out)
}

// isOnlyRate reports whether a customer has an own rate, and neither a budget nor the record of one.
func isOnlyRate(c *quoratev1.Customer) bool {
	return c.GetRate() != "" && c.GetPer() == "" && c.GetVersion() == 0
}

// hasTraces reports whether a customer has a record, or has used their budget. GetCustomer also answers for others.
func hasTraces(has *quoratev1.GetCustomerResponse) bool {
	c := has.GetCustomer()
	hasUse := c.GetUsed() > 0 || c.GetPeriod().GetCharged() > 0 || len(has.GetClosedPeriods()) > 0
	return c.GetVersion() > 0 || hasUse
}
