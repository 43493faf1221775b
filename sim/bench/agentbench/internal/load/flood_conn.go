package load

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	rls "github.com/envoyproxy/go-control-plane/envoy/service/ratelimit/v3"
	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
	"google.golang.org/protobuf/proto"
)

// maxStreams is a little less than an agent allows on one connection.
const maxStreams = 1000

// prefixSize is that of a gRPC message: a flag and a length.
const prefixSize = 5

// floodConn speaks just enough HTTP/2 for a flood, without flow control. A gRPC client takes as much CPU as the server,
// so it could not overload it. If the connection breaks, its checks time out.
type floodConn struct {
	conn    net.Conn
	timeout time.Duration
	writes  chan []byte
	loops   sync.WaitGroup // they end with close

	unsent, headers bytes.Buffer
	framer          *http2.Framer
	encoder         *hpack.Encoder
	fields          []hpack.HeaderField
	open            map[uint32]time.Time // the deadlines of streams
	oldest, next    uint32

	mu    sync.Mutex
	heard []verdict
	// tableSizes are the values of SETTINGS_HEADER_TABLE_SIZE that the encoder has yet to obey.
	tableSizes []uint32
}

// verdict is how a stream has ended. The code is UNKNOWN for an error.
type verdict struct {
	stream uint32
	code   rls.RateLimitResponse_Code
}

func dialFlood(addr string, timeout time.Duration) (*floodConn, error) {
	conn, err := net.DialTimeout("tcp", addr, 10*time.Second)
	if err != nil {
		return nil, fmt.Errorf("connect to %s: %w", addr, err)
	}
	c := &floodConn{conn: conn, timeout: timeout, writes: make(chan []byte, 1), oldest: 1, next: 1}
	c.open = map[uint32]time.Time{}
	c.framer = http2.NewFramer(&c.unsent, nil)
	c.encoder = hpack.NewEncoder(&c.headers)
	c.fields = []hpack.HeaderField{
		{Name: ":method", Value: "POST"},
		{Name: ":scheme", Value: "http"},
		{Name: ":authority", Value: addr},
		{Name: ":path", Value: rls.RateLimitService_ShouldRateLimit_FullMethodName},
		{Name: "te", Value: "trailers"},
		{Name: "content-type", Value: "application/grpc"},
		{Name: "grpc-timeout", Value: fmt.Sprintf("%dm", timeout.Milliseconds())},
	}
	// Writes to a buffer do not fail.
	c.unsent.WriteString(http2.ClientPreface)
	_ = c.framer.WriteSettings()
	_ = c.framer.WriteWindowUpdate(0, 1<<30)
	c.loops.Go(c.write)
	c.loops.Go(c.read)
	return c, nil
}

func (c *floodConn) send(now time.Time, r Request, traceParent string) error {
	data, err := proto.MarshalOptions{}.MarshalAppend(make([]byte, prefixSize, 128), r.message())
	if err != nil {
		return fmt.Errorf("encode request: %w", err)
	}
	binary.BigEndian.PutUint32(data[1:], uint32(len(data)-prefixSize))
	c.headers.Reset()
	for _, f := range c.fields {
		_ = c.encoder.WriteField(f)
	}
	if traceParent != "" {
		_ = c.encoder.WriteField(hpack.HeaderField{Name: "traceparent", Value: traceParent})
	}
	headers := http2.HeadersFrameParam{StreamID: c.next, BlockFragment: c.headers.Bytes(), EndHeaders: true}
	c.open[c.next] = now.Add(c.timeout)
	c.next += 2
	return errors.Join(c.framer.WriteHeaders(headers), c.framer.WriteData(headers.StreamID, true, data))
}

// flush does not wait for a server that has stopped reading.
func (c *floodConn) flush() {
	if c.unsent.Len() > 0 && len(c.writes) == 0 {
		c.writes <- bytes.Clone(c.unsent.Bytes())
		c.unsent.Reset()
	}
}

// collect counts the checks that have timed out or were answered since its last call.
func (c *floodConn) collect(now time.Time, fates *Fates) {
	for ; c.oldest < c.next && now.After(c.open[c.oldest]); c.oldest += 2 {
		if c.end(c.oldest) {
			_ = c.framer.WriteRSTStream(c.oldest, http2.ErrCodeCancel)
			fates.TimedOut++
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, v := range c.heard {
		switch {
		case !c.end(v.stream):
		case v.code == rls.RateLimitResponse_OK:
			fates.Admitted++
		case v.code == rls.RateLimitResponse_OVER_LIMIT:
			fates.Denied++
		default:
			fates.Refused++
		}
	}
	c.heard = c.heard[:0]
	for _, size := range c.tableSizes {
		c.encoder.SetMaxDynamicTableSizeLimit(size)
	}
	c.tableSizes = nil
}

func (c *floodConn) end(stream uint32) (wasOpen bool) {
	_, wasOpen = c.open[stream]
	delete(c.open, stream)
	return wasOpen
}

func (c *floodConn) write() {
	for b := range c.writes {
		_, _ = c.conn.Write(b)
	}
}

func (c *floodConn) read() {
	in := http2.NewFramer(nil, bufio.NewReaderSize(c.conn, 64<<10))
	in.SetReuseFrames()
	codes := map[uint32]rls.RateLimitResponse_Code{} // until their streams end
	for {
		frame, err := in.ReadFrame()
		if err != nil {
			return
		}
		h := frame.Header()
		if data, ok := frame.(*http2.DataFrame); ok {
			codes[h.StreamID] = overallCode(data.Data())
		}
		if settings, ok := frame.(*http2.SettingsFrame); ok {
			c.noteTableSize(settings)
		}
		isTrailers := h.Type == http2.FrameHeaders && h.Flags.Has(http2.FlagHeadersEndStream)
		if isTrailers || h.Type == http2.FrameRSTStream {
			c.mu.Lock()
			c.heard = append(c.heard, verdict{stream: h.StreamID, code: codes[h.StreamID]})
			c.mu.Unlock()
			delete(codes, h.StreamID)
		}
	}
}

func (c *floodConn) noteTableSize(settings *http2.SettingsFrame) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if size, ok := settings.Value(http2.SettingHeaderTableSize); ok {
		c.tableSizes = append(c.tableSizes, size)
	}
}

// overallCode reads the first field of a response.
func overallCode(data []byte) rls.RateLimitResponse_Code {
	const tag = 1 << 3
	if len(data) < prefixSize+2 || data[prefixSize] != tag {
		return rls.RateLimitResponse_UNKNOWN
	}
	return rls.RateLimitResponse_Code(data[prefixSize+1])
}

func (c *floodConn) close() {
	_ = c.conn.Close()
	close(c.writes)
	c.loops.Wait()
}
