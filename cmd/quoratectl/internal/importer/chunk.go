package importer

import (
	"fmt"

	"google.golang.org/protobuf/proto"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const (
	// ChunkRows and chunkBytes limit the size of one request, because the leader holds its lock while it applies a
	// chunk.
	ChunkRows  = 2000
	chunkBytes = 256 << 10
)

// row is an encoded quoratev1.CustomerRow, with its line number in the file.
type row struct {
	encoded []byte
	line    int
}

// chunk holds the rows of one request.
type chunk struct {
	rows  []row
	bytes int
	// warnings are those of the dry run.
	warnings []*quoratev1.RowProblem
}

func (c *chunk) request() (*quoratev1.ImportCustomersRequest, error) {
	q := &quoratev1.ImportCustomersRequest{Rows: make([]*quoratev1.CustomerRow, len(c.rows))}
	for i, r := range c.rows {
		q.Rows[i] = &quoratev1.CustomerRow{}
		if err := proto.Unmarshal(r.encoded, q.Rows[i]); err != nil {
			return nil, fmt.Errorf("decode the row of line %d: %w", r.line, err)
		}
	}
	return q, nil
}

func (c *chunk) isFull() bool { return len(c.rows) >= ChunkRows || c.bytes > chunkBytes }
