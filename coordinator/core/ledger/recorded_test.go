package ledger_test

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/binary"
	"encoding/gob"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/quorate/quorate/coordinator/core/fsm"
	"github.com/quorate/quorate/coordinator/core/ledger"
)

// testdata/logs has Raft logs that simulations of a release have written, at every cluster version. They keep the
// meaning of stored entries fixed, also of those that no leader writes any more. A file's name begins with the version
// at which its log begins, and a second version is the one to which it is upgraded midway. The files tests-*
// have the entries that tests of this package applied in release 0.12.0, for edits that no simulation makes.
//
// A recording is never written again. If it replays to another state, so does a user's data directory: fix the code.
// A release adds its own with this command, and appends the lines that it prints to SHA256SUMS:
//
//	go test ./sim/internal/world -v -run TestRecordLogs -record SEED,SEED
const recordings = "testdata/logs"

// recordedLog is the log of one cluster. A file is a gzipped gob of several, because each restore founds a new cluster.
type recordedLog struct {
	Entries []recordedEntry
	// Hash is the state hash after the last entry.
	Hash []byte
}

type recordedEntry struct {
	Index uint64
	Data  []byte
	// Hash is the start of the state hash after the entry. It shows where a replay begins to differ.
	Hash uint16
}

func TestRecordedLogsReplayToTheSameState(t *testing.T) {
	for name, checksum := range recordedChecksums(t) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, log := range readRecording(t, name, checksum) {
				replay(t, log)
			}
		})
	}
}

func TestEveryRecordingHasAChecksum(t *testing.T) {
	paths, err := filepath.Glob(filepath.Join(recordings, "*.gob.gz"))
	if err != nil {
		t.Fatal(err)
	}
	if checksums := recordedChecksums(t); len(paths) != len(checksums) {
		t.Errorf("have %d recordings, and %d checksums", len(paths), len(checksums))
	}
}

// replay applies a log. Before an upgrade and at the end, it goes on from a snapshot, as a restarted node does.
func replay(t *testing.T, log recordedLog) {
	t.Helper()
	f := fsm.NewStopping(func(err error) { t.Fatal(err) })
	for _, e := range log.Entries {
		if upgrades(t, e) {
			f = restarted(t, f)
		}
		f.Apply(&raft.Log{Index: e.Index, Data: e.Data})
		hash := f.Last().Hash
		if have := binary.BigEndian.Uint16(hash[:]); have != e.Hash {
			batch, _ := fsm.Decode(e.Data)
			t.Fatalf("after entry %d, the hash begins with %04x, want %04x: %+v", e.Index, have, e.Hash, batch)
		}
	}
	if have := restarted(t, f).Last().Hash; !bytes.Equal(have[:], log.Hash) {
		t.Errorf("have the final hash %x, want %x", have, log.Hash)
	}
}

func upgrades(t *testing.T, e recordedEntry) bool {
	t.Helper()
	batch, err := fsm.Decode(e.Data)
	if err != nil {
		t.Fatalf("entry %d: %v", e.Index, err)
	}
	return slices.ContainsFunc(batch.Ops, func(op ledger.Op) bool {
		_, ok := op.(ledger.Upgrade)
		return ok
	})
}

// restarted returns a new FSM with a snapshot of f.
func restarted(t *testing.T, f *fsm.FSM) *fsm.FSM {
	t.Helper()
	snapshot, err := f.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	var stored memorySink
	if err := snapshot.Persist(&stored); err != nil {
		t.Fatal(err)
	}
	restored := fsm.NewStopping(func(err error) { t.Fatal(err) })
	if err := restored.Restore(&stored); err != nil {
		t.Fatalf("after entry %d: %v", f.Last().Index, err)
	}
	if have, want := restored.Last(), f.Last(); have != want {
		t.Fatalf("a snapshot restores to %x, want %x", have, want)
	}
	return restored
}

type memorySink struct{ bytes.Buffer }

func (*memorySink) ID() string    { return "" }
func (*memorySink) Cancel() error { return nil }
func (*memorySink) Close() error  { return nil }

// recordedChecksums returns the SHA-256 of each recording, by the name of its file.
func recordedChecksums(t *testing.T) map[string]string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(recordings, "SHA256SUMS"))
	if err != nil {
		t.Fatal(err)
	}
	checksums := map[string]string{}
	for line := range strings.Lines(string(text)) {
		checksum, name, _ := strings.Cut(strings.TrimSpace(line), "  ")
		checksums[name] = checksum
	}
	return checksums
}

func readRecording(t *testing.T, name, checksum string) (logs []recordedLog) {
	t.Helper()
	packed, err := os.ReadFile(filepath.Join(recordings, name))
	if err != nil {
		t.Fatal(err)
	}
	if have := fmt.Sprintf("%x", sha256.Sum256(packed)); have != checksum {
		t.Fatalf("have the checksum %s, want %s; a recording never changes, so get it back from git", have, checksum)
	}
	unpacked, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		t.Fatal(err)
	}
	if err := gob.NewDecoder(unpacked).Decode(&logs); err != nil {
		t.Fatal(err)
	}
	if len(logs) == 0 {
		t.Fatal("the recording has no log")
	}
	return logs
}
