package fsm

import (
	"bytes"
	"errors"
	"reflect"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/quorate/quorate/coordinator/core/ledger"
)

func checked(t testing.TB, b ledger.Batch) []byte {
	t.Helper()
	entry, err := Encode(b)
	if err != nil {
		t.Fatal(err)
	}
	return entry
}

func TestEveryChangedByteIsNoticed(t *testing.T) {
	want := ledger.Batch{Term: 3, At: 5, Ops: []ledger.Op{ledger.Post{Command: wholeCommand()}}}
	entry := checked(t, want)
	if _, err := Decode(entry); err != nil {
		t.Fatal(err)
	}
	for i := range entry {
		for mask := 1; mask < 256; mask++ {
			entry[i] ^= byte(mask)
			if _, err := Decode(entry); !errors.Is(err, ErrChecksum) {
				t.Fatalf("byte %d with the bits %08b changed: have %v", i, mask, err)
			}
			entry[i] ^= byte(mask)
		}
		if _, err := Decode(entry[:i]); err == nil {
			t.Fatalf("the first %d bytes are an entry", i)
		}
	}
}

func TestNothingIsAppliedFromADamagedEntryOn(t *testing.T) {
	entry := checked(t, ledger.Batch{Term: 1, Ops: []ledger.Op{ledger.Found{Cluster: "abc"}}})
	var stopped error
	f := NewStopping(func(err error) { stopped = err })
	f.Apply(&raft.Log{Index: 1, Data: bytes.Replace(entry, []byte("abc"), []byte("abd"), 1)})
	f.Apply(&raft.Log{Index: 2, Data: entry})
	if !errors.Is(stopped, ErrChecksum) || f.Last().Index != 0 {
		t.Errorf("the node has applied entry %d, and stopped with %v", f.Last().Index, stopped)
	}
}

// The fuzzer cannot guess a checksum, so each input gets the right one. Then up to four bytes in a row are changed.
func FuzzDecodeCheckedEntry(f *testing.F) {
	for i, b := range append(history(), everyOp()) {
		f.Add(checked(f, b), uint(i), []byte{1, 0x80})
	}
	f.Fuzz(func(t *testing.T, data []byte, at uint, masks []byte) {
		if len(data) < 8 {
			return
		}
		data = bytes.Clone(data)
		writeChecksum(data)
		b, err := Decode(data)
		if err != nil {
			return
		}
		entry := checked(t, b)
		if have, err := Decode(entry); err != nil || !reflect.DeepEqual(have, b) {
			t.Fatalf("have %+v, %v\nwant %+v", have, err, b)
		}
		damaged := bytes.Clone(entry)
		rest := damaged[at%uint(len(damaged)):]
		for i, mask := range masks[:min(len(masks), len(rest), 4)] {
			rest[i] ^= mask
		}
		if _, err := Decode(damaged); err == nil && !bytes.Equal(damaged, entry) {
			t.Fatalf("%x is taken for an entry, and was %x", damaged, entry)
		}
	})
}
