package coordinator

import (
	"fmt"
	"log/slog"

	"github.com/quorate/quorate/coordinator/backup"
	"github.com/quorate/quorate/coordinator/core/ledger"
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
				n.log.Info("initialized the new cluster from the backup", slog.String("cluster", c.Restore.Cluster))
			}
		}, nil
	}
	if c.Restore, err = backup.Read(imported); err != nil {
		return nil, nil, fmt.Errorf("read the import from 271c4cd: %w", err)
	}
	return c.foundingWith("imported from 271c4cd"), func() {
		n.log.Warn("the rules and regions of 271c4cd are imported; leases are reset, and customer usage is not carried over",
			slog.String("cluster", c.Restore.Cluster), slog.Int("documents", len(c.Restore.Rules)), slog.Int("regions", len(c.Restore.Regions)))
	}, nil
}
