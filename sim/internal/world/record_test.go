package world

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/binary"
	"encoding/gob"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/core/fsm"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/sim/internal/draw"
)

var (
	recordSeeds = flag.String("record", "", "record the Raft logs of these seeds, separated by commas")
	recordDir   = flag.String("record-dir", "../../../coordinator/core/ledger/testdata/logs", "where to write the logs")
)

// recordedLog and recordedEntry are the file format that coordinator/core/ledger/recorded_test.go describes and reads.
type recordedLog struct {
	Entries []recordedEntry
	Hash    []byte
}

type recordedEntry struct {
	Index uint64
	Data  []byte
	Hash  uint16
}

// TestRecordLogs adds the logs of some seeds to those that package ledger replays.
func TestRecordLogs(t *testing.T) {
	if *recordSeeds == "" {
		t.Skip("it records Raft logs, with -record SEED,SEED")
	}
	for text := range strings.SplitSeq(*recordSeeds, ",") {
		seed, err := strconv.ParseUint(text, 10, 64)
		if err != nil {
			t.Fatal(err)
		}
		w, err := newWorld(draw.Plan(seed, nil), seed)
		if err != nil {
			t.Fatal(err)
		}
		name := fmt.Sprintf("v%02d-seed-%d", w.truth.Version(), seed)
		writeRecording(t, name, recordRun(t, w))
	}
}

// recordRun runs a new world, and returns the log of each of its clusters. A restore founds a new cluster.
func recordRun(t *testing.T, w *World) []*recordedLog {
	t.Helper()
	var logs []*recordedLog
	var cluster *ledger.Ledger
	add := func(index uint64, b ledger.Batch) {
		if cluster != w.truth {
			cluster = w.truth
			logs = append(logs, &recordedLog{})
		}
		data, err := fsm.Encode(b)
		if err != nil {
			t.Fatal(err)
		}
		hash := cluster.Hash()
		log := logs[len(logs)-1]
		log.Entries = append(log.Entries, recordedEntry{Index: index, Data: data, Hash: binary.BigEndian.Uint16(hash[:])})
		log.Hash = hash[:]
	}
	add(1, w.log.Entry(1)) // newWorld has committed it
	w.log.Committed = func(index uint64, b ledger.Batch) {
		w.committed(index, b)
		add(index, b)
	}
	w.run()
	return logs
}

// writeRecording writes a new file, and prints its line for the list of checksums.
func writeRecording(t *testing.T, name string, logs []*recordedLog) {
	t.Helper()
	path := filepath.Join(*recordDir, name+".gob.gz")
	if _, err := os.Stat(path); err == nil {
		t.Fatalf("%s exists, and is never written again", path)
	}
	var packed bytes.Buffer
	zipper, err := gzip.NewWriterLevel(&packed, gzip.BestCompression)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(gob.NewEncoder(zipper).Encode(logs), zipper.Close()); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, packed.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	fmt.Printf("%x  %s\n", sha256.Sum256(packed.Bytes()), filepath.Base(path))
}
