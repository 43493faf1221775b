package backup

import (
	"errors"
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/core/budget"
)

// Line is the last booked batch of one shard of a region, from cluster version 15 on. It is a text, because tools like
// jq round numbers of 64 bits:
//
//	SHARD NUMBER ID REGION
//
// The id is in hexadecimal, and the region is a quoted Go string.
type Line budget.Position

const lineFormat = "%d %d %x %q"

// MarshalText implements encoding.TextMarshaler.
func (l Line) MarshalText() ([]byte, error) {
	return fmt.Appendf(nil, lineFormat, l.Shard, l.Number, l.Last, l.Region), nil
}

// UnmarshalText implements encoding.TextUnmarshaler.
func (l *Line) UnmarshalText(text []byte) error {
	if _, err := fmt.Sscanf(string(text), lineFormat, &l.Shard, &l.Number, &l.Last, &l.Region); err != nil {
		return fmt.Errorf("the line %.200q is not SHARD NUMBER ID REGION", text)
	}
	return nil
}

func (b *Backup) checkLines() error {
	if slices.ContainsFunc(b.Lines, func(l Line) bool { return budget.Position(l).Invalid() }) {
		return errors.New(`one of its "lines" is null or out of range. Remove it, or use another copy`)
	}
	return nil
}
