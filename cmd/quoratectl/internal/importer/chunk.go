package importer

import quoratev1 "github.com/quorate/quorate/proto/quorate/v1"

const (
	// ChunkRows and chunkBytes limit the size of one request, because the leader holds its lock while it applies a
	// chunk.
	ChunkRows  = 2000
	chunkBytes = 256 << 10
)

// chunk holds the rows of one request, and their line numbers in the file.
type chunk struct {
	rows  []*quoratev1.CustomerRow
	lines []int
	bytes int
}

func (c *chunk) isFull() bool { return len(c.rows) >= ChunkRows || c.bytes > chunkBytes }
