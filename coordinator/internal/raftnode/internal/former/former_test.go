package former

import (
	"archive/zip"
	"bytes"
	"errors"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"github.com/quorate/quorate/coordinator/backup"
)

// sample returns a copy of a data directory that the binaries of 271c4cd have written. Nothing rewrites the file.
//
// Both clusters began with us=1,eu=2, and had agents with leases. They added ap=3, gone, lost and idle, drained and
// removed gone, removed lost by force, drained idle, and refused to remove ap and us. Then three/n1 stopped, ap got
// the weight 4, and n2 and n3 took snapshots. At last both clusters got a second document.
func sample(t testing.TB, name string) string {
	t.Helper()
	all, err := zip.OpenReader("testdata/271c4cd.zip")
	must(t, err)
	defer all.Close()
	files, err := fs.Sub(all, name)
	must(t, err)
	dir := t.TempDir()
	must(t, os.CopyFS(dir, files))
	return dir
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func openBolt(dir string) (*raftboltdb.BoltStore, error) {
	return raftboltdb.NewBoltStore(filepath.Join(dir, logFile))
}

// start opens a directory as a node does, and returns its import and what was logged.
func start(t *testing.T, dir string) (Import, string) {
	t.Helper()
	var log bytes.Buffer
	store, err := Open(dir, openBolt, slog.New(slog.NewTextHandler(&log, nil)))
	must(t, err)
	defer store.Close()
	if last, err := store.LastIndex(); last != 0 || err != nil || exists(filepath.Join(dir, snapshotDir)) || exists(filepath.Join(dir, pendingFile)) {
		t.Errorf("old entries, snapshots or a pending import are left: last index %d, %v", last, err)
	}
	found, err := Load(store)
	must(t, err)
	return found, log.String()
}

// The versions and regions are those that `quoratectl regions ls` of 271c4cd has shown.
func TestRulesAndRegionsAreImportedOnce(t *testing.T) {
	for _, tt := range []struct {
		sample, documents string
		config            uint64
		ap                int64
	}{
		{"one/n1", "api.yaml plans.yaml ", 12, 3},
		{"three/n1", "api.yaml ", 11, 3},
		{"three/n2", "api.yaml plans.yaml ", 13, 4},
		{"three/n3", "api.yaml plans.yaml ", 13, 4},
	} {
		dir := sample(t, tt.sample)
		found, log := start(t, dir)
		b, err := backup.Read(found.Backup)
		must(t, err)
		var names string
		for _, d := range b.Rules {
			names += d.Name + " "
		}
		if names != tt.documents || !strings.Contains(b.Rules[0].Text, "requests_per_unit: 100}") || b.Config != tt.config || b.Session != 2 ||
			b.Cluster != found.Cluster || !maps.Equal(b.Regions, map[string]int64{"ap": tt.ap, "eu": 2, "idle": 0, "us": 1}) {
			t.Errorf("%s: have %+v", tt.sample, b)
		}
		if !strings.Contains(log, "leases are reset") {
			t.Errorf("%s: have the log %q", tt.sample, log)
		}
		if again, log := start(t, dir); again.Position != found.Position || log != "" {
			t.Errorf("%s: the second start has %+v, and logs %q", tt.sample, again.Position, log)
		}
		if kept, _ := start(t, filepath.Join(dir, Release)); kept.Position != found.Position {
			t.Errorf("%s: the old files have %+v, want %+v", tt.sample, kept.Position, found.Position)
		}
	}
}

func TestAnImportGoesOnAfterACrash(t *testing.T) {
	want, _ := start(t, sample(t, "three/n2"))
	p := pending{want, Release}
	steps := []func(dir string) error{
		func(dir string) error { return errors.Join(os.Mkdir(filepath.Join(dir, Release), 0o700), p.write(dir)) },
		func(dir string) error { return p.move(dir, logFile) },
		func(dir string) error { return p.move(dir, snapshotDir) },
		func(dir string) error {
			store, err := openBolt(dir)
			if err != nil {
				return err
			}
			return store.Close()
		},
	}
	for done := range steps {
		dir := sample(t, "three/n2")
		for _, step := range steps[:done+1] {
			must(t, step(dir))
		}
		if have, _ := start(t, dir); have.Position != want.Position || !bytes.Equal(have.Backup, want.Backup) {
			t.Errorf("after step %d: have %+v", done, have.Position)
		}
		if kept, _ := start(t, filepath.Join(dir, Release)); kept.Position != want.Position {
			t.Errorf("after step %d: the old files have %+v", done, kept.Position)
		}
	}
}

func TestASecondImportKeepsTheFilesOfTheFirst(t *testing.T) {
	dir := sample(t, "three/n1")
	first, _ := start(t, dir)
	must(t, os.Rename(filepath.Join(sample(t, "three/n2"), logFile), filepath.Join(dir, logFile)))
	must(t, os.Rename(filepath.Join(sample(t, "three/n2"), snapshotDir), filepath.Join(dir, snapshotDir)))
	if second, _ := start(t, dir); !second.After(first.Position) {
		t.Errorf("have %+v, want one after %+v", second.Position, first.Position)
	}
	if kept, _ := start(t, filepath.Join(dir, Release)); kept.Position != first.Position {
		t.Errorf("the old files have %+v, want %+v", kept.Position, first.Position)
	}
}

func TestFilesThatCannotBeReadStayWhereTheyAre(t *testing.T) {
	for _, tt := range []struct{ sample, file, from, to, says string }{
		{"one/n1", logFile, "fixed_window", "fixed_wind0w", "plans.yaml:4:"},
		{"three/n2", "snapshots/*/state.bin", "minute", "second", "CRC"},
	} {
		dir := sample(t, tt.sample)
		paths, err := filepath.Glob(filepath.Join(dir, tt.file))
		must(t, err)
		data, err := os.ReadFile(paths[0])
		must(t, err)
		must(t, os.WriteFile(paths[0], bytes.ReplaceAll(data, []byte(tt.from), []byte(tt.to)), 0o600))
		_, err = Open(dir, openBolt, slog.New(slog.DiscardHandler))
		if err == nil || !strings.Contains(err.Error(), tt.says) || !strings.Contains(err.Error(), "Nothing was changed") {
			t.Errorf("%s: have %v, want it to say %q", tt.sample, err, tt.says)
		}
		must(t, os.WriteFile(paths[0], data, 0o600))
		if found, _ := start(t, dir); found.Backup == nil {
			t.Errorf("%s: nothing is imported after the repair", tt.sample)
		}
	}
}

// Whatever the bytes, the readers return, and the state can be used.
func FuzzRead(f *testing.F) {
	store, err := openBolt(sample(f, "one/n1"))
	must(f, err)
	defer store.Close()
	var entry raft.Log
	for index := uint64(1); store.GetLog(index, &entry) == nil; index++ {
		f.Add(bytes.Clone(entry.Data))
	}
	paths, err := filepath.Glob(filepath.Join(sample(f, "three/n2"), "snapshots/*/state.bin"))
	must(f, err)
	snapshot, err := os.ReadFile(paths[0])
	must(f, err)
	f.Add(snapshot)
	f.Fuzz(func(t *testing.T, data []byte) {
		s := newState()
		_, _ = s.restore(data), s.apply(data)
		if s.addRegion("new", 1); s.weights[s.config]["new"] != 1 {
			t.Error("a region cannot be added")
		}
	})
}
