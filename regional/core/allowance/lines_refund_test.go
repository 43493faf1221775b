package allowance

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// The books may find no charge for a refund, so it frees only what the open entry itself has used of the allowance.
func TestAnUnbookedRefundFreesNoMoreThanItsEntryHasCharged(t *testing.T) {
	var es Entries
	es.Add(0, usage.Entry{Key: "ann", Net: 3 * quota.Token}, 0)
	if change := es.Add(0, usage.Entry{Key: "ann", Net: -5 * quota.Token}, 0); change != -3*quota.Token {
		t.Errorf("the unbooked usage changes by %v, want -3", change)
	}
	if have := es.ByKey["ann"]; have.unbooked != 0 || have.net != -2*quota.Token {
		t.Errorf("%v count against the allowance and %v will be booked, want 0 and -2", have.unbooked, have.net)
	}
}
