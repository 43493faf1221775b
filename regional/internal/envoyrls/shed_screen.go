package envoyrls

import (
	"net"

	"github.com/quorate/quorate/regional/internal/shed"
)

// dropsPerArrival is about how many requests a screen drops for the cost of passing one on.
const dropsPerArrival = 16

// admissionQueue is what a screen needs of a shed.AdmissionQueue.
type admissionQueue interface {
	Arrive()
	Shedding() bool
	Refuses(shed.Kind) bool
}

// screen is the read buffer of a connection. Unless its queue sheds, it changes no byte. One goroutine reads it.
type screen struct {
	*refuser
	queue  admissionQueue
	buffer *readBuffer
	left   int // unread bytes of the present frame
	drops  int
	peeked call
	table  headerTable

	// hasKind says that the last headers have come with their message, which is a request of this kind.
	hasKind bool
	kind    shed.Kind
	// forTap says that the queue sheds, and was not asked about that request.
	forTap bool
}

func newScreen(c net.Conn, q admissionQueue) *screen {
	r := &refuser{Conn: c}
	return &screen{refuser: r, queue: q, buffer: newReadBuffer(r), left: prefaceSize}
}

// Read stops at the end of each frame. It blocks while the queue is full.
func (s *screen) Read(to []byte) (int, error) {
	for s.left == 0 {
		next, err := s.peekFrame()
		if err != nil {
			return 0, err
		}
		switch {
		case next.kind() != headersFrame:
			s.left = next.size()
		case s.sheds(next):
			s.drop(next)
		default:
			s.table.follow(next)
			s.queue.Arrive()
			s.left = next.size()
		}
	}
	ahead, err := s.buffer.peek(1)
	n := copy(to[:min(len(to), s.left)], ahead)
	s.buffer.discard(n)
	s.left -= n
	return n, err
}

// peekFrame returns the unread bytes, once they have a frame header and what headerTable needs of a header block.
func (s *screen) peekFrame() (frame, error) {
	ahead, err := s.buffer.peek(frameHeaderSize)
	if err != nil || frame(ahead).kind() != headersFrame {
		return ahead, err
	}
	return s.buffer.peek(min(frame(ahead).size(), frameHeaderSize+blockStartSize))
}

// sheds reports whether it has refused a request. If only the tap could refuse it, it sets forTap.
func (s *screen) sheds(headers frame) bool {
	s.forTap = false
	data := headers.dataOf(headers.stream())
	s.kind, s.hasKind = s.kindOf(data.message())
	if !s.hasKind || !s.queue.Shedding() {
		return false
	}
	twoPlainFrames := headers.flags() == endHeaders && data.flags() == endStream
	if !twoPlainFrames {
		s.forTap = true
		return false
	}
	if s.table.isChangedBy(headers.payload()) {
		s.table.countChange(s.refuser)
		s.forTap = true
		return false
	}
	refused, asked := s.refuseIf(headers.stream(), func() bool { return s.queue.Refuses(s.kind) })
	s.forTap = !asked
	return refused
}

// kindOf returns the kind of a rate limit request. ok is false for any other message.
func (s *screen) kindOf(message []byte) (kind shed.Kind, ok bool) {
	if isPlainCheck(message) { // most are, and the handler will parse them
		return shed.Check, true
	}
	// Health checks and reflection have nothing that reads as a descriptor.
	if s.peeked.read(message) != nil || len(s.peeked.request.Descriptors) == 0 {
		return kind, false
	}
	return shed.KindOf(&s.peeked.request), true
}

// drop skips the headers of a refused request. Its DATA frame still goes to gRPC, which must count it for flow control.
//
// This relies on grpc-go ignoring DATA on a stream that it has not seen opened, where RFC 9113, section 5.1, requires a
// connection error. If a release of grpc-go becomes strict, TestChecksAreRefusedEarlyAndMoneyPasses fails.
func (s *screen) drop(headers frame) {
	s.buffer.discard(headers.size())
	s.drops++
	if s.drops%dropsPerArrival == 0 {
		s.queue.Arrive()
	}
}

// screenAddr leads the tap to a request's connection, of which gRPC shows only the addresses.
type screenAddr struct {
	net.Addr
	screen *screen
}

func (s *screen) LocalAddr() net.Addr { return screenAddr{Addr: s.Conn.LocalAddr(), screen: s} }
