package raftnode

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/quorate/quorate/coordinator/internal/raftnode/internal/former"
)

// Nodes that were upgraded from 271c4cd begin a new cluster, see package former. Their old logs differ: a node that
// was upgraded first has missed what the others went on to commit, and one may have lost its directory. So each
// takes the latest import of all before it joins, and any of them can be the first leader.

// maxImport bounds the import that another node sends.
const maxImport = 64 << 20

// errFormerRelease may go away: the operator upgrades one node after the other.
var errFormerRelease = errors.New("still runs " + former.Release + ": start it with this release too")

// imported guards the import in the stable store.
type imported struct {
	store raft.StableStore
	mu    sync.Mutex
	at    former.Position // of the import in the store
}

func openImported(store raft.StableStore) (*imported, error) {
	found, err := former.Load(store)
	return &imported{store: store, at: found.Position}, err
}

func (i *imported) position() former.Position {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.at
}

// keepLater stores an import if it is later than the present one.
func (i *imported) keepLater(other former.Import) error {
	i.mu.Lock()
	defer i.mu.Unlock()
	if !other.After(i.at) {
		return nil
	}
	err := other.Save(i.store)
	if err == nil {
		i.at = other.Position
	}
	return err
}

// send answers purposeImport, after the greeting.
func (i *imported) send(c net.Conn) error {
	mine, err := former.Load(i.store)
	if err != nil {
		return err
	}
	return json.NewEncoder(c).Encode(mine)
}

// takeImport fetches the import of a node that has answered with h, if it is later than this node's.
func (s *stream) takeImport(address string, h hello) error {
	mine := s.imported.position()
	if mine.Cluster != "" && h.Import.Cluster != "" && mine.Cluster != h.Import.Cluster {
		return fmt.Errorf("%w: node %s has the data of cluster %s, but this node has the data of cluster %s; "+
			"give each node its own data directory",
			ErrMismatch, h.Node, h.Import.Cluster, mine.Cluster)
	}
	if !h.Import.After(mine) {
		return nil
	}
	c, _, err := s.dial(address, hello{Purpose: purposeImport}, askTimeout)
	if err != nil {
		return err
	}
	defer c.Close()
	var theirs former.Import
	if err = c.SetDeadline(time.Now().Add(helloTimeout)); err == nil {
		err = json.NewDecoder(io.LimitReader(c, maxImport)).Decode(&theirs)
	}
	if err != nil {
		return fmt.Errorf("read its import: %w", err)
	}
	s.cfg.Logger.Info("another node has newer data from "+former.Release+", which takes precedence",
		slog.String("from", h.Node), slog.Uint64("last_entry", theirs.Index))
	return s.imported.keepLater(theirs)
}

// Imported returns the rules and regions that the nodes had under release 271c4cd, as a file for backup.Read. It
// returns nil if they had none. A new cluster must begin with them.
func (n *Node) Imported() ([]byte, error) {
	found, err := former.Load(n.bolt)
	return found.Backup, err
}
