package ledger

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

func (d *driver) setLimitsEverywhere(op SetLimits) {
	d.Helper()
	d.must(op)
	for _, r := range d.Regions() {
		d.adopt(r.Name)
	}
}

func (d *driver) nextReset(k quota.Key) []KeyLimit {
	return []KeyLimit{{KeyLimit: quota.KeyLimit{Key: k, Reset: d.Current().Version + 1}}}
}

// Regions may have spent their standing shares just before a limit of 0 took them away.
func TestAResetForgivesNothingUnderTheOldName(t *testing.T) {
	for version, want := range map[quota.ClusterVersion]int64{
		quota.EnforcementVersion: 100, quota.FailoverVersion: 0, quota.NewestVersion: 0,
	} {
		d := foundAt(t, version, []quota.Source{{Name: "api.yaml", Text: document(100, "second", 0.9)}})
		k := userKey(t, "ann")
		zero := []KeyLimit{{KeyLimit: quota.KeyLimit{Key: k, Per: quota.Second}, Until: 1}}
		d.setLimitsEverywhere(SetLimits{Set: zero})
		reset := d.nextReset(k)
		d.setLimitsEverywhere(SetLimits{Set: reset})
		d.must(SetLimits{Remove: zero})
		if have := d.Opening(rules.Renamed(k, reset[0].Reset)).Level(d.Clock()).Floor(); have != 100 {
			t.Errorf("version %d: the new name has %d tokens, want 100", version, have)
		}
		d.must(SetLimits{Remove: reset})
		if have := d.Opening(k).Level(d.Clock()).Floor(); have != want {
			t.Errorf("version %d: the old name has %d tokens, want %d", version, have, want)
		}
		if _, err := Restore(d.Snapshot()); err != nil {
			t.Error(err)
		}
	}
}

func TestRepeatedResetsLeaveNoAccountsBehind(t *testing.T) {
	d := foundAt(t, quota.TeamsVersion, documents[0])
	for range 5 {
		d.setLimitsEverywhere(SetLimits{Set: d.nextReset(userKey(t, "ann"))})
	}
	if have := len(d.accounts.unseen); have != 3 {
		t.Errorf("have %d accounts, want those of the rule, the key and its newest name", have)
	}
	d.setLimitsEverywhere(SetLimits{Remove: d.Current().Limits})
	if have := len(d.accounts.unseen); have != 1 {
		t.Errorf("have %d accounts, want that of the rule", have)
	}
}
