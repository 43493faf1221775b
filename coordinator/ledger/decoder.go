package ledger

import (
	"encoding/binary"

	"github.com/quorate/quorate/coordinator/quota"
)

// decoder reads what the functions of hash.go append. After an error it returns zeros, so callers check only isDone.
type decoder struct {
	rest   string
	failed bool
}

// isDone reports whether all was read without an error.
func (d *decoder) isDone() bool { return !d.failed && d.rest == "" }

// require fails unless ok, which it returns.
func (d *decoder) require(ok bool) bool {
	if !ok {
		d.failed = true
		d.rest = ""
	}
	return ok
}

func (d *decoder) uint() uint64 {
	n, size := binary.Uvarint([]byte(d.rest[:min(len(d.rest), binary.MaxVarintLen64)]))
	if !d.require(size > 0) {
		return 0
	}
	d.rest = d.rest[size:]
	return n
}

// int undoes the zigzag encoding of binary.AppendVarint.
func (d *decoder) int() int64 {
	n := d.uint()
	return int64(n>>1) ^ -int64(n&1)
}

func (d *decoder) micros() quota.Micros { return quota.Micros(d.int()) }

func (d *decoder) bool() bool {
	n := d.uint()
	return d.require(n <= 1) && n == 1
}

// length reads that of a text or a list. Each item takes at least a byte, so a damaged length cannot allocate much.
func (d *decoder) length() int {
	n := d.uint()
	if !d.require(n <= uint64(len(d.rest))) {
		return 0
	}
	return int(n)
}

func (d *decoder) text() string {
	n := d.length()
	text := d.rest[:n]
	d.rest = d.rest[n:]
	return text
}
