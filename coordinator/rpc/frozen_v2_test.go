package rpc

import (
	"testing"

	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestAResetRenamesAllKeysOfTheRule(t *testing.T) {
	n, _, conn := serveAt(t, quota.DialectVersion) // in later versions, the daily limit is a budget
	n.apply(ledger.SetRules{Sources: []quota.Source{{Name: "shop.yaml", Text: shopRules}}})
	c := quoratev1.NewAdminClient(conn)
	// A concurrent edit forces the server to retry.
	n.before = func() {
		n.before = func() {}
		n.apply(ledger.AddRegion{Region: "sa", Weight: 4})
	}
	reset := &quoratev1.ResetLimitRequest{Key: shopKey("", "user=bob"), Reason: "our mistake"}
	if _, err := c.ResetLimit(t.Context(), reset); err != nil {
		t.Fatal(err)
	}
	limits := n.ledger.Current().Limits
	if len(limits) != 2 || limits[0].Reset != n.ledger.Current().Version || limits[1].Key != "shop|user=bob#s" {
		t.Fatalf("have %v, want both limits of the rule", limits)
	}
	if w := rules.WindowOf(limits[0].Key); w.Length() != 86400*quota.Second || (w.Start/quota.Second)%86400 != 15*3600 {
		t.Errorf("the window of the reset is %v, want a day in Tokyo", w)
	}
	bob := []rules.Entry{{Key: "user", Value: "bob"}}
	set := n.ledger.Current().Rules()
	if k := set.Match("shop", bob).Key("shop", bob, 0); rules.ResetOf(k) != limits[1].Reset {
		t.Errorf("requests are counted under %s", k)
	}
	if _, err := c.ResetLimit(t.Context(), &quoratev1.ResetLimitRequest{Key: shopKey("s", "user=bob")}); err != nil {
		t.Fatal(err)
	}
	again := n.ledger.Current().Limits
	if len(again) != 2 || again[1].Key != limits[1].Key || again[1].Reset <= limits[1].Reset {
		t.Errorf("a second reset: have %v, want another number for one limit", again)
	}
}
