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
