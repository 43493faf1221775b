package ledger

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestARefusedOfferNamesWhatItWaitsFor(t *testing.T) {
	withShare := func(standing float64) []quota.Source {
		return []quota.Source{{Name: "api.yaml", Text: document(100, "second", standing)}}
	}
	d := foundAt(t, quota.NewestVersion, withShare(0.3))
	offer := func(wantRule string, wantKey quota.Key) {
		t.Helper()
		err := d.do(Offer{Region: "eu", Version: d.Current().Version})
		if rule, key := d.WaitsFor("eu"); rule != wantRule || key != wantKey {
			t.Errorf("after %v: have %q and %q, want %q and %q", err, rule, key, wantRule, wantKey)
		}
	}
	d.must(d.assignment("us", 80, 0))
	d.must(d.confirmation("us", 0), SetRules{Sources: withShare(0.9)})
	offer("api/user", userKey(t, "bob"))
	d.must(d.assignment("us", 30, 0))
	d.must(d.confirmation("us", 0))
	offer("", "")

	d = foundAt(t, quota.NewestVersion, withShare(0.9))
	d.must(AddRegion{Region: "eu", Weight: 10})
	offer("api/user", "")
}
