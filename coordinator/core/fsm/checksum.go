package fsm

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
)

// From quota.EnforcementVersion on, an entry has the format 2. Its first field says so, and its last four bytes are the
// CRC-32C of all bytes before them. Either mark needs the other, so no single fault turns it into an entry of format 1.

const checkedFormat = 2

// ErrChecksum means that an entry has changed since its leader wrote it.
var ErrChecksum = errors.New("the entry is damaged: its checksum is wrong")

var (
	checkedHead = []byte{0x08, checkedFormat} // the field format
	castagnoli  = crc32.MakeTable(crc32.Castagnoli)
)

// Check returns ErrChecksum if an entry has a checksum, and that is wrong. It does not decode the entry.
func Check(entry []byte) error {
	if bytes.HasPrefix(entry, checkedHead) && !fitsChecksum(entry) {
		return ErrChecksum
	}
	return nil
}

// fitsChecksum reports whether an entry ends with the checksum that it would have with the right head.
func fitsChecksum(entry []byte) bool {
	end := len(entry) - crc32.Size
	return end >= len(checkedHead) && binary.LittleEndian.Uint32(entry[end:]) == checksumOf(entry)
}

// writeChecksum fills in the last field of an entry.
func writeChecksum(entry []byte) {
	binary.LittleEndian.PutUint32(entry[len(entry)-crc32.Size:], checksumOf(entry))
}

func checksumOf(entry []byte) uint32 {
	head := crc32.Checksum(checkedHead, castagnoli)
	return crc32.Update(head, castagnoli, entry[len(checkedHead):len(entry)-crc32.Size])
}
