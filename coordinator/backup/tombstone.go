package backup

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

// Tombstone is an erasure without the customer's name, from cluster version 12 on. It is a text, because tools like jq
// round numbers of 64 bits:
//
//	AT DOMAIN MARK MARK[ MARK MARK]...
//
// AT is a Unix time in microseconds. The others are hashes in hexadecimal.
type Tombstone budget.Erasure

// MarshalText implements encoding.TextMarshaler.
func (t Tombstone) MarshalText() ([]byte, error) {
	text := fmt.Appendf(nil, "%d %x", t.At, t.Domain)
	for _, mark := range t.Marks {
		text = fmt.Appendf(text, " %x", mark)
	}
	return text, nil
}

// UnmarshalText implements encoding.TextUnmarshaler.
func (t *Tombstone) UnmarshalText(text []byte) error {
	malformed := func() error { return fmt.Errorf("the tombstone %.200q is not AT DOMAIN MARK MARK", text) }
	fields := strings.Fields(string(text))
	if len(fields) < 4 || len(fields)%2 != 0 {
		return malformed()
	}
	at, err := strconv.ParseUint(fields[0], 10, 63)
	if err != nil {
		return malformed()
	}
	var hashes []uint64
	for _, field := range fields[1:] {
		hash, err := strconv.ParseUint(field, 16, 64)
		if err != nil {
			return malformed()
		}
		hashes = append(hashes, hash)
	}
	*t = Tombstone{At: quota.Micros(at), Domain: hashes[0], Marks: hashes[1:]}
	return nil
}

// checkTombstones finds a null, which JSON decodes without UnmarshalText.
func (b *Backup) checkTombstones() error {
	if slices.ContainsFunc(b.Tombstones, func(t Tombstone) bool { return len(t.Marks) == 0 }) {
		return errors.New(`one of its "tombstones" is null. Remove it, or use another copy`)
	}
	return nil
}
