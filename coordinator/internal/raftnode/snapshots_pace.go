package raftnode

import (
	"context"
	"log/slog"
	"math"
	"time"

	"github.com/hashicorp/raft"
)

// maxSnapshotDelay bounds how long after a snapshot the next one is held back. Erased customers leave the disk only
// with later snapshots. An idle leader writes one entry a second, so it needs longer than this for the default
// threshold, and the delay never makes an erasure slower than it is there.
const maxSnapshotDelay = time.Hour

// snapshotPace keeps a large state from being written out again after a few small entries.
type snapshotPace struct {
	// id is that of the newest snapshot.
	id string
	// The next snapshot is held back until the log has got untilBytes since the node started, or until untilTime.
	untilBytes int64
	untilTime  time.Time
}

// holdsBack takes the newest snapshot and the bytes appended so far, and reports whether the next snapshot should wait.
func (p *snapshotPace) holdsBack(now time.Time, newest raft.SnapshotMeta, appended int64) bool {
	if newest.ID != p.id {
		*p = snapshotPace{id: newest.ID, untilBytes: appended + newest.Size, untilTime: now.Add(maxSnapshotDelay)}
	}
	return appended < p.untilBytes && now.Before(p.untilTime)
}

// paceSnapshots suspends raft's threshold of entries while the next snapshot should wait, until ctx ends. It looks
// twice as often as raft does. Snapshots for Config.SnapshotBytes do not depend on that threshold.
func (n *Node) paceSnapshots(ctx context.Context, snaps raft.SnapshotStore, log *meteredLog) {
	pace := snapshotPace{id: newestSnapshot(snaps).ID} // its age is unknown, so it holds nothing back
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(n.cfg.SnapshotInterval / 2):
		}
		threshold := n.cfg.SnapshotThreshold
		if pace.holdsBack(time.Now(), newestSnapshot(snaps), log.appended.Load()) {
			threshold = math.MaxUint64
		}
		if err := n.reload(func(c *raft.ReloadableConfig) { c.SnapshotThreshold = threshold }); err != nil {
			n.cfg.Logger.Warn("cannot change the snapshot threshold", slog.Any("error", err))
		}
	}
}

// newestSnapshot returns the zero value if no snapshot can be found.
func newestSnapshot(snaps raft.SnapshotStore) raft.SnapshotMeta {
	all, err := snaps.List()
	if err != nil || len(all) == 0 {
		return raft.SnapshotMeta{}
	}
	return *all[0]
}
