package planner

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

func withoutSession(purpose quota.ChargePurpose) func(*quota.RemoteCharge) {
	return func(c *quota.RemoteCharge) {
		c.ID.Session = 0
		c.Bucket = quota.BucketState{}
		c.Purpose = purpose
	}
}

func TestAChargeNeedsNoSession(t *testing.T) {
	l := ledger.New()
	shares := quota.Shares{{Region: "ap", Weight: 1}, {Region: "eu", Weight: 1}}
	l.Apply(1, ledger.Batch{Ops: []ledger.Op{ledger.Found{Cluster: "test", Version: quota.NewestVersion, Shares: shares}}})
	d := &chargeDesk{desk: newDeskOf(t, l, document(2, "minute", 2, "0.9"), "ap", "eu")}
	req := d.request("ap")
	d.commit(ledger.EndSession{Region: "ap", Session: d.session("ap")})
	req.Seq = 0
	req.Remote.Charges = []quota.RemoteCharge{{
		ID: quota.ChargeID{Number: 1, Key: shop, Cost: quota.Token}, Limit: limitOf(l, shop).Capacity,
		Within: quota.PaymentLife,
	}}
	d.term.Report(d.at(), l, req)
	d.wantSent("without a session", "paid")
}

func TestOnlyAnOldUnpaidHitOfAnUnusedKeyIsWaived(t *testing.T) {
	d := newChargeDesk(t, document(2, "minute", 2, "0.9"))
	d.charge("ap", withoutSession(quota.ForOldCredit))
	d.wantSent("an unused key", "waived")
	d.charge("ap", withoutSession(quota.ForCredit))
	d.wantSent("a recent unpaid hit", "paid")
	d.charge("ap", withoutSession(quota.ForOldCredit))
	d.wantSent("a key in use", "paid")
}

func TestAFloodWithoutTheStoreLeavesItsRuleToOtherRegions(t *testing.T) {
	d := newChargeDesk(t, tenAMinute)
	d.sync("ap", withoutStore(1))
	for i := range 5000 {
		d.charge("ap", withoutSession(quota.ForRequest), func(c *quota.RemoteCharge) {
			c.StoreFailed = true
			c.ID.Key = quota.Key(fmt.Sprint("shop|user=", i))
		})
	}
	if n := len(d.term.schedule.entries); n == 0 || n > 2*newKeyBurst {
		t.Errorf("the planner follows %d keys of the flood", n)
	}

	short := patientUse(0, d.now)
	short.Key = "shop|user=ann"
	short.Refused = quota.Token
	short.Patient = false
	d.sync("eu", uses(short))
	d.round()
	if d.l.Account(short.Key) == nil {
		t.Error("the next round moves no lease for a client of another region")
	}
}
