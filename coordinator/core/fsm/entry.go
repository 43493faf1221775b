package fsm

import (
	"bytes"
	"errors"
	"fmt"

	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	ledgerv1 "github.com/quorate/quorate/proto/ledger/v1"
)

// Format is the format number of snapshots, and of entries without a checksum.
const Format = 1

// MaxEntryBytes bounds one log entry. A rule document that does not fit is refused before it is
// proposed.
const MaxEntryBytes = 16 << 20

var (
	// ErrFormat means that a newer version has written the bytes. Upgrade this node.
	ErrFormat = errors.New("written by a newer version of quorate; upgrade this node")
	// ErrCorrupt means that no version writes such bytes.
	ErrCorrupt = errors.New("corrupt data; restore this node's data directory from another node")
	// ErrTooLarge means that an entry exceeds MaxEntryBytes.
	ErrTooLarge = errors.New("log entry is too large")
)

// Encode returns a batch as one log entry with a checksum. It fails if an operation has no encoding, if a text
// is not UTF-8, and if the entry is larger than MaxEntryBytes.
func Encode(b ledger.Batch) ([]byte, error) {
	e := &ledgerv1.Entry{
		Format: checkedFormat, Checksum: new(uint32), Term: b.Term, AtUs: int64(b.At), StoodUs: int64(b.Stood),
	}
	for _, op := range b.Ops {
		m, err := fromOp(op)
		if err != nil {
			return nil, fmt.Errorf("encode entry: %w", err)
		}
		e.Ops = append(e.Ops, m)
	}
	out, err := proto.MarshalOptions{Deterministic: true}.Marshal(e)
	if err != nil {
		return nil, fmt.Errorf("encode entry: %w", err)
	}
	if len(out) > MaxEntryBytes {
		return nil, fmt.Errorf("encode entry of %d operations: %w: %d bytes, at most %d", len(b.Ops), ErrTooLarge, len(out), MaxEntryBytes)
	}
	writeChecksum(out)
	return out, nil
}

// Decode reads a log entry. It returns ErrFormat if the entry has anything that this version
// does not know, ErrChecksum if it is damaged, and ErrCorrupt if it is not an entry.
func Decode(data []byte) (ledger.Batch, error) {
	if err := Check(data); err != nil {
		return ledger.Batch{}, err
	}
	b, err := decode(data)
	if err != nil && !bytes.HasPrefix(data, checkedHead) && fitsChecksum(data) { // only its head is damaged
		return ledger.Batch{}, ErrChecksum
	}
	return b, err
}

func decode(data []byte) (ledger.Batch, error) {
	var e ledgerv1.Entry
	if err := unmarshal(data, &e); err != nil {
		return ledger.Batch{}, fmt.Errorf("decode entry: %w", err)
	}
	if e.GetFormat() == 0 {
		return ledger.Batch{}, fmt.Errorf("decode entry: %w: it has no format number", ErrCorrupt)
	}
	if e.GetFormat() > checkedFormat {
		return ledger.Batch{}, fmt.Errorf("decode entry: %w: format %d, this version reads up to %d",
			ErrFormat, e.GetFormat(), checkedFormat)
	}
	isChecked := bytes.HasPrefix(data, checkedHead)
	if isChecked != (e.GetFormat() == checkedFormat) || isChecked != (e.Checksum != nil) {
		return ledger.Batch{}, fmt.Errorf("decode entry: %w: its format and its checksum disagree", ErrCorrupt)
	}
	b := ledger.Batch{Term: e.GetTerm(), At: quota.Micros(e.GetAtUs()), Stood: quota.Micros(e.GetStoodUs())}
	for i, m := range e.GetOps() {
		op, err := toOp(m)
		if err != nil {
			return ledger.Batch{}, fmt.Errorf("decode operation %d of entry: %w", i, err)
		}
		b.Ops = append(b.Ops, op)
	}
	return b, nil
}
