package redisbucket

import (
	"errors"
	"strings"

	"github.com/redis/go-redis/v9"

	"github.com/quorate/quorate/regional/bucket"
)

// The layout is the schema of the data in Redis: key names, their digests and partitions, the fields of the region's
// state hash, and the format of records. Agents of different releases share a Redis during an upgrade, so the schema
// has a version. It is the field layout of the state hash (in a Redis Cluster, of each partition's), and 1 if that is
// missing. TestNamesOfLayout1 pins the key names.
//
// A new field of the state or of a record needs no new number, if agents that do not know it stay
// correct. Every script compares the number before it writes anything. So from the moment that a
// later release raises it, these agents leave the data alone, and decide as they do without Redis.
//
// Stored data can have layout 2, with write IDs and charge logs, or layout 3, with chunks of write IDs. Both are valid
// as they are, and no script raises the number to either.
//
// Layout 4 adds holds and the ids of plans, for cluster version 15. An older agent would bill a hold, and discard an
// entry with a plan as corrupt. A script raises the number before it writes either, so no replica or snapshot has one
// without the other. All earlier data stays valid.
//
// Layout 5 adds the held amount to hints, for cluster version 16. An older agent would take such a hint for none, and
// so for no usage. The first one raises the number, and all earlier data stays valid.
//
// Release 271c4cd is older than layout 1. Its state names no region, and its records are hashes. Its
// configuration is kept. Its incarnation ends, as if the server had lost the buckets.

// replacedOldData reports whether a reply of incarnate.lua says that an incarnation has taken the
// place of data from before layout 1. If so, it logs a warning.
func (s *Store) replacedOldData(reply []any) bool {
	replaced := reply[1] == int64(2)
	if replaced {
		s.log.Warn("Redis holds data from release 271c4cd: its rules are kept, "+
			"and leases and buckets are reset once; stop all agents of that release in this region",
			"incarnation", reply[0], "before", reply[2])
	}
	return replaced
}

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
