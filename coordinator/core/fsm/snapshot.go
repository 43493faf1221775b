package fsm

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"hash"
	"io"
	"sync"

	"github.com/hashicorp/raft"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	ledgerv1 "github.com/quorate/quorate/proto/ledger/v1"
)

// snapshot is an immutable copy of a ledger's state. Raft writes it while more entries are
// applied.
type snapshot struct {
	// state lacks the accounts and lines of the books, which Persist streams.
	state ledger.State
	// books is nil if the ledger has none. mu is the lock of the FSM, which guards it.
	books *budget.Copy
	mu    *sync.RWMutex
}

// shards copies and yields one shard of the books after the other. It holds the lock only while it copies.
func (s *snapshot) shards(yield func([]budget.Account, []budget.Line) bool) {
	for {
		s.mu.RLock()
		accounts, lines, ok := s.books.NextShard()
		s.mu.RUnlock()
		if !ok || !yield(accounts, lines) {
			return
		}
	}
}

// Persist writes the snapshot, and can be called once. After an error, raft keeps using the older ones.
func (s *snapshot) Persist(sink raft.SnapshotSink) error {
	defer s.Release()
	if s.books != nil {
		s.state.Books = new(s.books.State())
	}
	books := func(out *frameWriter) error { return writeBooksFrom(out, s.state.Books, s.shards) }
	if err := writeSnapshot(sink, s.state, books); err != nil {
		return fmt.Errorf("persist snapshot: %w", errors.Join(err, sink.Cancel()))
	}
	if err := sink.Close(); err != nil {
		return fmt.Errorf("persist snapshot: %w", err)
	}
	return nil
}

// Release ends the copy of the books. The garbage collector frees the rest.
func (s *snapshot) Release() {
	if s.books == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.books.End()
	s.books = nil
}

// writeSnapshot writes a state as a stream of records, each with its length. The last record has
// their number and their hash.
func writeSnapshot(w io.Writer, s ledger.State, books func(*frameWriter) error) error {
	buf := bufio.NewWriterSize(w, 1<<16)
	out := frameWriter{w: buf, sum: sha256.New()}
	if err := out.write(fromHeader(s)); err != nil {
		return err
	}
	for i := range s.Configs {
		if err := out.write(fromConfig(&s.Configs[i])); err != nil {
			return err
		}
	}
	for i := range s.Edits {
		if err := out.write(fromEdit(&s.Edits[i])); err != nil {
			return err
		}
	}
	for i := range s.Blocks {
		if err := out.write(fromBlock(&s.Blocks[i])); err != nil {
			return err
		}
	}
	for i := range s.Regions {
		if err := out.write(fromRegion(&s.Regions[i])); err != nil {
			return err
		}
	}
	for i := range s.Accounts {
		if err := out.write(fromAccount(&s.Accounts[i])); err != nil {
			return err
		}
	}
	for _, record := range s.Journal {
		if err := out.write(&ledgerv1.Record{Kind: &ledgerv1.Record_Journal{Journal: []byte(record)}}); err != nil {
			return err
		}
	}
	if err := books(&out); err != nil {
		return err
	}
	end := &ledgerv1.End{Records: out.records, Sha256: out.sum.Sum(nil)}
	if err := out.write(&ledgerv1.Record{Kind: &ledgerv1.Record_End{End: end}}); err != nil {
		return err
	}
	return buf.Flush()
}

// ReadSnapshot reads the stream of writeSnapshot. It returns ErrCorrupt if the bytes do not match
// their hash, and ErrFormat if this version does not know a record. It must not skip such a
// record, or the state would be incomplete (K78).
func ReadSnapshot(r io.Reader) (ledger.State, error) {
	in := frameReader{r: bufio.NewReaderSize(r, 1<<16), sum: sha256.New()}
	var s ledger.State
	for {
		records, sum := in.records, in.sum.Sum(nil)
		rec, err := in.read()
		if err != nil {
			return ledger.State{}, fmt.Errorf("record %d: %w", records, err)
		}
		if end := rec.GetEnd(); end != nil {
			if end.GetRecords() != records || !bytes.Equal(end.GetSha256(), sum) {
				return ledger.State{}, fmt.Errorf("record %d: %w: the hash of %d records does not match", records, ErrCorrupt, records)
			}
			if _, err := in.r.ReadByte(); err != io.EOF {
				return ledger.State{}, fmt.Errorf("record %d: %w: bytes after the end", records, ErrCorrupt)
			}
			return s, nil
		}
		if err := addRecord(&s, rec, records == 0); err != nil {
			return ledger.State{}, fmt.Errorf("record %d: %w", records, err)
		}
	}
}

// maxFrame bounds one record. The largest have the rules, which fit into one log entry.
const maxFrame = 2 * MaxEntryBytes

type frameWriter struct {
	w       io.Writer
	sum     hash.Hash
	records uint64
	buf     []byte
}

func (f *frameWriter) write(rec *ledgerv1.Record) error {
	body, err := proto.MarshalOptions{Deterministic: true}.MarshalAppend(f.buf[:0], rec)
	if err != nil {
		return fmt.Errorf("encode record %d: %w", f.records, err)
	}
	f.buf = body
	head := binary.AppendUvarint(nil, uint64(len(body)))
	for _, b := range [][]byte{head, body} {
		f.sum.Write(b)
		if _, err := f.w.Write(b); err != nil {
			return fmt.Errorf("write record %d: %w", f.records, err)
		}
	}
	f.records++
	return nil
}

type frameReader struct {
	r       *bufio.Reader
	sum     hash.Hash
	records uint64
}

func (f *frameReader) read() (*ledgerv1.Record, error) {
	size, err := binary.ReadUvarint(f.r)
	if err != nil {
		return nil, fmt.Errorf("%w: the stream ends without an end record: %w", ErrCorrupt, err)
	}
	if size > maxFrame {
		return nil, fmt.Errorf("%w: a record of %d bytes", ErrCorrupt, size)
	}
	// The buffer grows as bytes arrive, so that a corrupt length does not allocate much.
	var body bytes.Buffer
	if _, err := io.CopyN(&body, f.r, int64(size)); err != nil {
		return nil, fmt.Errorf("%w: the stream ends within a record: %w", ErrCorrupt, err)
	}
	f.sum.Write(binary.AppendUvarint(nil, size))
	f.sum.Write(body.Bytes())
	f.records++
	rec := &ledgerv1.Record{}
	return rec, unmarshal(body.Bytes(), rec)
}
