package ledger

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// A node that goes on alone gives out no number again that the lost nodes may have given out.
func TestRenumber(t *testing.T) {
	d := found(t)
	d.must(d.assignment("us", 60, 50*quota.Token))
	config, session := d.Current().Version, d.session("us")
	now := time.Date(2026, 1, 2, 0, 0, 0, 0, time.UTC)
	const day = 24 * 60 * 60
	d.Renumber(now)
	if have := d.Current(); have.Version != day || have.RulesVersion != 1 || len(have.Rules().Rules()) != 1 {
		t.Errorf("have configuration %d of rules %d", have.Version, have.RulesVersion)
	}
	if problem := miscounted(d.Account(userKey(t, "bob"))); problem != "" {
		t.Error(problem)
	}
	restored, err := Restore(d.Snapshot())
	if err != nil {
		t.Fatal(err)
	}
	next := &driver{TB: t, Ledger: restored}
	next.must(OpenSession{Region: "us", Incarnation: "us-1"})
	next.adopt("us")
	if have := next.session("us"); have != quota.FirstSession(day)+1 {
		t.Errorf("have session %d after %d", have, session)
	}
	if have, want := (Numbers{config, quota.FirstSession(day) + 1}).Later(now), (Numbers{config + 1_000_000, quota.FirstSession(day + 1_000_000)}); have != want {
		t.Errorf("with a clock that is behind: have %v, want %v", have, want)
	}
}

func TestANewClusterGoesOnAfterALostOne(t *testing.T) {
	d := &driver{TB: t, Ledger: New()}
	d.must(
		Found{
			Cluster: "c1", Version: quota.NewestVersion,
			Shares: quota.Shares{{Region: "us", Weight: 1}}, After: Numbers{Config: 7, Session: 9},
		},
		SetRules{Sources: documents[0]},
		OpenSession{Region: "us", Incarnation: "us-1"},
	)
	d.adopt("us")
	if d.Current().Version <= 7 || d.session("us") <= 9 {
		t.Errorf("have configuration %d and session %d", d.Current().Version, d.session("us"))
	}
	if have := d.Opening(userKey(t, "bob")).Share("us").Burst; have != quota.Whole(10) {
		t.Errorf("have a share of %v", have)
	}
}

// The majority can be lost right after a region was removed.
func TestRenumberWhileARegionLeaves(t *testing.T) {
	d := found(t)
	d.must(RemoveRegion{Region: "ap", Force: true})
	d.Renumber(time.Date(2026, 1, 2, 0, 0, 0, 0, time.UTC))
	if all := d.Regions(); len(all) != 2 || all[0].Session != nil || all[1].Session != nil {
		t.Errorf("have %v, want eu and us without sessions", all)
	}
}
