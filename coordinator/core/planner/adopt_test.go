package planner

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// An edit is in force in a region when the last of its agents decides by it: until then
// that one admits what no older rule counts.
func TestARegionHasAdoptedWhatAllOfItsAgentsDecideBy(t *testing.T) {
	for _, tt := range []struct {
		reason  string
		after   func(d *desk, has func(uint64) func(*quota.SyncRequest))
		adopted bool
	}{
		{"the other agent has not said so", func(*desk, func(uint64) func(*quota.SyncRequest)) {}, false},
		{"it says so", func(d *desk, has func(uint64) func(*quota.SyncRequest)) { d.sync("eu", by("eu-2"), has(2)) }, true},
		{"it still has the one before", func(d *desk, has func(uint64) func(*quota.SyncRequest)) { d.sync("eu", by("eu-2"), has(1)) }, false},
		{"it has gone", func(d *desk, _ func(uint64) func(*quota.SyncRequest)) { d.term.Gone(d.at(), "eu", "eu-2") }, true},
		{"it has not been heard for a session", func(d *desk, has func(uint64) func(*quota.SyncRequest)) {
			for range 12 {
				d.wait(time.Second)
				d.sync("eu", has(2))
			}
		}, true},
	} {
		t.Run(tt.reason, func(t *testing.T) {
			d := newDesk(t, thousand, "eu", "us")
			first := d.l.Current().Version
			has := func(n uint64) func(*quota.SyncRequest) {
				return func(r *quota.SyncRequest) { r.Config = first + n - 1 }
			}
			d.sync("eu", by("eu-2"))
			d.commit(ledger.SetRules{Sources: document(500, "second", 500, "0.1")})
			d.round()
			var told []string
			for _, p := range d.term.Push(d.at(), d.l) {
				if p.Region == "eu" && p.Config != nil && p.Config.Version == first+1 {
					told = append(told, p.Agent)
				}
			}
			if want := []string{"eu-1", "eu-2"}; !slices.Equal(told, want) {
				t.Errorf("told %v, want %v", told, want)
			}
			d.sync("eu", has(2))
			tt.after(d, has)
			d.round()
			if have := d.l.Region("eu").Confirmed == first+1; have != tt.adopted {
				t.Errorf("adopted: have %t, want %t", have, tt.adopted)
			}
		})
	}
}

// A region that is removed adopts the newest rules without an offer. If it is added again in the same session, it is past its first one.
func TestARegionThatIsPastItsFirstOfferGetsTheNextOne(t *testing.T) {
	d := newDesk(t, thousand, "eu", "us")
	at := func(v uint64) func(*quota.SyncRequest) { return func(r *quota.SyncRequest) { r.Config = v } }
	d.commit(ledger.AddRegion{Region: "ap"})
	d.sync("ap", at(0))
	d.round()
	if r := d.l.Region("ap"); r.Confirmed != 0 || r.Offered == 0 {
		t.Fatalf("want an open first offer, have %+v", r)
	}
	d.commit(ledger.RemoveRegion{Region: "ap", Force: true})
	removed := d.l.Current().Version
	d.commit(ledger.AddRegion{Region: "ap"})
	for range 5 {
		d.sync("ap", at(removed))
		d.wait(time.Second)
	}
	if have, want := d.l.Region("ap").Offered, d.l.Current().Version; have != want {
		t.Errorf("offered: want configuration %d, have %d", want, have)
	}
}

// A new leader does not know which agents there are until they have had time to connect.
func TestANewLeaderWaitsForTheAgentsOfARegion(t *testing.T) {
	d := newDesk(t, thousand, "eu", "us")
	d.sync("eu", by("eu-2"))
	d.commit(ledger.SetRules{Sources: document(500, "second", 500, "0.1")})
	d.round()
	d.elect()
	confirmed := func() bool { return d.l.Region("eu").Confirmed == d.l.Current().Version }
	d.sync("eu")
	d.wait(time.Second)
	if confirmed() {
		t.Fatal("taken as adopted before the other agent could connect")
	}
	d.sync("eu", by("eu-2"), func(r *quota.SyncRequest) { r.Config-- })
	d.wait(2 * time.Second)
	if confirmed() {
		t.Fatal("taken as adopted though one agent decides by the rules before")
	}
	d.sync("eu", by("eu-2"))
	d.round()
	if !confirmed() {
		t.Error("not taken as adopted")
	}
}

// After a change of leaders, nobody knows at first which regions answer. An edit waits for them all the same.
func TestEditsWaitForRegionsThatLookForTheLeader(t *testing.T) {
	d := newDesk(t, thousand, "eu", "us")
	if !d.term.RolledOut(d.at(), d.l) {
		t.Fatal("the first rules are not adopted")
	}
	d.commit(ledger.SetRules{Sources: document(500, "second", 500, "0.1")})
	d.elect()
	if d.term.RolledOut(d.at(), d.l) {
		t.Error("the next edit does not wait")
	}
	d.wait(reconnectTime(quota.DefaultTiming()).Duration())
	if !d.term.RolledOut(d.at(), d.l) {
		t.Error("edits wait for regions that are away")
	}
}

// An edit lowers a sliding window. First leases of it would delay the new rules, so they wait. But the rules can lack room
// for as long as a region is away, and no user must wait for that.
func TestFirstLeasesWaitOnlyForRulesThatHaveRoom(t *testing.T) {
	shop := func(perUser int, teamShare string) []quota.Source {
		return []quota.Source{{Name: "shop.yaml", Text: fmt.Sprintf(`domain: shop
descriptors:
  - {key: user, rate_limit: {unit: minute, requests_per_unit: %d, quota: {algorithm: sliding_window_log}}}
  - {key: team, rate_limit: {unit: second, requests_per_unit: 1000, quota: {standing_share: %s}}}
`, perUser, teamShare)}}
	}
	const ann, bob = "shop|user=ann##log+60", "shop|user=bob##log+60"
	for teamShare, wantLease := range map[string]bool{"0.1": false, "0.9": true} {
		d := newDesk(t, shop(600, "0.1"), "eu", "us")
		d.sync("eu", uses(greedy(ann))) // this lease stays on its way
		d.round()
		most := quota.Capacity{Rate: quota.Rate{Tokens: quota.Whole(900), Per: quota.Second}, Burst: quota.Whole(900)}
		if err := errors.Join(d.commit(
			ledger.Assign{Region: "us", Session: d.session("us"), Key: "shop|team=red", Lease: most},
			ledger.SetRules{Sources: shop(500, teamShare)},
		)...); err != nil {
			t.Fatal(err)
		}
		offers, _, _ := d.term.Next(d.at(), d.l)
		d.term.Done(d.at(), d.l, offers, d.commit(offers...))
		if d.l.Region("eu").Offered == d.l.Current().Version {
			t.Fatalf("teams with a share of %s: the rules were offered", teamShare)
		}
		d.sync("eu", uses(greedy(bob)))
		d.round()
		if have := has(d.ops, func(a ledger.Assign) bool { return a.Key == bob }); have != wantLease {
			t.Errorf("teams with a share of %s: a new user gets a lease: have %t, want %t", teamShare, have, wantLease)
		}
	}
}
