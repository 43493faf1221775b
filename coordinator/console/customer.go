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
	if err != nil {
		answer(w, troubleOf(err))
		return
	}
	out := sayAccount(has)
	if out.Blocks, err = s.blocks(r.Context(), c.domain, c.entries()); err != nil {
		out.BlocksProblem = sayBlocksProblem(err)
	}
	answer(w, out)
}
