package usage

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// WriteID identifies a write to a line that must survive a Redis failover: a reservation, a refund, or a flush of an
// agent's in-memory usage. Losing a plain charge only favours the customer, but losing a refund overbills them.
//
// The store keeps the write ID beside the write's amounts, so that both are sealed, booked or lost together. The agent
// keeps a WriteCopy of the amounts until the books have seen the write ID, and otherwise sends them the copy:
//
//	agent ────amounts and ID────► store ──batch──► books
//	  └────────── the copy, if the write ID is late ───┘
//
// A line has only one sealed batch ahead of its open entries. So a write that the store has made is booked already, is
// in one of the line's next two booked batches, or is lost for good. The books therefore park a copy for two batches,
// and charge it only if neither has its write ID. Nobody has to detect the loss of data, and an early copy is harmless.
//
// The zero value means that a write has no write ID.
type WriteID struct {
	// Series is a random id, which an agent's process draws for each line.
	Series uint64
	// Number counts the write IDs of the series, from 1.
	Number uint64
}

// IsZero reports whether there is no write ID.
func (t WriteID) IsZero() bool { return t == WriteID{} }

// maxWriteIDNumber keeps the arithmetic on write ID numbers from overflowing.
const maxWriteIDNumber = 1 << 62

func (t WriteID) Invalid() bool { return t.Series == 0 || t.Number > maxWriteIDNumber }

// WriteIDSet is some write IDs of one series.
type WriteIDSet struct {
	Series uint64
	// Bounds has the start and the exclusive end of each range of numbers, in ascending order. So 1, 4, 7, 8 stands for
	// the numbers 1, 2, 3 and 7. The list never changes.
	Bounds []uint64
}

// NewWriteIDSet returns the set with some numbers, which may be in any order.
func NewWriteIDSet(series uint64, numbers ...uint64) WriteIDSet {
	s := WriteIDSet{Series: series}
	for _, n := range slices.Sorted(slices.Values(numbers)) {
		s.Bounds = appendRange(s.Bounds, n, n+1)
	}
	return s
}

// Has reports whether a write ID is in the set.
func (s WriteIDSet) Has(t WriteID) bool {
	if s.Series != t.Series {
		return false
	}
	boundsPassed, _ := slices.BinarySearch(s.Bounds, t.Number+1)
	return boundsPassed%2 == 1
}

// Union returns the write IDs of two sets of the same series.
func (s WriteIDSet) Union(other WriteIDSet) WriteIDSet {
	all := WriteIDSet{Series: s.Series}
	first, second := s.Bounds, other.Bounds
	for len(first)+len(second) > 0 {
		if len(first) == 0 || len(second) > 0 && second[0] < first[0] {
			first, second = second, first
		}
		all.Bounds = appendRange(all.Bounds, first[0], first[1])
		first = first[2:]
	}
	return all
}

// appendRange adds a range that starts no earlier than the last one, and joins the two if they touch.
func appendRange(bounds []uint64, start, end uint64) []uint64 {
	if n := len(bounds); n > 0 && start <= bounds[n-1] {
		bounds[n-1] = max(bounds[n-1], end)
		return bounds
	}
	return append(bounds, start, end)
}

func (s WriteIDSet) Invalid() bool {
	var previous uint64
	for _, bound := range s.Bounds {
		if bound <= previous {
			return true
		}
		previous = bound
	}
	return s.Series == 0 || len(s.Bounds)%2 != 0
}

// bytes is about what a message needs for the set.
func (s WriteIDSet) bytes() int { return KeyBytes("") + 4*len(s.Bounds) }

// WriteCopy is an agent's copy of what a write with a write ID has added to a line.
type WriteCopy struct {
	WriteID WriteID
	Shard   int
	// Entries never change.
	Entries []Entry
	// Reverses is 0, unless the copy is a reversal. Then it is the number of another write ID of the series, whose call
	// the agent has abandoned without learning whether the store ran it. Entries are the opposite of that call's
	// amounts, and are charged only if a batch brings that write ID. Either way, the call costs the customer nothing.
	Reverses uint64
	// Age is how long before this message the write was made.
	Age quota.Micros
}

// Reversed returns the write ID of the call that a reversal undoes.
func (c *WriteCopy) Reversed() WriteID { return WriteID{c.WriteID.Series, c.Reverses} }

// copyOverhead is about the memory that a copy needs besides its entries.
const copyOverhead = 112

// Bytes is about the memory that the copy needs, which is more than its size in a message.
func (c *WriteCopy) Bytes() int { return copyOverhead + EntriesBytes(c.Entries) }
