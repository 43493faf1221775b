package raftnode

import (
	"errors"
	"fmt"

	"github.com/hashicorp/raft"
)

// ErrDamaged means that an entry of the node's log is not what was stored. The node stops, so that it neither applies
// the entry nor sends it to others.
var ErrDamaged = errors.New("the log is damaged")

// checkEntry returns ErrDamaged unless an entry is one that a leader can have written.
func (c Config) checkEntry(l *raft.Log) error {
	var err error
	switch {
	case l.Type == raft.LogCommand && c.CheckEntry != nil:
		err = c.CheckEntry(l.Data)
	case l.Type == raft.LogCommand, l.Type == raft.LogConfiguration:
	case len(l.Data) > 0 || l.Type != raft.LogNoop && l.Type != raft.LogBarrier: // raft would skip it
		err = fmt.Errorf("it has the type %s and %d bytes", l.Type, len(l.Data))
	}
	return damaged(l.Index, err)
}

func damaged(index uint64, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%w: log entry %d: %w", ErrDamaged, index, err)
}

// checkLog checks the entries that a node will apply after a start. Raft would panic at one that it cannot read.
func (c Config) checkLog(logs raft.LogStore, snaps raft.SnapshotStore) error {
	first, errFirst := logs.FirstIndex()
	last, errLast := logs.LastIndex()
	snapshots, errList := snaps.List()
	if err := errors.Join(errFirst, errLast, errList); err != nil {
		return fmt.Errorf("%w: %w", ErrDataDir, err)
	}
	if len(snapshots) > 0 {
		first = max(first, snapshots[0].Index+1)
	}
	for index := max(first, 1); index <= last; index++ {
		var l raft.Log
		if err := logs.GetLog(index, &l); err != nil {
			return damaged(index, err)
		}
		if l.Index != index {
			return damaged(index, fmt.Errorf("it has the index %d", l.Index))
		}
		if err := c.checkEntry(&l); err != nil {
			return err
		}
	}
	return nil
}

// checkSent stops the node if it is about to send a damaged entry. The followers would store it, and stop too.
func (n *Node) checkSent(entries []*raft.Log) error {
	for _, l := range entries {
		if err := n.cfg.checkEntry(l); err != nil {
			n.fail(err)
			return err
		}
	}
	return nil
}
