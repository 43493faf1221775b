package former

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

// Import is what a node has of a cluster of that release. The zero value is nothing.
type Import struct {
	Position
	// Backup is a file for backup.Read.
	Backup json.RawMessage `json:"backup,omitempty"`
}

// Position is the last entry that a node had of the old log.
type Position struct {
	Cluster string `json:"cluster"`
	Term    uint64 `json:"term"`
	Index   uint64 `json:"index"`
}

// After reports whether p is more up to date than q, as in an election. The last of all nodes has every committed entry.
func (p Position) After(q Position) bool {
	return cmp.Or(cmp.Compare(p.Term, q.Term), cmp.Compare(p.Index, q.Index)) > 0
}

const keyImport = "quorate/import"

// Load returns the import in a store.
func Load(store raft.StableStore) (Import, error) {
	var i Import
	data, err := store.Get([]byte(keyImport))
	if err == nil {
		err = json.Unmarshal(data, &i)
	}
	if err != nil && !errors.Is(err, raftboltdb.ErrKeyNotFound) {
		return Import{}, fmt.Errorf("read the import from %s: %w", Release, err)
	}
	return i, nil
}

// Save replaces the import in a store.
func (i Import) Save(store raft.StableStore) error {
	data, err := json.Marshal(i)
	if err == nil {
		err = store.Set([]byte(keyImport), data)
	}
	if err != nil {
		return fmt.Errorf("write the import from %s: %w", Release, err)
	}
	return nil
}
