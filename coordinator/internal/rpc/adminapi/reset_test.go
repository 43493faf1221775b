package adminapi_test

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/identity/identitytest"
	"github.com/quorate/quorate/coordinator/internal/rpc/grpcserver"
	"github.com/quorate/quorate/coordinator/internal/rpc/rpctest"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

var rulesToReset = ledger.SetRules{Sources: []quota.Source{{Name: "shop.yaml", Text: shopRules + `
- {key: org, rate_limit: {unit: month, requests_per_unit: 5}}
- {key: app, rate_limits: [{name: s, unit: second, requests_per_unit: 3}, {name: h, unit: hour, requests_per_unit: 9}]}
`}}}

func TestARuleResetIsScopedAndAudited(t *testing.T) {
	ca := identitytest.New(t)
	var log bytes.Buffer
	n, _, plain := rpctest.Serve(t, func(cfg *grpcserver.Config) {
		cfg.TLS = ca.Server("coordinator/n1")
		cfg.Logger = slog.New(slog.NewTextHandler(&log, nil))
	})
	n.Apply(rulesToReset)
	for _, c := range []struct {
		who, domain string
		want        codes.Code
	}{
		{"support/sue", "shop", codes.PermissionDenied},
		{"operator/pay/ci", "shop", codes.PermissionDenied},
		{"operator/pay/bob", "pay", codes.InvalidArgument},
		{"operator/shop/ci", "shop", codes.OK},
	} {
		req := &quoratev1.ResetRuleRequest{Domain: c.domain, Rule: "shop/user", Reason: "a typo"}
		_, err := quoratev1.NewResetsClient(rpctest.As(t, plain.Target(), ca, c.who)).ResetRule(t.Context(), req)
		if status.Code(err) != c.want || !strings.Contains(log.String(), c.who) {
			t.Errorf("%+v: have %v, and the log\n%s", c, err, &log)
		}
	}
	reader := quoratev1.NewAdminClient(rpctest.As(t, plain.Target(), ca, "reader/r"))
	history, err := reader.ListEdits(t.Context(), &quoratev1.ListEditsRequest{})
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
		n, _, conn := rpctest.Serve(t)
		n.Apply(rulesToReset)
		for range 2 {
			before := n.Ledger.Current()
			req := &quoratev1.ResetRuleRequest{Domain: "shop", Rule: c.rule, LimitName: c.limit}
			resp, err := quoratev1.NewResetsClient(conn).ResetRule(t.Context(), req)
			if have := fmt.Sprint(resp.GetResetLimits(), resp.GetKeptBudgets()); have != c.answer {
				t.Fatalf("%+v: have %s, %v", c, have, err)
			}
			restored, err := ledger.Restore(n.Ledger.Snapshot())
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
		rule, limit, want string
	}{
		{"shop/org", "", "shop/org is a budget"},
		{"shop/user", "d", "shop/user (d) is a budget"},
		{"shop#override", "", "overrides of requests"},
		{"shop/free", "", "is unlimited"},
		{"shop/user", "x", "has no limit named"},
		{"shop/usr", "", "there is no rule"},
	} {
		n, _, conn := rpctest.Serve(t)
		n.Apply(rulesToReset)
		index := n.Ledger.Index()
		req := &quoratev1.ResetRuleRequest{Domain: "shop", Rule: c.rule, LimitName: c.limit}
		_, err := quoratev1.NewResetsClient(conn).ResetRule(t.Context(), req)
		if !strings.Contains(status.Convert(err).Message(), c.want) || n.Ledger.Index() != index {
			t.Errorf("%+v: have %v, and %d entries", c, err, n.Ledger.Index()-index)
		}
	}
}

const planRules = `
domain: shop
descriptors:
- key: plan
  value: free
  descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 100, quota: {counter: calls}}}]
- {key: user, rate_limits: [{name: s, unit: second, requests_per_unit: 3}, {name: d, unit: day, requests_per_unit: 30}]}
`

// lateBooks commits additional usage at the first call of Collect.
type lateBooks struct {
	rpctest.StubBooks
	book func()
}

func (b *lateBooks) Collect(context.Context, usage.Set) error {
	b.book()
	b.book = func() {}
	return nil
}

func TestAResetForgivesBudgetsAndTakesNoPlaceForThem(t *testing.T) {
	const (
		daily           = "shop|user=bob#d"
		override        = "shop|user=bob##budget+86400"
		monthlyOverride = "shop|user=bob##budget+2592000"
		counter         = "shop|user=bob##counter+calls"
		noRule          = "shop|team=a##budget+86400"
	)
	all := []quota.Key{daily, override, monthlyOverride, counter, noRule, "shop|user=ann#d"}
	for _, tt := range []struct {
		reason string
		key    *quoratev1.KeyName
		reset  []quota.Key
		slots  int
	}{
		{"only the rate limits of a rule that has both", shopKey("", "user=bob"), nil, 1},
		{"an override by its unit", shopKey("month", "user=bob"), []quota.Key{monthlyOverride}, 0},
		{"one budget", shopKey("d", "user=bob"), []quota.Key{daily, override}, 0},
		{"one rate", shopKey("s", "user=bob"), nil, 1},
		{"a counter", shopKey("", "user=bob", "plan=free"), []quota.Key{counter}, 0},
		{"a limit that only requests bring", shopKey("", "team=a"), []quota.Key{noRule}, 0},
	} {
		books := new(lateBooks)
		n, _, conn := rpctest.Serve(t, func(cfg *grpcserver.Config) { cfg.Books = books })
		if err := n.Apply(ledger.SetRules{Sources: []quota.Source{{Name: "shop.yaml", Text: planRules}}}).Err(0); err != nil {
			t.Fatal(err)
		}
		book := func(keys ...quota.Key) {
			for _, k := range keys {
				n.Apply(ledger.Post{Command: budget.Command{Accounts: []budget.Account{{Key: k, Used: quota.Token}}}})
			}
		}
		book(all[1:]...)
		books.book = func() { book(daily) } // usage that a region has not reported yet
		req := &quoratev1.ResetLimitRequest{Key: tt.key, Reason: "why"}
		resp, err := quoratev1.NewAdminClient(conn).ResetLimit(t.Context(), req)
		l := resp.GetLimit()
		isReset := l.GetKeyLimit().GetResetNumber() != 0 && l.GetNoEffect() == ""
		if err != nil || !isReset || l.GetDomain() != "shop" || l.GetReason() != "why" {
			t.Errorf("%s: have %v, %v", tt.reason, resp, status.Convert(err).Message())
		}
		books.book()
		have := slices.DeleteFunc(slices.Clone(all), func(k quota.Key) bool { return n.Ledger.Books().Usage(k).Used > 0 })
		if slots := len(n.Ledger.Current().Limits); !slices.Equal(have, tt.reset) || slots != tt.slots {
			t.Errorf("%s: %q are forgiven with %d places, want %q with %d", tt.reason, have, slots, tt.reset, tt.slots)
		}
	}
}
