package adminapi

import (
	"errors"
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

func TestOnlyItsOwnDomainSeesTheKeyThatARegionWaitsFor(t *testing.T) {
	const document = "{domain: pay, descriptors: [{key: user, rate_limit: {unit: second, requests_per_unit: 100}}]}"
	l := ledger.New()
	apply := func(op ledger.Op, want error) {
		t.Helper()
		if err := l.Apply(l.Index()+1, ledger.Batch{Term: 1, Ops: []ledger.Op{op}}).Err(0); !errors.Is(err, want) {
			t.Fatalf("%T: have %v, want %v", op, err, want)
		}
	}
	adoptInUS := func() {
		apply(ledger.Offer{Region: "us", Version: l.Current().Version}, nil)
		apply(ledger.Adopted{Region: "us", Version: l.Current().Version}, nil)
	}
	apply(ledger.Found{Cluster: "c", Shares: quota.Shares{{Region: "us", Weight: 1}}, Version: quota.NewestVersion}, nil)
	apply(ledger.SetRules{Sources: []quota.Source{{Name: "pay.yaml", Text: document}}}, nil)
	apply(ledger.OpenSession{Region: "us", Incarnation: "us"}, nil)
	adoptInUS()
	all := l.Current().Rules().Rules()[0].Limits[0].Capacity
	apply(ledger.Assign{Region: "us", Session: l.Region("us").Session.ID, Key: "pay|user=ann", Lease: all}, nil)
	apply(ledger.AddRegion{Region: "eu", Weight: 1}, nil)
	apply(ledger.OpenSession{Region: "eu", Incarnation: "eu"}, nil)
	adoptInUS()
	apply(ledger.Offer{Region: "eu", Version: l.Current().Version}, ledger.ErrNoRoom)

	for scope, want := range map[string]string{"": "pay|user=ann", "pay": "pay|user=ann", "search": ""} {
		if rule, key := waitsFor(l, l.Region("eu"), scope); rule != "pay/user" || key != want {
			t.Errorf("scope %q: have %q of %q, want %q", scope, key, rule, want)
		}
	}
}
