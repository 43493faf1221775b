package adminapi_test

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/identity/identitytest"
	"github.com/quorate/quorate/coordinator/internal/rpc/grpcserver"
	"github.com/quorate/quorate/coordinator/internal/rpc/rpctest"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const shopRules = `
domain: shop
descriptors:
- {key: plan, descriptors: [{key: user, rate_limit: {unit: minute, requests_per_unit: 100}}]}
- {key: token, hash_value: true, rate_limit: {unit: minute, unit_multiplier: 5, requests_per_unit: 100}}
- {key: user, rate_limits: [{name: s, unit: second, requests_per_unit: 3}, {name: d, unit: day, requests_per_unit: 30, quota: {algorithm: fixed_window, time_zone: Asia/Tokyo}}]}
- {key: free, rate_limit: {unlimited: true}}
`

func shopKey(limit string, entries ...string) *quoratev1.KeyName {
	k := &quoratev1.KeyName{Domain: "shop", LimitName: limit}
	for _, e := range entries {
		key, value, _ := strings.Cut(e, "=")
		k.Entries = append(k.Entries, &quoratev1.Entry{Key: key, Value: value})
	}
	return k
}

// Support staff may change the limit of a customer. The log says who did it and why, and no secret.
func TestSupportChangesTheLimitOfOneKey(t *testing.T) {
	ca, log := identitytest.New(t), &bytes.Buffer{}
	n, _, plain := rpctest.Serve(t, func(cfg *grpcserver.Config) {
		cfg.TLS, cfg.Logger = ca.Server("coordinator/n1"), slog.New(slog.NewTextHandler(log, nil))
	})
	n.Apply(ledger.SetRules{Sources: []quota.Source{{Name: "shop.yaml", Text: shopRules}}})
	c := quoratev1.NewAdminClient(rpctest.As(t, plain.Target(), ca, "support/sue"))
	if _, err := c.ApplyRules(t.Context(), &quoratev1.ApplyRulesRequest{}); status.Code(err) != codes.PermissionDenied {
		t.Errorf("support edits the rules: have %v", err)
	}
	reader := quoratev1.NewAdminClient(rpctest.As(t, plain.Target(), ca, "reader/bob"))
	if _, err := reader.SetLimit(t.Context(), &quoratev1.SetLimitRequest{}); !strings.Contains(status.Convert(err).Message(), "this needs a certificate with the role support") {
		t.Errorf("a reader sets a limit: have %v", err)
	}
	set := &quoratev1.SetLimitRequest{Key: shopKey("", "user=bob", "plan=paid"), Limit: "200/minute", ForS: 3600, Reason: "launch\nday"}
	resp, err := c.SetLimit(t.Context(), set)
	if err != nil {
		t.Fatal(err)
	}
	l := resp.GetLimit()
	if l.GetLimit() != "200 per minute" || l.GetRuleLimit() != "100 per minute" || l.GetDescriptor_() != "plan=paid, user=bob" || l.GetWho() != "support/sue" ||
		!l.GetProven() || l.GetReason() != "launch day" || l.GetNoEffect() != "" {
		t.Errorf("have %v", l)
	}
	if left := time.Until(time.Unix(l.GetUntilS(), 0)); left < 3590*time.Second || left > 3600*time.Second {
		t.Errorf("it ends in %v, want an hour", left)
	}
	if _, err := c.SetLimit(t.Context(), &quoratev1.SetLimitRequest{Key: shopKey("", "token=secret"), Limit: "7/5minutes", ForS: 60}); err != nil {
		t.Fatal(err)
	}
	explained, err := c.Explain(t.Context(), &quoratev1.ExplainRequest{Domain: "shop", Entries: set.GetKey().GetEntries()})
	if err != nil || explained.GetLimits()[0].GetTemporary()[0].GetReason() != "launch day" || explained.GetLimits()[0].GetRule() != "shop/plan|user" {
		t.Errorf("explain: have %v, %v", explained, err)
	}
	if _, err := c.RemoveLimit(t.Context(), &quoratev1.RemoveLimitRequest{Key: set.GetKey()}); err != nil {
		t.Fatal(err)
	}
	if _, err := c.RemoveLimit(t.Context(), &quoratev1.RemoveLimitRequest{Key: set.GetKey()}); status.Code(err) != codes.NotFound {
		t.Errorf("remove it twice: have %v", err)
	}
	list, err := c.ListLimits(t.Context(), &quoratev1.ListLimitsRequest{Domain: "shop"})
	if err != nil || len(list.GetLimits()) != 1 || list.GetLimits()[0].GetDescriptor_() != "token=="+rules.Digest("secret") {
		t.Errorf("have %v, %v", list, err)
	}
	shown := shopKey("", list.GetLimits()[0].GetDescriptor_())
	again, err := c.SetLimit(t.Context(), &quoratev1.SetLimitRequest{Key: shown, Limit: "8/5minutes", ForS: 60})
	if err != nil || string(again.GetLimit().GetKeyLimit().GetKey()) != "shop|token=="+rules.Digest("secret") {
		t.Errorf("set the limit of the key that the list shows: have %v, %v", again, err)
	}
	if _, err := c.RemoveLimit(t.Context(), &quoratev1.RemoveLimitRequest{Key: shown}); err != nil {
		t.Errorf("remove the limit of the key that the list shows: %v", err)
	}
	for _, want := range []string{
		`who=support/sue what="shop|plan=paid|user=bob: temporary limit 200/minute for 1h0m0s, because: launch day" result="configuration version 3"`,
		`who=reader/bob what=SetLimit`,
		`what="shop|plan=paid|user=bob: end the temporary limit"`,
	} {
		if !strings.Contains(log.String(), want) {
			t.Errorf("the log lacks %s:\n%s", want, log)
		}
	}
	if strings.Contains(log.String(), "secret") {
		t.Errorf("the log has a secret:\n%s", log)
	}
}

func TestDenialsSayIfADomainHasNoKeyLimits(t *testing.T) {
	n, _, conn := rpctest.Serve(t)
	n.Apply(ledger.SetRules{Sources: []quota.Source{{Name: "shop.yaml", Text: shopRules}}})
	c := quoratev1.NewAdminClient(conn)
	set := &quoratev1.SetLimitRequest{Key: shopKey("", "token=secret"), Limit: "7/5minutes", ForS: 60}
	if _, err := c.SetLimit(t.Context(), set); err != nil {
		t.Fatal(err)
	}
	for domain, want := range map[string]bool{"api": true, "sho": true, "shop": false, "shop2": true, "web": true} {
		have, err := c.Explain(t.Context(), &quoratev1.ExplainRequest{Domain: domain, OnlyDenials: true})
		if err != nil || have.GetNoKeyLimits() != want {
			t.Errorf("%s: have %v, %v, want no_key_limits %t", domain, have, err, want)
		}
	}
}

// The period says which one of several limits is meant, also in the short form that commands print.
func TestThePeriodNamesTheLimit(t *testing.T) {
	n, _, conn := rpctest.Serve(t)
	n.Apply(ledger.SetRules{Sources: []quota.Source{{Name: "shop.yaml", Text: shopRules}}})
	for _, tt := range []struct {
		key                *quoratev1.KeyName
		limit, name, shown string
	}{
		{shopKey("", "user=bob"), "7/second", "s", "7 per second"},
		{shopKey("", "user=bob"), "8/s", "s", "8 per second"},
		{shopKey("", "user=bob"), "90/day", "d", "90 per day"},
		{shopKey("", "plan=paid", "user=bob"), "200/min", "", "200 per minute"},
		{shopKey("", "token=x"), "200/5min", "", "200 per 5 minutes"},
	} {
		a, err := quoratev1.NewAdminClient(conn).SetLimit(t.Context(), &quoratev1.SetLimitRequest{Key: tt.key, Limit: tt.limit, ForS: 60})
		if l := a.GetLimit(); err != nil || l.GetLimitName() != tt.name || l.GetLimit() != tt.shown {
			t.Errorf("%s: have %v, %v, want %q, %s", tt.limit, l, err, tt.name, tt.shown)
		}
	}
}

func TestLimitsThatCannotBeSet(t *testing.T) {
	n, _, conn := rpctest.Serve(t)
	n.Apply(ledger.SetRules{Sources: []quota.Source{{Name: "shop.yaml", Text: shopRules}}})
	c := quoratev1.NewAdminClient(conn)
	for _, tt := range []struct {
		key   *quoratev1.KeyName
		limit string
		forS  int64
		want  string
	}{
		{shopKey("", "plan=paid"), "200/minute", 60, "no rule counts it: `plan` has no limit of its own; its rules need another entry with `user`"},
		{&quoratev1.KeyName{Domain: "shp"}, "200/minute", 60, "no document defines the domain `shp`"},
		{shopKey("", "free=x"), "200/minute", 60, "the rule shop/free is unlimited"},
		{shopKey("", "user=bob"), "200/minute", 60, "select a limit of rule shop/user with --limit: s, d"},
		{shopKey("d", "plan=paid", "user=bob"), "200/minute", 60, "has a single limit, which has no name"},
		{shopKey("", "plan=paid", "user=bob"), "200/hour", 60, "no limit that can be changed to `200/hour`: the rule allows 100 per minute, so use a whole number and the same period, like 200/minute"},
		{shopKey("", "token=x"), "200/minute", 60, "like 200/5minutes"},
		{shopKey("", "plan=paid", "user=bob"), "200/minute", 0, "a temporary limit must last from 1 second to 3660 days"},
	} {
		_, err := c.SetLimit(t.Context(), &quoratev1.SetLimitRequest{Key: tt.key, Limit: tt.limit, ForS: tt.forS})
		if status.Code(err) != codes.InvalidArgument || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%v, %s: have %v, want %q", tt.key, tt.limit, err, tt.want)
		}
	}
}

// The ledger's rules have no time zones, and the question is not worth a leader.
func TestExplainAWindowOfAnotherTimeZone(t *testing.T) {
	n, _, conn := rpctest.Serve(t)
	n.Apply(ledger.SetRules{Sources: []quota.Source{{Name: "shop.yaml", Text: shopRules}}})
	c := quoratev1.NewAdminClient(conn)
	resp, err := c.Explain(t.Context(), &quoratev1.ExplainRequest{Domain: "shop", Entries: shopKey("", "user=bob").GetEntries()})
	if err != nil || len(resp.GetLimits()) != 2 {
		t.Errorf("have %v, %v", resp, err)
	}

}

// While a region is away, the others cannot get its part. If the weights changed all the same, they could not adopt them,
// and no later rules either.
func TestRegionsChangeOnlyIfTheOthersCanFollow(t *testing.T) {
	n, _, conn := rpctest.Serve(t)
	n.Apply(ledger.SetRules{Sources: []quota.Source{{Name: "shop.yaml", Text: shopRules}}})
	c := quoratev1.NewAdminClient(conn)
	for _, name := range []string{"ap", "sa"} {
		if _, err := c.AddRegion(t.Context(), &quoratev1.AddRegionRequest{Name: name, Weight: 2}); err != nil {
			t.Fatalf("no region has adopted anything yet: %v", err)
		}
	}
	v := n.Ledger.Current().Version
	n.Apply(ledger.OpenSession{Region: "sa", Incarnation: "i"})
	n.Apply(ledger.Offer{Region: "sa", Version: v})
	n.Apply(ledger.Adopted{Region: "sa", Version: v})
	n.Apply(ledger.EndSession{Region: "sa", Session: n.Ledger.Region("sa").Session.ID})
	for name, change := range map[string]func() error{
		"add": func() error {
			_, err := c.AddRegion(t.Context(), &quoratev1.AddRegionRequest{Name: "ap", Weight: 9})
			return err
		},
		"drain": func() error {
			_, err := c.DrainRegion(t.Context(), &quoratev1.DrainRegionRequest{Name: "sa"})
			return err
		},
	} {
		if err := change(); status.Code(err) != codes.FailedPrecondition || !strings.Contains(err.Error(), "regions rm sa --force") {
			t.Errorf("%s: have %v", name, err)
		}
	}
	if _, err := c.AddRegion(t.Context(), &quoratev1.AddRegionRequest{Name: "sa", Weight: 2}); err != nil {
		t.Errorf("nothing changes: %v", err)
	}
	if _, err := c.AddRegion(t.Context(), &quoratev1.AddRegionRequest{Name: "sa", Weight: 3}); err != nil {
		t.Errorf("the others need nothing of it: %v", err)
	}
	if _, err := c.RemoveRegion(t.Context(), &quoratev1.RemoveRegionRequest{Name: "sa", Force: true}); err != nil {
		t.Error(err)
	}
	if _, err := c.AddRegion(t.Context(), &quoratev1.AddRegionRequest{Name: "ap", Weight: 9}); err != nil {
		t.Errorf("after its removal: %v", err)
	}
}
