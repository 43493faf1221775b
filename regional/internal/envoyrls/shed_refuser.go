package envoyrls

import (
	"bytes"
	"encoding/binary"
	"net"
	"strconv"
	"sync"

	"golang.org/x/net/http2/hpack"
)

// refusal is shedStatus as the header block of a whole response. Its fields are marked as sensitive, so that they stay
// out of the client's table, which belongs to gRPC's encoder.
var refusal = func() []byte {
	var block bytes.Buffer
	encoder := hpack.NewEncoder(&block)
	for _, f := range []hpack.HeaderField{
		{Name: ":status", Value: "200"},
		{Name: "content-type", Value: "application/grpc"},
		{Name: "grpc-status", Value: strconv.Itoa(int(shedStatus.Code()))},
		{Name: "grpc-message", Value: shedStatus.Message()},
	} {
		f.Sensitive = true
		_ = encoder.WriteField(f) // a buffer does not fail
	}
	return block.Bytes()
}()

// refuser is a connection that puts refusals between the frames that gRPC writes. It sends them before gRPC's next
// frame, or before its own next read. So no frame that clears ready can overtake a refusal, and hold it back.
type refuser struct {
	net.Conn
	unflushed bool // a refusal was queued since the last read; only the reader uses it

	mu      sync.Mutex
	pending []byte
	header  frame // the beginning of a frame header that gRPC has written
	left    int   // the bytes of payload that gRPC has yet to write
	// ready says that gRPC has ended a header block since its last settings. The first block after these may have to
	// announce the size of the table, and no frame may interrupt a block.
	ready bool
}

// refuseIf answers a stream that gRPC does not know, if sheds says so. It asks only if a refusal can follow the frame
// that gRPC is writing. The lock is held throughout, so that gRPC cannot acknowledge SETTINGS in between.
func (r *refuser) refuseIf(stream uint32, sheds func() bool) (refused, asked bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.mayInsert() {
		return false, false
	}
	if !sheds() {
		return false, true
	}
	r.unflushed = true
	r.pending = binary.BigEndian.AppendUint32(r.pending, uint32(len(refusal))<<8|headersFrame)
	r.pending = append(r.pending, endHeaders|endStream)
	r.pending = binary.BigEndian.AppendUint32(r.pending, stream)
	r.pending = append(r.pending, refusal...)
	return true, true
}

// insert queues a frame like a refusal. It reports false if none can follow the frame that gRPC is writing.
func (r *refuser) insert(f frame) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.mayInsert() {
		return false
	}
	r.unflushed = true
	r.pending = append(r.pending, f...)
	return true
}

func (r *refuser) mayInsert() bool { return r.ready && len(r.header) == 0 }

func (r *refuser) Read(to []byte) (int, error) {
	if r.unflushed {
		r.unflushed = false
		r.mu.Lock()
		err := r.flush()
		r.mu.Unlock()
		if err != nil {
			return 0, err
		}
	}
	return r.Conn.Read(to)
}

func (r *refuser) Write(b []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.pending) == 0 {
		return r.forward(b)
	}
	restOfFrame, err := r.forward(b[:min(len(b), r.left)])
	if err == nil {
		err = r.flush()
	}
	if err != nil {
		return restOfFrame, err
	}
	n, err := r.forward(b[restOfFrame:])
	return restOfFrame + n, err
}

// forward writes bytes of gRPC.
func (r *refuser) forward(b []byte) (int, error) {
	if len(b) == 0 {
		return 0, nil
	}
	n, err := r.Conn.Write(b)
	r.follow(b[:n])
	return n, err
}

// flush sends the queued refusals, unless gRPC is in the middle of a frame.
func (r *refuser) flush() error {
	if len(r.pending) == 0 || r.left > 0 {
		return nil
	}
	_, err := r.Conn.Write(r.pending)
	r.pending = r.pending[:0]
	return err
}

// follow keeps track of the frames in what gRPC has written.
func (r *refuser) follow(b []byte) {
	for len(b) > r.left {
		b = b[r.left:]
		r.left = 0
		n := min(len(b), frameHeaderSize-len(r.header))
		r.header = append(r.header, b[:n]...)
		b = b[n:]
		if len(r.header) == frameHeaderSize {
			r.beginFrame()
		}
	}
	r.left -= len(b)
}

func (r *refuser) beginFrame() {
	switch r.header.kind() {
	case settingsFrame:
		r.ready = false
	case headersFrame, continuationFrame:
		r.ready = r.header.flags()&endHeaders != 0
	}
	r.left = r.header.size() - frameHeaderSize
	r.header = r.header[:0]
}
