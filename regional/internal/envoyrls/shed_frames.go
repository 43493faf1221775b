package envoyrls

import "encoding/binary"

// Of HTTP/2 (RFC 9113, sections 3.4, 4.1 and 6), and of gRPC's framing.
const (
	prefaceSize       = 24
	frameHeaderSize   = 9
	messagePrefixSize = 5

	dataFrame         = 0
	headersFrame      = 1
	settingsFrame     = 4
	continuationFrame = 9

	endStream  = 1
	endHeaders = 4
	padded     = 8
	priority   = 32
)

// frame is bytes that begin with a frame header.
type frame []byte

func (f frame) size() int       { return frameHeaderSize + int(binary.BigEndian.Uint32(f)>>8) }
func (f frame) kind() byte      { return f[3] }
func (f frame) flags() byte     { return f[4] }
func (f frame) stream() uint32  { return binary.BigEndian.Uint32(f[5:]) }
func (f frame) isWhole() bool   { return len(f) >= frameHeaderSize && len(f) >= f.size() }
func (f frame) payload() []byte { return f[frameHeaderSize:f.size()] }

// dataOf returns the first data frame of a stream in f and the frames after it, nil if it is not all there.
func (f frame) dataOf(stream uint32) frame {
	for ; f.isWhole(); f = f[f.size():] {
		if f.stream() == stream && f.kind() == dataFrame {
			return f
		}
	}
	return nil
}

// message returns the gRPC message of a data frame. It returns nil unless the frame has exactly one, not compressed.
func (f frame) message() []byte {
	if f == nil || f.flags()&padded != 0 || len(f.payload()) < messagePrefixSize {
		return nil
	}
	data := f.payload()
	compressed := data[0] != 0
	message := data[messagePrefixSize:]
	if compressed || int(binary.BigEndian.Uint32(data[1:])) != len(message) {
		return nil
	}
	return message
}

// leavesTable reports whether a header block changes nothing in the decoder's table (RFC 7541, section 6). Only then
// can later blocks be read without it.
func leavesTable(block []byte) bool {
	ok := true
	for ok && len(block) > 0 {
		switch first := block[0]; {
		case first&0x80 != 0: // an indexed field
			_, block, ok = cutInteger(block, 0x7f)
		case first&0x60 != 0: // a new entry, or a new size
			return false
		default:
			block, ok = cutLiteral(block)
		}
	}
	return ok
}

func cutLiteral(b []byte) (rest []byte, ok bool) {
	nameIndex, b, ok := cutInteger(b, 0x0f)
	if ok && nameIndex == 0 {
		b, ok = cutString(b)
	}
	if !ok {
		return nil, false
	}
	return cutString(b)
}

func cutString(b []byte) (rest []byte, ok bool) {
	size, b, ok := cutInteger(b, 0x7f)
	if !ok || size > uint64(len(b)) {
		return nil, false
	}
	return b[size:], true
}

// cutInteger reads a number that begins in the bits of mask.
func cutInteger(b []byte, mask byte) (n uint64, rest []byte, ok bool) {
	if len(b) == 0 {
		return 0, nil, false
	}
	if b[0]&mask != mask {
		return uint64(b[0] & mask), b[1:], true
	}
	more, size := binary.Uvarint(b[1:])
	if size <= 0 || size > binary.MaxVarintLen32 {
		return 0, nil, false
	}
	return uint64(mask) + more, b[1+size:], true
}
