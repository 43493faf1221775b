package importer

import quoratev1 "github.com/quorate/quorate/proto/quorate/v1"

const (
	// ChunkRows and chunkBytes bound what an import sends at once. The leader holds its lock while it applies a chunk.
	ChunkRows  = 2000
	chunkBytes = 256 << 10
)

// chunk has the rows of one request, and the line of each in the file.
type chunk struct {
	rows  []*quoratev1.CustomerRow
	lines []int
	bytes int
}

func (c *chunk) isFull() bool { return len(c.rows) >= ChunkRows || c.bytes > chunkBytes }
