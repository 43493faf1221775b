package planner

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// us spends exactly its 5 a second, which leaves nothing to refill its tally with, and no debt.
func TestASyncDebitsATallyOnce(t *testing.T) {
	for _, copies := range []int{1, 2} {
		d := newSharingDesk(t, halves(10, ""))
		found := d.term.openTally(d.at(), d.l, d.term.regions["us"], shop, 0)
		found.Approve(d.at(), found.Level(d.at()))
		for range 10 {
			d.now += 200 * quota.Second / 1000
			req := d.request("us", uses(quota.Usage{Key: shop, Window: 200 * time.Millisecond, Admitted: quota.Token}))
			for range copies {
				d.sync("us", func(r *quota.SyncRequest) { *r = req })
			}
		}
		if have, want := found.Level(d.at()+quota.Second), 5*quota.Token; have != want {
			t.Errorf("%d of each sync: the tally has %v a second later, want %v", copies, have, want)
		}
	}
}

// us spends its 5 a second again, and says so in reports that differ only in their age. Each copy comes after the next.
func TestAReportDebitsATallyOnce(t *testing.T) {
	const pause = 200 * time.Millisecond
	for _, isStoreAway := range []bool{false, true} {
		d := newSharingDesk(t, halves(10, ""))
		found := d.term.openTally(d.at(), d.l, d.term.regions["us"], shop, 0)
		found.Approve(d.at(), found.Level(d.at()))
		req := d.request("us", uses(quota.Usage{Key: shop, Window: pause, Admitted: quota.Token}))
		req.Seq = 0
		req.StoreAway = isStoreAway
		for i := range 10 {
			d.now += quota.MicrosOf(pause)
			previous := req
			req.Age += pause
			d.term.Report(d.at(), d.l, req)
			if i > 0 {
				d.term.Report(d.at(), d.l, previous)
			}
		}
		if have := found.Level(d.at()); have != 0 {
			t.Errorf("store away %t: the tally has %v, although its refill is spent", isStoreAway, have)
		}
		if have, want := found.Level(d.at()+quota.Second), 5*quota.Token; have != want {
			t.Errorf("store away %t: the tally has %v a second later, want %v", isStoreAway, have, want)
		}
	}
}

// us spends its share of a fixed window, and gets a lease. A failover then ends the session in which its epochs count.
func TestALevelFromBeforeALeaseDoesNotEmptyATally(t *testing.T) {
	spent := quota.Usage{Key: minutes, Admitted: quota.Token, Largest: quota.Token, Burst: 2 * quota.Token}
	heldBack := spent
	heldBack.Window = 3 * time.Second
	for reason, late := range map[string]quota.Usage{
		"the failover has held a report back":  heldBack,
		"an idle agent repeats its last level": {Key: minutes, Burst: spent.Burst},
	} {
		d := newDesk(t, inWindows(40, "minute", "0.1"), "eu", "us")
		d.sync("us", uses(spent))
		d.settle()
		lease := d.l.Account(minutes).Reserved("us").Burst
		if lease < 5*quota.Token {
			t.Fatalf("us has a lease of %v", lease)
		}
		failedOver := replacing("us-replica", "us-store")
		d.sync("us", failedOver)
		d.now += quota.Second
		d.sync("us", failedOver, uses(late))
		current := spent
		current.Burst = lease
		current.Level = lease - 2*quota.Token
		d.sync("us", failedOver, uses(current))
		found := d.term.openTally(d.at(), d.l, d.term.regions["us"], minutes, quota.Token)
		if have := found.Level(d.at()); have != 2*quota.Token {
			t.Errorf("%s: the tally starts with %v, want its burst of 2", reason, have)
		}
	}
}
