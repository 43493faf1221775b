package planner

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// newcomer marks a sync as coming from an agent that started without its store and has the given config version.
func newcomer(config uint64) func(*quota.SyncRequest) {
	return func(r *quota.SyncRequest) {
		r.Agent = "new"
		r.Incarnation.ID = ""
		r.StoreAway = true
		r.Newcomer = true
		r.Config = config
	}
}

// withoutStore marks a sync as coming from an agent that lost its store and divides the shares by agents.
func withoutStore(agents int) func(*quota.SyncRequest) {
	return func(r *quota.SyncRequest) {
		r.StoreAway = true
		r.Agents = agents
	}
}

// syncFor syncs the given agents of eu once per second, and returns the final response.
func (d *desk) syncFor(seconds int, agents ...func(*quota.SyncRequest)) (last quota.SyncResponse) {
	for range seconds {
		d.wait(time.Second)
		for _, a := range agents {
			last = d.sync("eu", a)
		}
	}
	return last
}

func TestANewcomerGetsRulesOnlyIfNobodyReachesTheStore(t *testing.T) {
	d := newDesk(t, thousand, "eu")
	if resp := d.syncFor(20, by("eu-1"), newcomer(0)); resp.Config != nil || resp.Asleep.Joins {
		t.Errorf("beside an agent that reaches the store: have %+v", resp)
	}
	if c := d.term.Contacts(d.at())[0]; c.StoreAway || !c.Shares {
		t.Errorf("an agent with a wrong address has changed its region: %+v", c)
	}
	d.elect()
	if resp := d.syncFor(2, newcomer(0)); resp.Config != nil {
		t.Error("a new leader gives rules before it can know the other agents")
	}
	if resp := d.syncFor(5, newcomer(0)); resp.Config == nil || resp.Config.Version != d.l.Current().Version {
		t.Errorf("without any agent that reaches the store: have %+v", resp)
	}
}

func TestANewcomerGetsNoRulesInARegionThatNeverHadAny(t *testing.T) {
	d := newDesk(t, thousand, "us")
	d.commit(ledger.AddRegion{Region: "eu", Weight: 1})
	if resp := d.syncFor(20, newcomer(0)); resp.Config != nil || resp.Asleep.Joins {
		t.Errorf("have %+v", resp)
	}
}

func TestANewcomerGetsRulesAfterTheBlocks(t *testing.T) {
	d := newDesk(t, thousand, "eu")
	block := ledger.SetBlocks{Add: []quota.Key{"api|user=mal"}}
	for _, err := range d.commit(block) {
		if err != nil {
			t.Fatal(err)
		}
	}
	if resp := d.syncFor(10, newcomer(0)); resp.Config != nil {
		t.Error("it gets rules without the blocks")
	}
	withBlocks := func(r *quota.SyncRequest) {
		for i := range quota.BlockShards {
			shard, _ := d.l.Blocks().Unless(i, 0)
			r.BlockSums = append(r.BlockSums, shard.Sum)
		}
	}
	if resp := d.sync("eu", newcomer(0), withBlocks); resp.Config == nil {
		t.Error("it gets no rules with the blocks")
	}
}

func TestANewcomerJoinsWhenOthersHaveMadeRoom(t *testing.T) {
	leaving := func(r *quota.SyncRequest) { r.Leaving = true }
	for _, tt := range []struct {
		reason string
		// then runs after the old agent has used the whole share for ten seconds.
		then   func(d *desk)
		joins  bool
		agents int
	}{
		{"the other agent keeps the whole share", func(*desk) {}, false, 2},
		{"it is of a release that does not say", func(d *desk) { d.sync("eu", withoutStore(0)) }, false, 2},
		{"it has made room", func(d *desk) { d.sync("eu", withoutStore(2)) }, true, 2},
		{"it has stopped", func(d *desk) { d.sync("eu", withoutStore(1), leaving) }, true, 1},
		{"it is silent for a moment", func(d *desk) { d.syncFor(8, newcomer(d.l.Current().Version)) }, false, 2},
		{"it is silent for long", func(d *desk) { d.syncFor(12, newcomer(d.l.Current().Version)) }, true, 1},
		{"both were cut off, and the newcomer is back first", func(d *desk) { d.wait(time.Minute) }, false, 1},
		{"the region has not confirmed the newest rules", func(d *desk) {
			d.sync("eu", withoutStore(2))
			d.commit(ledger.SetRules{Sources: shareless})
		}, false, 2},
	} {
		d := newDesk(t, thousand, "eu")
		d.syncFor(10, withoutStore(1), newcomer(d.l.Current().Version))
		tt.then(d)
		have := d.sync("eu", newcomer(d.l.Current().Version)).Asleep
		if have.Joins != tt.joins || have.Agents != tt.agents {
			t.Errorf("%s: have %+v, want joins %v as one of %d", tt.reason, have, tt.joins, tt.agents)
		}
	}
}
