package former

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"github.com/quorate/quorate/coordinator/backup"
)

// Release names the release whose data this package reads.
const Release = "271c4cd"

// keyOfRelease is a key of the stable store that only that release writes.
const keyOfRelease = "quorate/initial-cluster"

// Holds reports whether the store of a data directory is one of that release.
func Holds(dir string, store *raftboltdb.BoltStore) (bool, error) {
	if _, err := store.Get([]byte(keyOfRelease)); errors.Is(err, raftboltdb.ErrKeyNotFound) {
		return false, nil
	} else if err != nil {
		return false, err
	}
	// The command recover of release 0.1.0 can have made it one of its own. Then the members name their directories.
	_, all, err := snapshots(dir)
	return len(all) == 0 || !slices.ContainsFunc(all[0].Configuration.Servers, func(s raft.Server) bool {
		return strings.Contains(string(s.ID), "/")
	}), err
}

// snapshots lists the snapshots in a data directory, the newest first.
func snapshots(dir string) (raft.SnapshotStore, []*raft.SnapshotMeta, error) {
	store, err := raft.NewFileSnapshotStore(dir, 3, io.Discard)
	if err != nil {
		return nil, nil, err
	}
	all, err := store.List()
	return store, all, err
}

// read returns what a data directory has. Entries that were not committed count too: their outcome was unknown.
func read(dir string, logs raft.LogStore) (Import, error) {
	s, at := newState(), Position{}
	store, all, err := snapshots(dir)
	if err != nil {
		return Import{}, err
	}
	if len(all) > 0 {
		at.Term, at.Index = all[0].Term, all[0].Index
		if err := restore(s, store, all[0].ID); err != nil {
			return Import{}, fmt.Errorf("snapshot %s: %w", all[0].ID, err)
		}
	}
	last, err := logs.LastIndex()
	if err != nil {
		return Import{}, err
	}
	for index := at.Index + 1; index <= last; index++ {
		var entry raft.Log
		if err = logs.GetLog(index, &entry); err == nil && entry.Type == raft.LogCommand {
			err = s.apply(entry.Data)
		}
		if err != nil {
			return Import{}, fmt.Errorf("log entry %d: %w", index, err)
		}
		at.Term, at.Index = entry.Term, index
	}
	if at.Cluster = s.cluster; at.Cluster == "" { // it was never founded
		return Import{}, nil
	}
	b := backup.Backup{Format: backup.Format, Cluster: s.cluster, Config: s.config, Session: s.sessions, Regions: s.weights[s.config], Rules: s.documents}
	text, err := b.Encode(Release)
	if err == nil {
		_, err = backup.Read(text)
	}
	return Import{at, text}, err
}

func restore(s *state, store raft.SnapshotStore, id string) error {
	_, file, err := store.Open(id) // checks its CRC
	if err != nil {
		return err
	}
	defer file.Close()
	data, err := io.ReadAll(file)
	if err != nil {
		return err
	}
	return s.restore(data)
}
