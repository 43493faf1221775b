package planner

import (
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// The share of a new region is empty, so its tokens are overflow until that region gives its empty room back.
func TestAFullBucketIsNotRecalledForTheRoomOfAnother(t *testing.T) {
	w := newWorld(0, document(500, "hour", 500, "0.9"), "ap", "eu")
	w.region("ap").demand[shop] = stepAt(seconds(w.now)+1, 140, 1)
	w.run(8 * quota.Second)

	us := w.start(0, "us")
	us.lostData = true
	w.apply(ledger.AddRegion{Region: "us", Weight: 2})
	for end := w.now + 5*quota.Second; w.l.Region("us").Confirmed == 0 && w.now < end; {
		w.run(1000)
	}
	us.cut = true
	if w.l.Overflow(w.account(shop)) < quota.Token {
		t.Fatal("there is no overflow")
	}

	w.run(15 * quota.Second)
	ap := w.region("ap").buckets[shop]
	if denied := ap.asked - ap.got; denied > 0 {
		t.Errorf("ap has denied %d requests, and the pool has %v", denied, w.account(shop).Pool().Burst)
	}
}
