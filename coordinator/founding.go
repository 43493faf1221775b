package coordinator

import (
	"fmt"
	"log/slog"

	"github.com/quorate/quorate/coordinator/backup"
	"github.com/quorate/quorate/coordinator/ledger"
)

// founding returns the first operations of a new cluster, and a function that logs that they are applied. What the
// data directories had comes before the settings, as at every later start.
func (n *Node) founding() (ops []ledger.Op, done func(), err error) {
	imported, err := n.raft.Imported()
	if err != nil {
		return nil, nil, err
	}
	c := n.cfg
	if imported == nil {
		return c.founding(), func() {
			if c.Restore != nil {
				n.log.Info("the new cluster has begun with the backup", slog.String("cluster", c.Restore.Cluster))
			}
		}, nil
	}
	if c.Restore, err = backup.Read(imported); err != nil {
		return nil, nil, fmt.Errorf("read the import from 271c4cd: %w", err)
	}
	return c.foundingWith("imported from 271c4cd"), func() {
		n.log.Warn("the rules and regions of 271c4cd are imported; leases begin anew, and the coordinators do not know what customers have used",
			slog.String("cluster", c.Restore.Cluster), slog.Int("documents", len(c.Restore.Rules)), slog.Int("regions", len(c.Restore.Regions)))
	}, nil
}
