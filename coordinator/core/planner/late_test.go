package planner

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// An assignment is committed only after its outcome has counted as unknown, because the disk of the leader has stalled. The
// user has gone. Then the region still gets the lease, and gives it back.
func TestAssignmentsThatAreCommittedLate(t *testing.T) {
	d := newDesk(t, document(100, "minute", 100, "0.9"), "ap", "eu", "us")
	d.sync("us", uses(quota.Usage{
		Key: shop, Window: 100 * time.Millisecond, Admitted: 30 * quota.Token, Denied: 10 * quota.Token, Refused: quota.Token,
		Largest: quota.Token, Burst: 30 * quota.Token,
	}))
	ops, _, _ := d.term.Next(d.at(), d.l)
	late := d.term.Batch(d.at(), d.l, ops)
	pass := func(seconds int) {
		for range seconds {
			d.now += quota.Second
			for _, r := range []string{"ap", "eu", "us"} {
				d.sync(r)
			}
		}
	}
	pass(5)
	d.term.Done(d.at(), d.l, ops, nil)
	d.term.Next(d.at(), d.l)
	pass(1)
	d.l.Apply(d.l.Index()+1, late)
	if d.l.Account(shop) == nil {
		t.Fatal("the late entry has opened no account")
	}
	for range 30 {
		pass(10)
		d.settle()
	}
	if a := d.l.Account(shop); a != nil {
		t.Errorf("after five idle minutes there is still an account with %+v", a.Holdings())
	}
}

// The report that has counted a request is lost. The next ones only say that it still waits.
func TestARequestThatStillWaitsBringsALease(t *testing.T) {
	d := newDesk(t, document(100, "minute", 100, "0.9"), "ap", "eu", "us")
	d.sync("us", uses(quota.Usage{Key: shop, Window: time.Second / 10, Refused: quota.Token, Burst: 30 * quota.Token}))
	d.round()
	if h := holdingOf(d.l.Account(shop), "us"); h.Flight == nil || h.Flight.Credit < quota.Token {
		t.Errorf("us has %+v, want a lease with tokens", h)
	}
}
