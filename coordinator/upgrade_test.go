package coordinator

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/internal/bubbletest"
	"github.com/quorate/quorate/coordinator/internal/rpc/adminapi"
	"github.com/quorate/quorate/coordinator/quota"
)

func TestOnlyThePreviousReleaseMixesWithThisOne(t *testing.T) {
	if quota.NewestVersion-quota.OldestVersion > 1 {
		t.Error("raise quota.OldestVersion, and delete the gates below it")
	}
}

func TestTheUpgradeIsDueADayAfterTheLastOldProcess(t *testing.T) {
	const old, missing, allNew = adminapi.Unsupported, adminapi.SupportUnknown, adminapi.Supported
	var timer upgradeTimer
	start := time.Unix(1_800_000_000, 0)
	for _, check := range []struct {
		reason string
		hour   time.Duration
		found  adminapi.Support
		want   bool
	}{
		{"a missing region may be old", 0, missing, false},
		{"all are new from now on", 30, allNew, false},
		{"one goes back", 53, old, false},
		{"all are new again", 54, allNew, false},
		{"a restart", 60, missing, false},
		{"an hour too early", 77, allNew, false},
		{"a missing region may have gone back", 78, missing, false},
		{"a day has passed", 78, allNew, true},
	} {
		if have := timer.observe(start.Add(check.hour*time.Hour), check.found, upgradeDelay); have != check.want {
			t.Errorf("%s: have %t", check.reason, have)
		}
	}
}

func TestTheLeaderRaisesTheVersionUnlessItIsHeld(t *testing.T) {
	const delay = 30 * time.Second
	for reason, tt := range map[string]struct{ setting, want quota.ClusterVersion }{
		"by default":       {0, quota.NewestVersion},
		"with the setting": {quota.OldestVersion, quota.OldestVersion},
	} {
		bubbletest.Subtest(t, reason, func(t *testing.T) {
			c := newCluster(t, 1, withDataOf(quota.OldestVersion), func(cfg *Config) {
				cfg.ClusterVersion = tt.setting
				cfg.upgradeDelay = delay
			})
			agents := []*agent{newAgent(t, c, "eu", "e1"), newAgent(t, c, "us", "u1"), newAgent(t, c, "ap", "a1")}
			versionAfter := func(d time.Duration) quota.ClusterVersion {
				for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(time.Second) {
					for _, a := range agents {
						a.must()
					}
				}
				return versions{c.leader().node}.Cluster()
			}
			agents[0].protocol = quota.OldestVersion
			if have := versionAfter(2 * delay); have != quota.OldestVersion {
				t.Fatalf("with an old agent, the version is %d", have)
			}
			agents[0].close()
			agents[0].protocol = 0
			if have := versionAfter(delay - time.Second); have != quota.OldestVersion {
				t.Fatalf("before the delay is over, the version is %d", have)
			}
			if have := versionAfter(2 * upgradePoll); have != tt.want {
				t.Errorf("after the delay, the version is %d, want %d", have, tt.want)
			}
		})
	}
}
