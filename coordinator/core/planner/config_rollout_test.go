package planner

import (
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

func withConfig(version uint64) func(*quota.SyncRequest) {
	return func(r *quota.SyncRequest) { r.Config = version }
}

// offerFor lets a region with some configuration sync until it has an offer.
func (d *desk) offerFor(region string, has uint64) *quota.Config {
	d.t.Helper()
	for range 10 {
		if offer := d.sync(region, withConfig(has)).Config; offer != nil {
			return offer
		}
		d.wait(500 * time.Millisecond)
	}
	d.t.Fatalf("%s gets no offer", region)
	return nil
}

// removeAndAdd removes eu by force and adds it again, unknown to eu. It returns the configuration that eu still has.
func (d *desk) removeAndAdd() uint64 {
	before := d.l.Current().Version
	d.commit(ledger.RemoveRegion{Region: "eu", Force: true}, ledger.EndSession{Region: "eu", Session: d.session("eu")})
	d.round()
	d.commit(ledger.AddRegion{Region: "eu", Weight: 1})
	d.round()
	d.sync("us")
	d.round()
	return before
}

func TestAnOfferNamesTheConfigurationsThatTheLedgerAccountsFor(t *testing.T) {
	d := newDesk(t, document(100, "minute", 100, "0.9"), "eu", "us")
	confirmed := d.l.Current().Version
	d.commit(ledger.SetRules{Sources: document(90, "minute", 90, "0.9")})
	if have := d.offerFor("eu", confirmed).Accounted; !slices.Equal(have, []uint64{confirmed, confirmed + 1}) {
		t.Errorf("after an edit: have %v, want configuration %d and the next", have, confirmed)
	}

	d = newDesk(t, document(100, "minute", 100, "0.9"), "eu", "us")
	if offer := d.offerFor("eu", d.removeAndAdd()); !slices.Equal(offer.Accounted, []uint64{offer.Version}) {
		t.Errorf("after a forced removal: have %v, want only the offer %d", offer.Accounted, offer.Version)
	}
}

func TestAReturningRegionGetsNoLeaseBeforeItHasStoredItsOffer(t *testing.T) {
	d := newDesk(t, document(100, "minute", 100, "0.9"), "eu", "us")
	old := d.removeAndAdd()
	offer := d.offerFor("eu", old)
	isForEU := func(op ledger.Assign) bool { return op.Region == "eu" }
	for _, config := range []uint64{old, offer.Version} {
		for range 5 {
			d.sync("us")
			d.sync("eu", withConfig(config), uses(greedy(shop)))
			d.wait(time.Second)
		}
		if have, want := has(d.ops, isForEU), config == offer.Version; have != want {
			t.Errorf("with configuration %d and the offer %d: has a lease %t, want %t", config, offer.Version, have, want)
		}
	}
}
