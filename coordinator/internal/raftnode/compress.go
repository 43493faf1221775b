package raftnode

import (
	"net"

	"github.com/klauspost/compress/s2"
)

// An edit of large rules is one entry of megabytes. On a lossy link, it would take longer than raft waits for an
// answer, and be sent again for ever. So the dialer compresses what it sends, if both greetings offer that.

// compressedBlock is how many bytes are compressed together. Both sides must agree on it.
const compressedBlock = 64 << 10

type compressingConn struct {
	net.Conn
	to *s2.Writer
}

func compressing(c net.Conn) net.Conn {
	return compressingConn{c, s2.NewWriter(c, s2.WriterConcurrency(1), s2.WriterBlockSize(compressedBlock))}
}

func (c compressingConn) Write(b []byte) (int, error) {
	n, err := c.to.Write(b)
	if err != nil {
		return n, err
	}
	return n, c.to.Flush()
}

type decompressingConn struct {
	net.Conn
	from *s2.Reader
}

func decompressing(c net.Conn) net.Conn {
	return decompressingConn{c, s2.NewReader(c, s2.ReaderMaxBlockSize(compressedBlock))}
}

func (c decompressingConn) Read(b []byte) (int, error) { return c.from.Read(b) }
