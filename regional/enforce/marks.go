package enforce

import (
	"context"
	"time"
)

// Mark is the idempotency record of a settlement: see package settle. Agents of different releases share marks, so
// their form never changes. It is for quorate's own use.
type Mark struct {
	// Name is a digest of the settlement's id, and Value says which attempt has written the mark.
	Name, Value string
	// Partition is SharedMark, or the partition of a Redis Cluster whose keys the mark is written with.
	Partition int
}

// SharedMark is the Partition of a mark whose place depends on its name alone. In a store with one partition, all marks
// are shared.
const SharedMark = -1

// IsZero reports whether there is no mark.
func (m Mark) IsZero() bool { return m.Name == "" }

// A store keeps a mark for MarkLife, or until so many later ones have come.
const (
	MarkLife          = 24 * time.Hour
	MarksPerRegion    = 300_000
	MarksPerPartition = 18_000
)

// Marks is the part of a region's store that knows what was settled. It is safe for concurrent use.
type Marks interface {
	// Mark stores each mark unless its name has one in that place, and returns the values that the names have now. After
	// an error, any of them may be stored.
	Mark(ctx context.Context, marks []Mark) (first []string, err error)
	// Partitions returns into how many parts the keys are divided, at most 64. A key is in the partition
	// usage.ShardOf(key) % Partitions(), and one atomic step reaches only one partition.
	Partitions() int
}
