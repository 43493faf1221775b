package coordinator

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// twoProducts has the plans free and pro for tokens, only pro and max for messages, a yearly and a daily budget, a cap,
// and a meter for each key.
var twoProducts = func() string {
	const tokens = "rate_limit: {unit: month, requests_per_unit: %d, quota: {counter: tokens}}"
	const sms = "descriptors: [{key: product, value: sms, rate_limit: {unit: month, requests_per_unit: %d, " +
		"quota: {counter: sms}}}]"
	return fmt.Sprintf(`{domain: api, descriptors: [
  {key: plan, value: free, descriptors: [{key: org, `+tokens+`}]},
  {key: plan, value: pro, descriptors: [{key: org, `+tokens+`, `+sms+`}]},
  {key: plan, value: max, descriptors: [{key: org, `+sms+`}]},
  {key: org, rate_limits: [{name: yearly, unit: year, requests_per_unit: 9000}, {name: daily, unit: day,
    requests_per_unit: 90}], descriptors: [
    {key: cap, value: total, rate_limit: {unit: month, requests_per_unit: 500}},
    {key: key, rate_limit: {unit: month, quota: {meter: true}}}]}]}`, 10, 1000, 20, 2000)
}()

// seller calls the billing API of a cluster with twoProducts.
type seller struct {
	t         *testing.T
	cluster   *cluster
	customers quoratev1.CustomersClient
	periods   quoratev1.PeriodsClient
}

func newSeller(t *testing.T) *seller {
	c := newCluster(t, 1)
	c.rules(twoProducts)
	c.bookFromEU("api|org=acme|key=k", quota.Token)
	conn := dial(t, c.leader())
	return &seller{t, c, quoratev1.NewCustomersClient(conn), quoratev1.NewPeriodsClient(conn)}
}

func keysIn(text string) map[string]string {
	keys := map[string]string{}
	for pair := range strings.FieldsSeq(text) {
		key, value, _ := strings.Cut(pair, "=")
		keys[key] = value
	}
	return keys
}

func (s *seller) set(keys, anchor string) *quoratev1.CustomerChange {
	s.t.Helper()
	req := &quoratev1.SetCustomerRequest{Domain: "api", Keys: keysIn(keys)}
	if anchor != "" {
		req.Anchor = &anchor
	}
	resp, err := s.customers.SetCustomer(s.t.Context(), req)
	if err != nil {
		s.t.Fatal(err)
	}
	return resp
}

func (s *seller) get(keys, budget string) *quoratev1.GetCustomerResponse {
	s.t.Helper()
	req := &quoratev1.GetCustomerRequest{Domain: "api", Keys: keysIn(keys), Budget: budget}
	resp, err := s.customers.GetCustomer(s.t.Context(), req)
	if err != nil {
		s.t.Fatal(err)
	}
	return resp
}

// want checks the limit and the day on which the period ends, for the monthly and yearly accounts of an organisation.
func (s *seller) want(step, org string, want map[string]string) {
	s.t.Helper()
	accounts := s.get(org, "").GetAccounts()
	accounts = append(accounts, s.get(org+" cap=total", "").GetCustomer(), s.get(org+" key=k", "").GetCustomer())
	have := map[string]string{}
	for _, a := range accounts {
		if name := a.GetBudget() + a.GetKeys()["cap"] + a.GetKeys()["key"]; name != "daily" {
			have[name] = fmt.Sprint(a.GetLimit(), " until ", a.GetPeriod().GetEnd().AsTime().Day())
		}
	}
	if !maps.Equal(have, want) {
		s.t.Errorf("%s: have %v, want %v", step, have, want)
	}
}

func TestOneCallSignsACustomerUp(t *testing.T) {
	t.Parallel()
	s := newSeller(t)
	s.set("plan=pro org=acme", "2026-01-17")
	want := map[string]string{
		"tokens": "1000 until 17", "sms": "20 until 17", "yearly": "9000 until 17", "total": "500 until 17",
		"k": "0 until 17",
	}
	s.want("signed up", "org=acme", want)
	if s.set("plan=pro org=acme", "2026-01-17").GetChanged() {
		t.Error("the same call has changed something")
	}
	s.cluster.leader().node.fsm.View(func(l *ledger.Ledger) {
		if have := l.Books().Records(); have != 3 {
			t.Errorf("there are %d records, want those of tokens, sms and yearly", have)
		}
	})

	s.set("plan=max org=acme", "")
	want["sms"] = "2000 until 17"
	s.want("a plan that only one counter has", "org=acme", want)
	s.set("plan=free org=acme", "")
	s.set("plan=pro org=acme product=sms", "2026-01-05")
	want["tokens"] = "10 until 17"
	want["sms"] = "20 until 5"
	s.want("the key of a product names its budget", "org=acme", want)

	s.set("org=acme cap=total", "2026-02-17")
	if warnings := s.set("org=acme", "2026-01-20").GetWarnings(); len(warnings) != 1 {
		t.Errorf("have the warnings %q, want one about sms", warnings)
	}
	s.want("a new date", "org=acme", map[string]string{
		"tokens": "10 until 20", "sms": "20 until 5", "yearly": "9000 until 20", "total": "500 until 20", "k": "0 until 20",
	})

	if have := len(s.get("org=acme", "").GetAccounts()); have != 6 {
		t.Errorf("have %d accounts, want four budgets, the cap and the meter", have)
	}
	for keys, want := range map[string]string{"plan=gold org=acme": "no budget", "org=acme": "several budgets"} {
		req := &quoratev1.SetCustomerRequest{Domain: "api", Keys: keysIn(keys), Anchor: new("2026-01-09")}
		if want == "several budgets" {
			req.Limit = new(uint32(5))
		}
		if _, err := s.customers.SetCustomer(t.Context(), req); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: have %v, want %q", keys, err, want)
		}
	}
}

func TestOneRowImportsACustomer(t *testing.T) {
	t.Parallel()
	s := newSeller(t)
	req := &quoratev1.ImportCustomersRequest{Domain: "api", Rows: []*quoratev1.CustomerRow{
		{Keys: keysIn("plan=pro org=acme"), Anchor: new("2026-01-17")},
		{Keys: keysIn("plan=pro org=globex"), Anchor: new("2026-01-17"), Budget: "tokens", Used: new(5.0)},
		{Keys: keysIn("plan=gold org=hooli"), Anchor: new("2026-01-17")},
	}}
	first, err := s.customers.ImportCustomers(t.Context(), req)
	if err != nil || first.GetCreated() != 3 || len(first.GetWarnings()) != 1 {
		t.Fatalf("have %v, %v; want 3 new customers, and a warning about gold", first, err)
	}
	if again, err := s.customers.ImportCustomers(t.Context(), req); err != nil || again.GetUnchanged() != 3 {
		t.Errorf("the second import returns %v, %v", again, err)
	}
	for _, org := range []string{"org=acme", "org=globex"} {
		s.want("imported", org, map[string]string{
			"tokens": "1000 until 17", "sms": "20 until 17", "yearly": "9000 until 17", "total": "500 until 17",
			"k": "0 until 17",
		})
		if plan := s.get(org, "sms").GetCustomer().GetPeriod().GetPlan(); plan != "pro sms" {
			t.Errorf("%s has the plan %q for messages", org, plan)
		}
	}
}

func TestARenewalClosesAllMonthlyBudgetsUnlessOneIsNamed(t *testing.T) {
	t.Parallel()
	s := newSeller(t)
	s.set("plan=pro org=acme", "2026-01-17")
	s.set("org=acme cap=total", "2026-01-17")
	renew := func(budget, id string, limit *uint32) error {
		req := &quoratev1.RenewCustomerRequest{Domain: "api", Keys: keysIn("org=acme"), Budget: budget, Id: id, Limit: limit}
		_, err := s.periods.RenewCustomer(t.Context(), req)
		return err
	}
	for _, step := range []struct{ budget, id, want string }{
		{"", "a", "tokens 1, sms 1, yearly 0, cap 1"},
		{"", "a", "tokens 1, sms 1, yearly 0, cap 1"},
		{"yearly", "b", "tokens 1, sms 1, yearly 1, cap 1"},
		{"sms", "c", "tokens 1, sms 2, yearly 1, cap 1"},
		{"", "d", "tokens 2, sms 3, yearly 1, cap 2"}, // dates within a minute are one
	} {
		if err := renew(step.budget, step.id, nil); err != nil {
			t.Fatal(err)
		}
		closed := func(keys, budget string) int { return len(s.get(keys, budget).GetClosedPeriods()) }
		have := fmt.Sprintf("tokens %d, sms %d, yearly %d, cap %d", closed("org=acme", "tokens"), closed("org=acme", "sms"),
			closed("org=acme", "yearly"), closed("org=acme cap=total", ""))
		if have != step.want {
			t.Errorf("after renewing %q as %s: have the closed periods %s, want %s", step.budget, step.id, have, step.want)
		}
	}
	if err := renew("", "e", new(uint32(5))); err == nil || !strings.Contains(err.Error(), "several budgets") {
		t.Errorf("a renewal with a limit returns %v", err)
	}
}
