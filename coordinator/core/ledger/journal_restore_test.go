package ledger

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
)

// restarted returns another node, which has loaded a snapshot of this one.
func (d *driver) restarted() *driver {
	d.Helper()
	restored, err := Restore(d.Snapshot())
	if err != nil {
		d.Fatal(err)
	}
	return &driver{TB: d.TB, Ledger: restored, now: d.now}
}

// foundBeforeRegions returns a cluster whose regions have not started, so that it still has its initial configuration.
func foundBeforeRegions(t *testing.T, version quota.ClusterVersion) *driver {
	d := &driver{TB: t, Ledger: New()}
	shares := quota.Shares{{Region: "eu", Weight: 1}, {Region: "us", Weight: 1}}
	d.must(Found{Cluster: "c1", Shares: shares, Version: version})
	return d
}

func TestAnUpgradeAfterASnapshotIgnoresTheInitialConfiguration(t *testing.T) {
	d := foundBeforeRegions(t, quota.TeamsVersion)
	d.must(SetRules{Sources: buckets("- 1000")}, OpenSession{Region: "eu", Incarnation: "i"})
	d.adopt("eu")
	d.passMinutes(200)
	other := d.restarted()
	for _, node := range []*driver{d, other} {
		node.must(Upgrade{Version: quota.StrictVersion})
	}
	if d.Hash() != other.Hash() {
		t.Errorf("the restarted node has the gaps %v, want %v", other.accounts.journal.gaps, d.accounts.journal.gaps)
	}
}

// anyJournalOp adds the other operations that write or read the journal to anyStep.
func anyJournalOp(t *rapid.T, l *Ledger, algorithm string) Op {
	r := rapid.SampledFrom(l.Regions()).Draw(t, "region")
	keys := someKeys(l)
	switch kind := rapid.IntRange(0, 19).Draw(t, "rare kind"); {
	case kind == 5:
		return ResetRule{Rule: "api/tenant|user"}
	case kind == 6 && r.Name != "eu":
		return RemoveRegion{Region: r.Name, Force: true}
	case kind == 7:
		return DrainRegion{Region: r.Name}
	case kind > 16 && r.Session != nil && len(keys) > 0:
		k := rapid.SampledFrom(keys).Draw(t, "key")
		return Assign{Region: r.Name, Session: r.Session.ID, Key: k, Lease: l.Opening(k).Share(r.Name)}
	}
	op, _ := anyStep(t, l, algorithm)
	return op
}

// I8, while regions start, edits expire, the journal overflows, and the cluster is upgraded.
func TestARestoredJournalGoesOnLikeTheOriginal(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		algorithm := rapid.SampledFrom([]string{"token_bucket", "sliding_window_log", "fixed_window"}).Draw(rt, "algorithm")
		d := foundBeforeRegions(t, quota.TeamsVersion)
		if rapid.Bool().Draw(rt, "regions have started") {
			d = foundAt(t, quota.TeamsVersion, anyHourlyRules(rt, algorithm))
		}
		maxBytes := rapid.SampledFrom([]int{maxJournalBytes, 4000}).Draw(rt, "bytes")
		upgradeAt := rapid.IntRange(0, 12).Draw(rt, "steps before the upgrade")
		for i := range 25 {
			op := anyJournalOp(rt, d.Ledger, algorithm)
			if i == upgradeAt {
				op = Upgrade{Version: quota.StrictVersion}
			}
			d.now += rapid.SampledFrom([]quota.Micros{1, 2000}).Draw(rt, "seconds") * quota.Second
			other := d.restarted()
			for _, node := range []*driver{d, other} {
				_ = node.do(op) // some are refused
				node.accounts.journal.trim(node.Clock(), maxBytes)
			}
			if d.Hash() != other.Hash() {
				rt.Fatalf("the hashes differ after %+v", op)
			}
			for _, k := range someKeys(d.Ledger) {
				other.accounts.journal.replays.clear() // only the leader has replayed other keys
				if digestOf(d.Opening(k)) != digestOf(other.Opening(k)) {
					rt.Fatalf("%s opens differently after %+v", k, op)
				}
			}
		}
	})
}
