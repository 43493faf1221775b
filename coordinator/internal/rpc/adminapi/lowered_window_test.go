package adminapi

import (
	"errors"
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

func TestALoweredSlidingWindowDoesNotWaitForItsSlotsToExpire(t *testing.T) {
	const key = "api|user=bob##log+3600"
	l := ledger.New()
	apply := func(ops ...ledger.Op) {
		t.Helper()
		if err := errors.Join(l.Apply(l.Index()+1, ledger.Batch{Term: 1, Ops: ops}).Errs...); err != nil {
			t.Fatal(err)
		}
	}
	setLimit := func(requests int) {
		const text = "domain: api\ndescriptors:\n- key: user\n" +
			"  rate_limit: {unit: hour, requests_per_unit: %d, quota: {algorithm: sliding_window_log}}\n"
		apply(ledger.SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: fmt.Sprintf(text, requests)}}})
		version := l.Current().Version
		apply(ledger.Offer{Region: "eu", Version: version}, ledger.Adopted{Region: "eu", Version: version})
	}
	shares := quota.Shares{{Region: "eu", Weight: 1}, {Region: "us", Weight: 1}}
	apply(ledger.Found{Cluster: "c", Shares: shares, Version: quota.NewestVersion},
		ledger.OpenSession{Region: "eu", Incarnation: "eu-1"})
	setLimit(10)
	session := l.Region("eu").Session.ID
	opening := l.Opening(key)
	lease := quota.Capacity{Rate: opening.Limit().Rate, Burst: quota.Whole(8)}
	credit := lease.Burst - opening.Share("eu").Burst
	apply(ledger.Assign{Region: "eu", Session: session, Key: key, Lease: lease, Credit: credit},
		ledger.Confirm{Region: "eu", Session: session, Key: key, Epoch: 1, InUse: lease.Burst})
	setLimit(5)
	if pool := l.Account(key).Pool(); pool.Burst >= 0 {
		t.Fatalf("the pool has %v, so nothing was lowered", pool)
	}
	if n := overdrawn(l); n != 0 {
		t.Errorf("the edit waits for %d accounts", n)
	}
}
