package former

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

// The files of a data directory.
const (
	logFile     = "raft.db"
	snapshotDir = "snapshots"
	pendingFile = "import.json"
)

// pending is an import that is not in the new store yet.
type pending struct {
	Import
	Folder string `json:"folder"` // for the old files
}

// Open opens the store of a data directory with open. If that is one of 271c4cd, it returns a new store that has
// only the import.
func Open(dir string, open func(dir string) (*raftboltdb.BoltStore, error), log *slog.Logger) (*raftboltdb.BoltStore, error) {
	p, err := finishMove(dir)
	if err != nil {
		return nil, fmt.Errorf("import the data of %s in %s: %w", Release, dir, err)
	}
	store, err := open(dir)
	if err != nil {
		return nil, err
	}
	old, err := Holds(dir, store)
	switch {
	case err != nil:
	case old:
		if err = beginMove(dir, store); err == nil {
			return Open(dir, open, log)
		}
	case p != nil:
		err = p.complete(dir, store, log)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("import the data of %s in %s: %w", Release, dir, err), store.Close())
	}
	return store, nil
}

// beginMove reads the old files, closes their store, and moves the log. Until then that release can still use them.
func beginMove(dir string, store *raftboltdb.BoltStore) error {
	found, err := read(dir, store)
	if err != nil {
		return fmt.Errorf("%w\nNothing was changed, and %s still runs with this directory. If the rules are the problem, correct them there. "+
			"If other nodes have the data, start this one with an empty directory", err, Release)
	}
	p := pending{found, Release}
	for n := 2; exists(filepath.Join(dir, p.Folder, logFile)) || exists(filepath.Join(dir, p.Folder, snapshotDir)); n++ {
		p.Folder = fmt.Sprintf("%s.%d", Release, n)
	}
	if err := os.MkdirAll(filepath.Join(dir, p.Folder), 0o700); err != nil {
		return err
	}
	if err := p.write(dir); err != nil {
		return err
	}
	if err := store.Close(); err != nil {
		return err
	}
	return p.move(dir, logFile)
}

// finishMove lets the snapshots follow the log. It returns nil if no import is pending.
func finishMove(dir string) (p *pending, err error) {
	data, err := os.ReadFile(filepath.Join(dir, pendingFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err == nil {
		err = json.Unmarshal(data, &p)
	}
	if err == nil && p != nil && !exists(filepath.Join(dir, logFile)) && exists(filepath.Join(dir, snapshotDir)) {
		err = p.move(dir, snapshotDir)
	}
	return p, err
}

func (p pending) complete(dir string, store *raftboltdb.BoltStore, log *slog.Logger) error {
	if err := p.Save(store); err != nil {
		return err
	}
	if err := os.Remove(filepath.Join(dir, pendingFile)); err != nil {
		return err
	}
	log.Warn("this data directory is from "+Release+
		": its rules and regions are imported once all nodes run this release, and leases are reset",
		slog.String("cluster", p.Cluster), slog.Uint64("last_entry", p.Index), slog.String("old_files", filepath.Join(dir, p.Folder)))
	return flush(dir)
}

func (p pending) write(dir string) error {
	data, err := json.Marshal(p)
	if err != nil {
		return err
	}
	path := filepath.Join(dir, pendingFile)
	if err := os.WriteFile(path+".tmp", data, 0o600); err != nil {
		return err
	}
	if err := flush(path + ".tmp"); err != nil {
		return err
	}
	return errors.Join(os.Rename(path+".tmp", path), flush(dir))
}

func (p pending) move(dir, name string) error {
	folder := filepath.Join(dir, p.Folder)
	return errors.Join(os.Rename(filepath.Join(dir, name), filepath.Join(folder, name)), flush(folder), flush(dir))
}

// flush writes a file or a directory to the disk.
func flush(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}
