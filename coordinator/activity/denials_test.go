package activity

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestAFloodOfDenialsIsBoundedAndHidesNoOtherRule(t *testing.T) {
	l := New()
	deny := func(now quota.Micros, rule, key string) {
		d := quota.Denial{Key: quota.Key(key), Rule: rule, Reason: "global_exhausted", Count: 2, Age: time.Second}
		req := quota.SyncRequest{Region: "eu", Age: now.Duration(), Activity: &quota.Activity{Latest: []quota.Denial{d}}}
		l.Report(now, req)
	}
	deny(5*quota.Second, "plan", "api|org=acme")
	deny(7*quota.Second, "plan", "api|org=acme")
	for i := range 10 * denialsOfRule {
		deny(8*quota.Second, "address", fmt.Sprint("api|address=", i))
	}
	acme := func(k quota.Key) bool { return strings.Contains(string(k), "acme") }
	everybody := func(quota.Key) bool { return true }
	if have := l.Denials(9*quota.Second, acme, 5); len(have) != 1 || have[0].Count != 4 || have[0].Last != 6*quota.Second {
		t.Errorf("acme has %+v", have)
	}
	if n := len(l.Denials(9*quota.Second, everybody, 1<<20)); n < denialsOfRule || n > 2*denialsOfRule {
		t.Errorf("%d are kept", n)
	}
	if have := l.Denials(denialsFor+6*quota.Second, acme, 5); len(have) > 0 {
		t.Errorf("after a day, acme has %+v", have)
	}
	l.Forget(acme)
	if have := l.Denials(9*quota.Second, acme, 5); len(have) > 0 {
		t.Errorf("after an erasure, acme has %+v", have)
	}
}
