package raftnode

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/internal/bubbletest"
)

// Far fewer entries than SnapshotThreshold have ten times SnapshotBytes. A follower that misses them gets a snapshot.
func TestLargeEntriesDoNotFillTheDisk(t *testing.T) {
	bubbletest.Run(t, testLargeEntriesDoNotFillTheDisk)
}

func testLargeEntriesDoNotFillTheDisk(t *testing.T) {
	const entryBytes, snapshotBytes = 64 << 10, 1 << 20
	c := newCluster(t, 3, func(cfg *Config) {
		cfg.SnapshotBytes, cfg.SnapshotThreshold, cfg.SnapshotInterval = snapshotBytes, 4096, time.Hour
	})
	away, entry := c.followers(c.leader())[0], strings.Repeat("x", entryBytes)
	_ = c.stop(away)
	bounded := func() bool {
		for _, m := range c.followers(away) {
			first, _ := m.node.bolt.FirstIndex()
			if last, _ := m.node.bolt.LastIndex(); last-first > 2*snapshotBytes/entryBytes {
				return false
			}
		}
		return true
	}
	for range 10 * snapshotBytes / entryBytes {
		c.propose(entry)
		eventually(t, "the logs are short", bounded)
	}
	file, err := os.Stat(filepath.Join(c.leader().cfg.DataDir, LogFile))
	if err != nil || file.Size() > 8*snapshotBytes { // the file grows in powers of two
		t.Errorf("have %d bytes, %v", file.Size(), err)
	}
	c.start(away)
	c.agree("[" + entry + "]")
}
