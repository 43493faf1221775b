package redisbucket

import (
	"errors"
	"strings"

	"github.com/redis/go-redis/v9"

	"github.com/quorate/quorate/regional/bucket"
)

// The layout is all that agents must agree on to share a Redis: the names of keys, with their
// digests and partitions, the fields of the state and the form of records. Its number is the field
// layout of the state, in a cluster of each partition's. A state without that field has layout 1.
// TestNamesOfLayout1 pins the names.
//
// A new field of the state or of a record needs no new number, if agents that do not know it stay
// correct. Every script compares the number before it writes anything. So from the moment that a
// later release raises it, these agents leave the data alone, and decide as they do without Redis.

// explainLayout turns a script's refusal of the layout into a bucket.UnknownLayout, and logs each one
// once. It returns other errors as they are.
func (s *Store) explainLayout(err error) error {
	var said redis.Error
	if !errors.As(err, &said) {
		return err
	}
	number, ok := strings.CutPrefix(said.Error(), "LAYOUT ")
	if !ok {
		return err
	}
	layout := bucket.UnknownLayout(number)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.refused != layout {
		s.refused = layout
		s.log.Error("the region's Redis is not used", "err", layout)
	}
	return layout
}
