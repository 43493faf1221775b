package rpc

import (
	"context"
	"slices"
	"testing"

	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const planRules = `
domain: shop
descriptors:
- {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 100, quota: {counter: calls}}}]}
- {key: user, rate_limits: [{name: s, unit: second, requests_per_unit: 3}, {name: d, unit: day, requests_per_unit: 30}]}
`

// lateBooks commits additional usage at the first call of Collect.
type lateBooks struct {
	stubBooks
	book func()
}

func (b *lateBooks) Collect(context.Context, budget.Set) error {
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
		{"all limits of the rule", shopKey("", "user=bob"), []quota.Key{daily, override, monthlyOverride}, 1},
		{"one budget", shopKey("d", "user=bob"), []quota.Key{daily, override}, 0},
		{"one rate", shopKey("s", "user=bob"), nil, 1},
		{"a counter", shopKey("", "user=bob", "plan=free"), []quota.Key{counter}, 0},
		{"a limit that only requests bring", shopKey("", "team=a"), []quota.Key{noRule}, 0},
	} {
		books := new(lateBooks)
		n, _, conn := serve(t, func(cfg *Config) { cfg.Books = books })
		if err := n.apply(ledger.SetRules{Sources: []quota.Source{{Name: "shop.yaml", Text: planRules}}}).Err(0); err != nil {
			t.Fatal(err)
		}
		book := func(keys ...quota.Key) {
			for _, k := range keys {
				n.apply(ledger.Post{Posting: budget.Posting{Accounts: []budget.Account{{Key: k, Used: quota.Token}}}})
			}
		}
		book(all[1:]...)
		books.book = func() { book(daily) } // usage that a region has not reported yet
		resp, err := quoratev1.NewAdminClient(conn).ResetLimit(t.Context(), &quoratev1.ResetLimitRequest{Key: tt.key, Reason: "why"})
		if l := resp.GetLimit(); err != nil || l.GetKeyLimit().GetResetNumber() == 0 || l.GetDomain() != "shop" || l.GetNoEffect() != "" || l.GetReason() != "why" {
			t.Errorf("%s: have %v, %v", tt.reason, resp, status.Convert(err).Message())
		}
		books.book()
		have := slices.DeleteFunc(slices.Clone(all), func(k quota.Key) bool { return n.ledger.Books().Usage(k).Used > 0 })
		if slots := len(n.ledger.Current().Limits); !slices.Equal(have, tt.reset) || slots != tt.slots {
			t.Errorf("%s: %q are forgiven with %d places, want %q with %d", tt.reason, have, slots, tt.reset, tt.slots)
		}
	}
}
