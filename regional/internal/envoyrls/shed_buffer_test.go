package envoyrls

import (
	"bytes"
	"io"
	"math/rand/v2"
	"slices"
	"testing"
)

// bursts delivers its data in pieces of given sizes, and records the buffer size of each read.
type bursts struct {
	data           []byte
	sizes, buffers []int
}

func (b *bursts) Read(to []byte) (int, error) {
	b.buffers = append(b.buffers, (len(to)+1023)>>10)
	if len(b.sizes) == 0 {
		return 0, io.EOF
	}
	n := copy(to, b.data[:b.sizes[0]])
	b.data = b.data[n:]
	b.sizes = b.sizes[1:]
	return n, nil
}

func TestOnlyABusyConnectionHoldsALargeBuffer(t *testing.T) {
	data := make([]byte, 100_000)
	rand.NewChaCha8([32]byte{}).Read(data)
	conn := &bursts{data: data, sizes: []int{100, 50_000, 50_000, 10_000, 100, 100}}
	b := newReadBuffer(conn)
	var have []byte
	for {
		ahead, err := b.peek(frameHeaderSize)
		if err != nil {
			break
		}
		have = append(have, ahead[:frameHeaderSize]...)
		b.discard(frameHeaderSize)
	}
	if !bytes.Equal(slices.Concat(have, b.unread, conn.data), data) {
		t.Error("the bytes have changed")
	}
	if want := []int{4, 4, 32, 32, 32, 4, 4}; !slices.Equal(conn.buffers, want) || b.large != nil {
		t.Errorf("want reads into %v KiB and the large buffer returned, have %v", want, conn.buffers)
	}
}
