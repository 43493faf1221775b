package rpc

import (
	"bytes"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/identity/identitytest"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	v1 "github.com/quorate/quorate/proto/quorate/v1"
)

var rulesToReset = ledger.SetRules{Sources: []quota.Source{{Name: "shop.yaml", Text: shopRules + `
- {key: org, rate_limit: {unit: month, requests_per_unit: 5}}
- {key: app, rate_limits: [{name: s, unit: second, requests_per_unit: 3}, {name: h, unit: hour, requests_per_unit: 9}]}
`}}}

func TestARuleResetIsScopedAndAudited(t *testing.T) {
	ca := identitytest.New(t)
	var log bytes.Buffer
	n, _, plain := serve(t, func(cfg *Config) {
		cfg.TLS = ca.Server("coordinator/n1")
		cfg.Logger = slog.New(slog.NewTextHandler(&log, nil))
	})
	n.apply(rulesToReset)
	for _, c := range []struct {
		who, domain string
		want        codes.Code
	}{
		{"support/sue", "shop", codes.PermissionDenied},
		{"operator/pay/ci", "shop", codes.PermissionDenied},
		{"operator/pay/bob", "pay", codes.InvalidArgument},
		{"operator/shop/ci", "shop", codes.OK},
	} {
		req := &v1.ResetRuleRequest{Domain: c.domain, Rule: "shop/user", Reason: "a typo"}
		_, err := v1.NewResetsClient(as(t, plain.Target(), ca, c.who)).ResetRule(t.Context(), req)
		if status.Code(err) != c.want || !strings.Contains(log.String(), c.who) {
			t.Errorf("%+v: have %v, and the log\n%s", c, err, &log)
		}
	}
	history, err := v1.NewAdminClient(as(t, plain.Target(), ca, "reader/r")).ListEdits(t.Context(), &v1.ListEditsRequest{})
	if len(history.GetEdits()) != 2 {
		t.Fatalf("have %v, %v, want the rules and one reset", history, err)
	}
	e := history.GetEdits()[1]
	if e.GetWho() != "operator/shop/ci" || e.GetChange() != "reset all keys of shop/user" || e.GetMessage() != "a typo" {
		t.Errorf("have %v", e)
	}
}

func TestARuleResetRenamesOnlyTheKeysOfItsRateLimits(t *testing.T) {
	for _, c := range []struct{ rule, limit, renamed, answer string }{
		{"shop/app", "", "[app s app h]", "[s: 3 per second h: 9 per hour] []"},
		{"shop/app", "h", "[app h]", "[h: 9 per hour] []"},
		{"shop/user", "", "[user s]", "[s: 3 per second] [d: 30 per day]"},
	} {
		n, _, conn := serve(t)
		n.apply(rulesToReset)
		for range 2 {
			before := n.ledger.Current()
			req := &v1.ResetRuleRequest{Domain: "shop", Rule: c.rule, LimitName: c.limit}
			resp, err := v1.NewResetsClient(conn).ResetRule(t.Context(), req)
			if have := fmt.Sprint(resp.GetResetLimits(), resp.GetKeptBudgets()); have != c.answer {
				t.Fatalf("%+v: have %s, %v", c, have, err)
			}
			restored, err := ledger.Restore(n.ledger.Snapshot())
			if err != nil {
				t.Fatal(err)
			}
			after := restored.Current()
			if have := fmt.Sprint(renamedLimits(before, after)); have != c.renamed || after.RulesVersion != 1 {
				t.Errorf("%+v: have %s in rules version %d", c, have, after.RulesVersion)
			}
		}
	}
}

func renamedLimits(before, after *ledger.Config) (names []string) {
	for _, key := range []string{"app", "user", "token", "org"} {
		entries := []rules.Entry{{Key: key, Value: "1"}}
		old := before.Rules().Match("shop", entries)
		for i, l := range old.Limits {
			if old.Key("shop", entries, i) != after.Rules().Match("shop", entries).Key("shop", entries, i) {
				names = append(names, key, l.Name)
			}
		}
	}
	return names
}

func TestARefusedRuleResetWritesNoLogEntry(t *testing.T) {
	for _, c := range []struct {
		cluster           quota.ClusterVersion
		rule, limit, want string
	}{
		{quota.NewestVersion, "shop/org", "", "shop/org is a budget"},
		{quota.NewestVersion, "shop/user", "d", "shop/user (d) is a budget"},
		{quota.NewestVersion, "shop#override", "", "overrides of requests"},
		{quota.NewestVersion, "shop/free", "", "is unlimited"},
		{quota.NewestVersion, "shop/user", "x", "has no limit named"},
		{quota.NewestVersion, "shop/usr", "", "there is no rule"},
		{quota.TeamsVersion, "shop/user", "", "needs an upgrade"},
	} {
		n, _, conn := serveAt(t, c.cluster)
		n.apply(rulesToReset)
		index := n.ledger.Index()
		req := &v1.ResetRuleRequest{Domain: "shop", Rule: c.rule, LimitName: c.limit}
		_, err := v1.NewResetsClient(conn).ResetRule(t.Context(), req)
		if !strings.Contains(status.Convert(err).Message(), c.want) || n.ledger.Index() != index {
			t.Errorf("%+v: have %v, and %d entries", c, err, n.ledger.Index()-index)
		}
	}
}
