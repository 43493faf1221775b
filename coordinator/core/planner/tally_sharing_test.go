package planner

import (
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/core/planner/internal/tally"
	"github.com/quorate/quorate/coordinator/quota"
)

// halves returns a limit of which each of two regions has half, so that the pool pays nothing.
func halves(requests int, options string) []quota.Source {
	const text = `{domain: shop, descriptors: [{key: user, rate_limit: {unit: second, requests_per_unit: %d,
		quota: {standing_share: 1, %s}}}]}`
	return []quota.Source{{Name: "shop.yaml", Text: fmt.Sprintf(text, requests, options)}}
}

func newSharingDesk(t *testing.T, sources []quota.Source) *chargeDesk {
	l := ledger.New()
	shares := quota.Shares{{Region: "eu", Weight: 1}, {Region: "us", Weight: 1}}
	l.Apply(1, ledger.Batch{Ops: []ledger.Op{ledger.Found{Cluster: "test", Version: quota.NewestVersion, Shares: shares}}})
	return &chargeDesk{desk: newDeskOf(t, l, sources, "eu", "us")}
}

// failFor lets the store of us fail for its first agent, and syncs some others as usual.
func (d *chargeDesk) failFor(seconds int, others ...string) {
	for range seconds {
		d.wait(time.Second)
		d.sync("us", withoutStore(1))
		d.sync("eu")
		for _, agent := range others {
			d.sync("us", by(agent))
		}
	}
}

func TestWhenATallyPaysForAnotherRegion(t *testing.T) {
	for _, tt := range []struct {
		reason  string
		options string
		event   func(d *chargeDesk)
		isLent  bool
	}{
		{"its store is down", "", func(d *chargeDesk) { d.failFor(1) }, true},
		{"its session has ended", "", func(d *chargeDesk) { d.failFor(20) }, true},
		{"another policy", "on_store_failure: deny", func(d *chargeDesk) { d.failFor(20) }, false},
		{"one agent alone", "", func(d *chargeDesk) { d.failFor(10, "us-2") }, false},
		{"a partition follows", "", func(d *chargeDesk) {
			d.failFor(20)
			d.wait(awayReportAge.Duration())
		}, false},
		{"its agent has stopped", "", func(d *chargeDesk) {
			d.failFor(20)
			d.sync("us", withoutStore(1), func(r *quota.SyncRequest) { r.Leaving = true })
		}, false},
	} {
		d := newSharingDesk(t, halves(10, tt.options))
		tt.event(d)
		d.charge("eu", withoutSession(quota.ForRequest))
		sent := fmt.Sprint(d.sent())
		advice := d.term.Elsewhere(d.at(), d.l, "eu", shop).Advice
		if (sent == "[debited paid]") != tt.isLent || (advice == quota.AdviseTally) != tt.isLent {
			t.Errorf("%s: have %s and the advice %d", tt.reason, sent, advice)
		}
	}
}

func TestTheFirstChargeOfAClientWhoHasMovedIsApproved(t *testing.T) {
	d := newSharingDesk(t, halves(10, ""))
	d.failFor(1)
	d.charge("eu")
	d.wantSent("in the session of eu", "debited", "paid")
}

// eu has lent its share to us. Its store fails first, so its session ends, and the pool is negative by that share.
func TestTheTalliesOfALenderAndItsBorrowerAddUpToTheLimit(t *testing.T) {
	d := newSharingDesk(t, halves(100, ""))
	d.busy("us", shop)
	for d.session("eu") != 0 {
		d.wait(100 * time.Millisecond)
		d.sync("us", uses(greedy(shop)))
		d.sync("eu", withoutStore(1))
	}
	d.sync("us", withoutStore(1))
	a := d.l.Account(shop)
	if !a.Overdrawn() {
		t.Fatalf("the pool has %v, want less than nothing", a.Pool())
	}
	var have quota.Capacity
	for _, region := range []string{"eu", "us"} {
		have = have.Add(d.term.strandedHolding(d.at(), d.l, a, d.term.regions[region]).Capacity)
	}
	if want := *a.Capacity(); have != want {
		t.Errorf("the tallies have %v, want %v", have, want)
	}
}

// us has borrowed the share of eu, whose agents admit 40 from memory all the same. Then the session of us ends, while
// the tally of eu has no refill.
func TestTheTokensOfAnEndingLeaseRepayTheTallyOfItsLender(t *testing.T) {
	for _, tt := range []struct {
		reason string
		left   quota.Tokens
		isDown bool
		debt   quota.Tokens
	}{
		{"the lease was full", 100, true, 0},
		{"the share keeps 50", 60, true, 30},
		{"the lease was spent, and has only refilled", 0, true, 40},
		{"a partitioned region can spend its lease", 100, false, 40},
	} {
		d := newSharingDesk(t, halves(100, ""))
		d.busy("us", shop)
		us := d.term.regions["us"]
		d.sync("us")
		level := &d.term.schedule.demand(shop, "us").bucket
		level.level = tt.left * quota.Token
		level.at = d.at()
		level.epoch = holdingOf(d.l.Account(shop), "us").Epoch
		if tt.isDown {
			d.sync("us", withoutStore(1))
		}
		lender := d.term.openTally(d.at(), d.l, d.term.regions["eu"], shop, 0)
		lender.Debit(d.at(), 40*quota.Token, 0)
		for range 2 { // the first proposal may fail
			d.term.noteExpiry(d.at(), d.l, us)
		}
		const plenty = 100 * quota.Token
		if have, want := plenty-lender.Repay(d.at(), plenty), tt.debt*quota.Token; have != want {
			t.Errorf("%s: have a debt of %v, want %v", tt.reason, have, want)
		}
	}
}

func TestAnOutageLeavesOtherKeysToTheirLeases(t *testing.T) {
	d := newChargeDesk(t, tenAMinute)
	d.failFor(1)
	d.charge("eu")
	d.sent()
	if have := d.term.Elsewhere(d.at(), d.l, "eu", shop).Advice; have == quota.AdviseTally {
		t.Error("eu is told to charge a key of which us has only its share")
	}
}

func TestATallyKeepsToALoweredLimitAtOnce(t *testing.T) {
	d := newSharingDesk(t, halves(100, ""))
	d.failFor(1)
	d.commit(ledger.SetRules{Sources: halves(4, "")})
	var approved int
	for range 50 {
		d.charge("us", withoutSession(quota.ForRequest), func(c *quota.RemoteCharge) { c.StoreFailed = true })
		if fmt.Sprint(d.sent()) == "[approved]" {
			approved++
		}
	}
	if approved == 0 || approved > 4 {
		t.Errorf("have %d approvals under a limit of 4", approved)
	}
}

func TestAChargeUnderTheOldLimitIsServedDuringARaise(t *testing.T) {
	d := newSharingDesk(t, halves(10, ""))
	d.failFor(1)
	old := limitOf(d.l, shop).Capacity
	d.commit(ledger.SetRules{Sources: halves(20, "")})
	d.round() // the new shares leave the pool
	d.charge("us", withoutSession(quota.ForRequest), func(c *quota.RemoteCharge) {
		c.StoreFailed = true
		c.Limit = old
	})
	d.wantSent("under the old limit", "approved")
}

// The store of us answers for a moment, and gives back slots. It may fail again before eu gets another answer.
func TestTheAdviceOutlastsAFlapOfTheStore(t *testing.T) {
	const k quota.Key = "shop|user=ann##log+1"
	d := newSharingDesk(t, halves(10, "algorithm: sliding_window_log"))
	d.failFor(1)
	c := quota.RemoteCharge{ID: quota.ChargeID{Number: 1, Key: k, Cost: quota.Token}, Within: quota.PaymentLife}
	d.send("eu", quota.RemoteCharges{Charges: []quota.RemoteCharge{c}})
	d.wantSent("during the outage", "debited", "paid")

	d.wait(100 * time.Millisecond)
	a := accountOrOpening(d.l, k)
	us := d.term.regions["us"]
	d.term.findTally(d.at(), d.l, us, k).Applied(d.at(), d.term.strandedHolding(d.at(), d.l, a, us), quota.Token)
	if have := d.term.strandedHolders(d.at(), d.l, a); len(have) > 0 {
		t.Errorf("the tallies of %v approve on top of the returned slots", have)
	}
	if have := d.term.Elsewhere(d.at(), d.l, "eu", k).Advice; have != quota.AdviseTally {
		t.Errorf("have the advice %d, want %d", have, quota.AdviseTally)
	}
}

// us holds at most a third of each limit, and has never seen the key.
func TestTheAdviceCountsTheSharesThatNoLeaseCanMove(t *testing.T) {
	const k quota.Key = "shop|user=ann##log+1"
	const text = `{domain: shop, descriptors: [{key: user, rate_limit: {unit: second, requests_per_unit: 100,
		quota: {algorithm: sliding_window_log, standing_share: %v}}}]}`
	for standing, want := range map[float64]bool{0.1: false, 0.3: false, 0.9: true} {
		d := newChargeDesk(t, []quota.Source{{Name: "shop.yaml", Text: fmt.Sprintf(text, standing)}})
		d.failFor(1)
		var to quota.Elsewhere
		d.term.adviseTally(d.at(), d.l, accountOrOpening(d.l, k), "eu", &to)
		if have := to.Advice == quota.AdviseTally; have != want {
			t.Errorf("standing share %v: eu is told to charge: have %t, want %t", standing, have, want)
		}
	}
}

// The rate of the lease will go to eu, but its tokens will not.
func TestAnEndingLeaseLeavesATallyForAClientWhoHasMoved(t *testing.T) {
	for _, hasMoved := range []bool{true, false} {
		d := newSharingDesk(t, halves(100, ""))
		d.busy("us", shop)
		d.wait(askAge.Duration())
		if hasMoved {
			d.sync("eu", uses(asks(shop, 1, 0, 0)))
		}
		d.term.tallyEndingLeases(d.at(), d.l, d.term.regions["us"])
		found := d.term.tallies.Find(tally.ID{Region: "us", Key: shop})
		if hasTokens := found != nil && found.Level(d.at()) >= quota.Token; hasTokens != hasMoved {
			t.Errorf("moved %v: have the tally %+v", hasMoved, found)
		}
	}
}
