package fasttime

import (
	"fmt"
	"testing"
	"time"
)

// 500 requests a second come from new addresses. Each sends three, which empty its region's share of 10 a minute. A
// fourth could be charged remotely, so no lease is worth its Raft entries. Commits are quick here, because slow ones
// would limit the entries by themselves.
func TestNewAddressesOfPatientCallersCostFewEntriesAndSyncs(t *testing.T) {
	t.Parallel()
	const (
		lasts      = 10 * time.Second
		maxEntries = 5   // a second
		maxSyncs   = 2.5 // a second and agent, with the reports between syncs
	)
	for _, gap := range []time.Duration{0, 700 * ms} {
		t.Run(fmt.Sprint(gap, " apart"), func(t *testing.T) {
			run(t, smallLimits, func(w *world) {
				time.Sleep(5 * time.Second)
				leader := w.leader()
				entriesBefore := w.status().GetCommitIndex()
				syncsBefore := w.counter(leader.metrics, "quorate_syncs_total")

				c := &callers{w: w, patience: time.Second}
				every(6*ms, lasts, func(i int) { c.sendEvery(gap, 3, all[i%len(all)], descriptor("address", i)) })

				status := w.status()
				entries := float64(status.GetCommitIndex()-entriesBefore) / lasts.Seconds()
				syncs := (w.counter(leader.metrics, "quorate_syncs_total") - syncsBefore) / lasts.Seconds() / float64(len(all))
				w.t.Logf("%.1f entries/s, %.1f syncs/s per agent, %d accounts", entries, syncs, status.GetAccounts())
				if entries > maxEntries || syncs > maxSyncs || status.GetAccounts() > 0 {
					w.t.Errorf("want at most %d entries and %g syncs, and no account", maxEntries, maxSyncs)
				}
				c.wantNoneDenied("three requests")
				if c.longest > 0 {
					w.t.Errorf("a request within the share has waited for %v", c.longest)
				}
			})
		})
	}
}

// A share of 5 an hour holds one request, and takes 40 minutes to refill it.
func TestASecondLoginIsDecidedInAPartitionedRegion(t *testing.T) {
	t.Parallel()
	const logins = `{domain: api, descriptors: [{key: login, rate_limit: {unit: hour, requests_per_unit: 5}}]}`
	run(t, logins, func(w *world) {
		time.Sleep(5 * time.Second)
		c := &callers{w: w, patience: time.Second}
		c.send("ap", descriptor("login", 1))
		time.Sleep(5 * time.Second)
		w.cut("ap", true)
		time.Sleep(15 * time.Second)
		c.send("ap", descriptor("login", 1))
		c.wantNoneDenied("two logins")
	})
}

// Both kinds of callers use one rule at the same time. Each address empties its share, and returns a second later.
func TestOnlyCallersWithAShortDeadlineGetLeasesAhead(t *testing.T) {
	t.Parallel()
	everywhere(t, func(w *world) {
		const addresses = 30
		hurried := &callers{w: w, patience: envoyWaits}
		patient := &callers{w: w, patience: time.Second}
		for i := range addresses {
			for _, c := range []*callers{hurried, patient} {
				region := all[i%len(all)]
				address := descriptor("address", fmt.Sprint(c.patience, "-", i))
				c.open.Go(func() {
					c.sendEvery(0, 3, region, address)
					time.Sleep(time.Second)
					c.send(region, address)
				})
			}
			time.Sleep(70 * ms)
		}
		hurried.wantNoneDenied("with a deadline of 20 ms")
		patient.wantNoneDenied("with a deadline of 1 s")
		if hurried.longest > 0 {
			w.t.Errorf("a caller with a short deadline has waited for %v", hurried.longest)
		}
		if have := w.remoteCharges("paid"); have != addresses {
			w.t.Errorf("have %v remote charges, want one for each of the %d patient addresses", have, addresses)
		}
	})
}
