package coordinator

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// newMediaSeller sells audio and tokens under each of three plans, so a plan and an organisation match no rule.
func newMediaSeller(t *testing.T) *seller {
	const product = "{key: product, value: %s, rate_limit: {unit: month, requests_per_unit: %d, quota: {counter: %[1]s}}}"
	var plans []string
	for i, plan := range []string{"free", "studio", "scale"} {
		plans = append(plans, fmt.Sprintf("{key: plan, value: %s, descriptors: [{key: org, descriptors: [%s, %s]}]}",
			plan, fmt.Sprintf(product, "audio", 10*(i+1)), fmt.Sprintf(product, "tokens", 100*(i+1))))
	}
	s := newSeller(t)
	s.cluster.rules("{domain: media, strict: true, descriptors: [" + strings.Join(plans, ", ") + "]}")
	return s
}

func (s *seller) setMedia(keys string, req *quoratev1.SetCustomerRequest) (*quoratev1.CustomerChange, error) {
	req.Domain = "media"
	req.Keys = keysIn(keys)
	return s.customers.SetCustomer(s.t.Context(), req)
}

func (s *seller) getMedia() *quoratev1.GetCustomerResponse {
	s.t.Helper()
	resp, err := s.customers.GetCustomer(s.t.Context(),
		&quoratev1.GetCustomerRequest{Domain: "media", Keys: keysIn("org=acme")})
	if err != nil {
		s.t.Fatal(err)
	}
	return resp
}

func TestAChangeOfPlanHasAVersion(t *testing.T) {
	t.Parallel()
	s := newMediaSeller(t)
	for _, step := range []struct {
		plan      string
		ifVersion uint64
		want      string
	}{
		{"scale", 0, "changed true, version 1"},
		{"studio", 1, "changed true, version 2"},
		{"studio", 1, "changed false, version 2"},
		{"free", 1, codes.Aborted.String()},
		{"studio", 2, "changed false, version 2"},
	} {
		resp, err := s.setMedia("org=acme plan="+step.plan, &quoratev1.SetCustomerRequest{IfVersion: &step.ifVersion})
		have := fmt.Sprintf("changed %t, version %d", resp.GetChanged(), resp.GetCustomer().GetVersion())
		if err != nil {
			have = status.Code(err).String()
		}
		if have != step.want {
			t.Errorf("%s if the version is %d: have %s (%v), want %s", step.plan, step.ifVersion, have, err, step.want)
		}
	}
	customer := s.getMedia()
	if edits := customer.GetEdits(); len(edits) != 2 || edits[1].GetPlan() != "studio audio" {
		t.Errorf("have the edits %v", edits)
	}
	if limit := customer.GetAccounts()[1].GetLimit(); limit != 200 {
		t.Errorf("tokens have the limit %v, want Studio's", limit)
	}
}

func TestACancellationEndsTheCustomLimitsOfAllProducts(t *testing.T) {
	t.Parallel()
	s := newMediaSeller(t)
	limit := new(uint32(5000))
	for _, budget := range []string{"audio", "tokens"} {
		if _, err := s.setMedia("org=acme", &quoratev1.SetCustomerRequest{Budget: budget, Limit: limit}); err != nil {
			t.Fatal(err)
		}
	}
	_, err := s.setMedia("plan=scale org=acme", &quoratev1.SetCustomerRequest{Limit: limit})
	if err == nil || !strings.Contains(err.Error(), "(--budget): audio, tokens") {
		t.Errorf("one limit for two products returns %v", err)
	}
	if _, err := s.setMedia("plan=free org=acme", &quoratev1.SetCustomerRequest{ClearLimit: true}); err != nil {
		t.Fatal(err)
	}
	if all := s.getMedia().GetAccounts(); all[0].GetLimit() != 10 || all[1].GetLimit() != 100 {
		t.Errorf("have %v, want the limits of Free", all)
	}
}

func TestASignUpThatMovesAUsedPeriodNamesRenew(t *testing.T) {
	t.Parallel()
	s := newSeller(t)
	s.set("plan=free org=acme", "2026-01-17")
	s.cluster.bookFromEU("api|org=acme##counter+tokens", quota.Token)
	for _, step := range []struct {
		keys, anchor string
		warns        bool
	}{
		{"plan=pro org=acme", "2026-01-18", true},
		{"plan=pro org=acme", "2026-01-18", false},
		{"org=acme", "2026-01-19", false},
		{"plan=pro org=globex", "2026-01-18", false},
	} {
		warnings := strings.Join(s.set(step.keys, step.anchor).GetWarnings(), "\n")
		if strings.Contains(warnings, "customers renew") != step.warns {
			t.Errorf("%+v: have the warnings %q", step, warnings)
		}
	}
}

func TestOnlyItsNameMovesAUsedYear(t *testing.T) {
	t.Parallel()
	const year = "{key: org, rate_limit: {name: yearly, unit: year, requests_per_unit: 9000}, " +
		"descriptors: [{key: team, rate_limit: {unit: month, requests_per_unit: 50}}]}"
	for name, tc := range map[string]struct {
		rules string
		year  quota.Key
	}{
		"beside monthly budgets": {twoProducts, "api|org=acme#yearly"},
		"above a monthly budget": {"{domain: api, descriptors: [" + year + "]}", "api|org=acme"},
	} {
		c := newCluster(t, 1)
		c.rules(tc.rules)
		c.bookFromEU("api|org=other|team=k", quota.Token)
		s := &seller{t: t, cluster: c, customers: quoratev1.NewCustomersClient(dial(t, c.leader()))}
		endsIn := func() time.Month {
			return s.get("org=acme", "yearly").GetCustomer().GetPeriod().GetEnd().AsTime().Month()
		}
		s.set("org=acme", "2026-06-15")
		c.bookFromEU(tc.year, quota.Token)
		warnings := s.set("org=acme", "2026-12-15").GetWarnings()
		if endsIn() != time.June || len(warnings) != 1 || !strings.Contains(warnings[0], "--budget") {
			t.Errorf("%s: the year ends in %v, with the warnings %q", name, endsIn(), warnings)
		}
		if s.set("org=acme", "2026-12-15").GetChanged() {
			t.Errorf("%s: the same date has changed something", name)
		}
		req := &quoratev1.SetCustomerRequest{
			Domain: "api", Keys: keysIn("org=acme"), Budget: "yearly", Anchor: new("2026-12-15"),
		}
		if _, err := s.customers.SetCustomer(t.Context(), req); err != nil || endsIn() != time.December {
			t.Errorf("%s: by its name, the year ends in %v: %v", name, endsIn(), err)
		}
	}
}

func TestARenewalNamesTheBudgetsThatStillDeny(t *testing.T) {
	t.Parallel()
	s := newSeller(t)
	s.set("plan=pro org=acme", "")
	s.cluster.bookFromEU("api|org=acme#yearly", quota.Whole(9000))
	s.cluster.bookFromEU("api|org=acme|cap=total", quota.Whole(500))
	req := &quoratev1.RenewCustomerRequest{Domain: "api", Keys: keysIn("org=acme"), Id: "a"}
	resp, err := s.periods.RenewCustomer(t.Context(), req)
	if warnings := resp.GetWarnings(); err != nil || len(warnings) != 1 ||
		!strings.HasPrefix(warnings[0], "the budget yearly of org=acme still denies requests") {
		t.Errorf("have the warnings %q: %v", warnings, err)
	}
}

func TestTooLargeATopUpSaysHowToCountInLargerUnits(t *testing.T) {
	t.Parallel()
	s := newSeller(t)
	_, err := s.customers.TopUpCustomer(t.Context(), &quoratev1.TopUpCustomerRequest{
		Domain: "api", Keys: keysIn("org=acme"), Budget: "tokens", Id: "a", Amount: 1 << 32,
	})
	if err == nil || !strings.Contains(err.Error(), "4294967295; "+quota.LargerUnits) {
		t.Errorf("have %v", err)
	}
}
