package envoyrls

import (
	"io"
	"sync"
)

const (
	// smallBufferSize holds a few dozen checks.
	smallBufferSize = 4 << 10
	// largeBufferSize is gRPC's default.
	largeBufferSize = 32 << 10
)

var largeBuffers = sync.Pool{New: func() any { return new([largeBufferSize]byte) }}

// readBuffer is a buffered reader whose size follows the traffic. An agent can have thousands of idle connections, each
// blocked in a read. So a connection borrows a large buffer only while its reads would fill the small one.
type readBuffer struct {
	from   io.Reader
	unread []byte // part of small or large
	small  []byte
	large  *[largeBufferSize]byte // nil unless borrowed
	busy   bool                   // the last read filled smallBufferSize or more
	err    error                  // of the last read, if it is not reported yet
}

func newReadBuffer(from io.Reader) *readBuffer {
	return &readBuffer{from: from, small: make([]byte, smallBufferSize)}
}

// peek returns all unread bytes, once there are at least n. n must not exceed smallBufferSize.
func (b *readBuffer) peek(n int) ([]byte, error) {
	for len(b.unread) < n {
		if err := b.err; err != nil {
			b.err = nil
			return nil, err
		}
		b.fill()
	}
	return b.unread, nil
}

// discard consumes n of the bytes that peek has returned.
func (b *readBuffer) discard(n int) { b.unread = b.unread[n:] }

// fill moves the unread bytes to the start of the buffer that suits the traffic, and reads once.
func (b *readBuffer) fill() {
	space := b.small
	if b.busy {
		if b.large == nil {
			b.large = largeBuffers.Get().(*[largeBufferSize]byte)
		}
		space = b.large[:]
	}
	kept := copy(space, b.unread)
	b.unread = space[:kept]
	if !b.busy && b.large != nil {
		largeBuffers.Put(b.large)
		b.large = nil
	}
	n, err := b.from.Read(space[kept:])
	b.unread = space[:kept+n]
	b.busy = len(b.unread) >= smallBufferSize
	b.err = err
}
