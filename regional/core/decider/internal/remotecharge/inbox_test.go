package remotecharge

import (
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestTheInboxDeclinesLateAndSurplusCharges(t *testing.T) {
	for _, tt := range []struct {
		reason        string
		within, after time.Duration
		charges, due  int
	}{
		{"in time", time.Second / 2, time.Second / 4, 3, 3},
		{"late", time.Second / 4, time.Second / 2, 3, 0},
		{"expired, whatever the leader says", time.Hour, time.Second + 1, 3, 0},
		{"too many", time.Second, 0, maxInbox + 5, maxInbox},
	} {
		c := chargeFor("ann")
		c.Within = tt.within
		var inbox Inbox
		inbox.Add(0, slices.Repeat([]quota.RemoteCharge{c}, tt.charges))
		due := 0
		for _, ok := inbox.Next(tt.after); ok; _, ok = inbox.Next(tt.after) {
			due++
		}
		want := slices.Repeat([]quota.ChargeResult{{ID: c.ID, Outcome: quota.ChargeDeclined}}, tt.charges-tt.due)
		if have := inbox.Unsent(); due != tt.due || !slices.Equal(have, want) {
			t.Errorf("%s: %d are due, and the results are %+v", tt.reason, due, have)
		}
		if len(inbox.Unsent()) > 0 {
			t.Errorf("%s: results are sent twice", tt.reason)
		}
	}
}
