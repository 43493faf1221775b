package raftnode

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/quorate/quorate/coordinator/internal/bubbletest"
)

func TestASnapshotWaitsForAsManyBytesAsTheLastOrForAnHour(t *testing.T) {
	pace := snapshotPace{id: "old"}
	for _, step := range []struct {
		reason   string
		minute   int64
		newest   string
		appended int64
		waits    bool
	}{
		{"the snapshot is from before the start", 0, "old", 0, false},
		{"a snapshot was taken", 1, "a", 500, true},
		{"the entries since then are smaller", 2, "a", 1499, true},
		{"they are as large", 3, "a", 1500, false},
		{"the next one was taken", 4, "b", 1500, true},
		{"it is nearly an hour old", 63, "b", 1600, true},
		{"it is an hour old", 64, "b", 1600, false},
	} {
		newest := raft.SnapshotMeta{ID: step.newest, Size: 1000}
		if have := pace.holdsBack(time.Unix(60*step.minute, 0), newest, step.appended); have != step.waits {
			t.Errorf("%s: waits is %v", step.reason, have)
		}
	}
}

func TestOnlyTheDefaultThresholdWaitsForALargeState(t *testing.T) {
	for setting, want := range map[uint64]uint64{0: math.MaxUint64, 4096: 4096} {
		test := func(t *testing.T) {
			c := newCluster(t, 1, func(cfg *Config) { cfg.SnapshotThreshold = setting })
			large := strings.Repeat("x", 10_000)
			c.propose(large)
			node := c.leader().node
			if err := node.raft.Snapshot().Error(); err != nil {
				t.Fatal(err)
			}
			expectAfter := func(entry string, want uint64) {
				c.propose(entry)
				time.Sleep(node.cfg.SnapshotInterval)
				if have := node.raft.ReloadableConfig().SnapshotThreshold; have != want {
					t.Errorf("setting %d: after %d bytes the threshold is %d, want %d", setting, len(entry), have, want)
				}
			}
			expectAfter("small", want)
			expectAfter(large+large, 4096)
		}
		t.Run(fmt.Sprint(setting), func(t *testing.T) { bubbletest.Run(t, test) })
	}
}
