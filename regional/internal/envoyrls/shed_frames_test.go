package envoyrls

import (
	"bytes"
	"io"
	"net"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
)

// recorded is a connection on which all has arrived.
type recorded struct {
	net.Conn
	from io.Reader
	to   bytes.Buffer
}

func (r *recorded) Read(b []byte) (int, error)  { return r.from.Read(b) }
func (r *recorded) Write(b []byte) (int, error) { return r.to.Write(b) }

func framed(write func(*http2.Framer)) []byte {
	var b bytes.Buffer
	write(http2.NewFramer(&b, nil))
	return b.Bytes()
}

func headersOf(stream uint32, block string, whole bool) []byte {
	return framed(func(f *http2.Framer) {
		f.WriteHeaders(http2.HeadersFrameParam{StreamID: stream, BlockFragment: []byte(block), EndHeaders: whole})
	})
}

func TestTheScreenDropsOnlyWhatGRPCCanDoWithout(t *testing.T) {
	data := func(stream uint32, last bool, compressed byte, m []byte) []byte {
		prefix := []byte{compressed, 0, 0, 0, byte(len(m))}
		return framed(func(f *http2.Framer) { f.WriteData(stream, last, append(prefix, m...)) })
	}
	check, cost := marshalled(t, asking(0, false)), marshalled(t, asking(7, false))
	known, ours := headersOf(3, "\x83\xbe", true), data(3, true, 0, check)
	for reason, tt := range map[string]struct {
		headers, then   []byte
		dropped, forTap bool
	}{
		"a check":              {known, ours, true, false},
		"behind another's":     {known, slices.Concat(data(1, true, 0, cost), ours), true, false},
		"a cost":               {known, slices.Concat(data(1, true, 0, check), data(3, true, 0, cost)), false, false},
		"a health check":       {known, data(3, true, 0, []byte("\x0a\x09ratelimit")), false, false},
		"a new header field":   {headersOf(3, "\x83\x40\x01a\x01b", true), ours, false, true},
		"the headers go on":    {headersOf(3, "\x83", false), ours, false, true},
		"the stream goes on":   {known, data(3, false, 0, check), false, true},
		"no message yet":       {known, nil, false, false},
		"half a frame":         {known, ours[:len(ours)-2], false, false},
		"a compressed message": {known, data(3, true, 1, check), false, false},
	} {
		preface := []byte(http2.ClientPreface)
		wire := slices.Concat(preface, tt.headers, tt.then)
		want := wire
		if tt.dropped {
			want = slices.Concat(preface, tt.then)
		}
		conn := &recorded{from: bytes.NewReader(wire)}
		s := newScreen(conn, refusingChecks{})
		s.ready = true
		have, _ := io.ReadAll(s)
		if !bytes.Equal(have, want) || s.forTap != tt.forTap || (conn.to.Len() > 0) != tt.dropped {
			t.Errorf("%s: gRPC reads %q, the client %q, and forTap is %t", reason, have, conn.to.Bytes(), s.forTap)
		}
		s = newScreen(&recorded{from: iotest.OneByteReader(bytes.NewReader(wire))}, refusingChecks{})
		if have, _ := io.ReadAll(s); !bytes.Equal(have, wire) {
			t.Errorf("%s: byte by byte, %q was read as %q", reason, wire, have)
		}
	}
}

// A refusal is attempted after each byte that gRPC writes. It is sent at the end of that frame, or left to the tap.
func TestARefusalInterruptsNothingAndIsNotHeldBack(t *testing.T) {
	refused := framed(func(f *http2.Framer) {
		f.WriteHeaders(http2.HeadersFrameParam{StreamID: 5, BlockFragment: refusal, EndHeaders: true, EndStream: true})
	})
	settings := framed(func(f *http2.Framer) { f.WriteSettingsAck() })
	continuation := framed(func(f *http2.Framer) { f.WriteContinuation(1, true, []byte("cd")) })
	data := framed(func(f *http2.Framer) { f.WriteData(1, false, []byte("reply")) })
	var wire []byte
	sentAt := map[int]int{0: 0} // by the offset of the attempt
	for _, f := range []struct {
		bytes     []byte
		mayFollow bool
	}{
		{data, true}, {headersOf(1, "ab", false), false}, {continuation, true},
		{settings, false}, {data, false}, {headersOf(1, "ab", true), true}, {data, true}, {settings, false},
	} {
		payload := len(wire) + frameHeaderSize
		wire = append(wire, f.bytes...)
		for at := payload; f.mayFollow && at <= len(wire); at++ {
			sentAt[at] = len(wire)
		}
	}
	for at := range len(wire) {
		want := wire
		end, possible := sentAt[at]
		if possible {
			want = slices.Concat(wire[:end], refused, wire[end:])
		}
		for size := range len(wire) {
			conn := new(recorded)
			r := &refuser{Conn: conn, ready: true}
			r.Write(wire[:at])
			accepted, _ := r.refuseIf(5, func() bool { return true })
			for part := range slices.Chunk(wire[at:], size+1) {
				if n, err := r.Write(part); n != len(part) || err != nil {
					t.Fatalf("wrote %d of %d bytes: %v", n, len(part), err)
				}
			}
			if accepted != possible || !bytes.Equal(conn.to.Bytes(), want) {
				t.Fatalf("after byte %d, in writes of %d: have %t and %q", at, size+1, accepted, conn.to.Bytes())
			}
		}
	}
}

// A real decoder has the same table after each block that leavesTable accepts.
func FuzzLeavesTable(f *testing.F) {
	long := "\x04\x7f\x01" + strings.Repeat("@", 128)
	for block, want := range map[string]bool{
		string(refusal): true, "\x83\xbe": true, long: true, "\x00\x01@\x01@": true,
		long + "\x41\x01a": false, "\x20": false, "\x04\x05a": false, "\xff": false,
	} {
		if leavesTable([]byte(block)) != want {
			f.Errorf("%q: want %t", block, want)
		}
		f.Add([]byte(block))
	}
	f.Fuzz(func(t *testing.T, block []byte) {
		d := hpack.NewDecoder(4096, nil)
		d.DecodeFull([]byte("\x40\x03own\x00"))
		if _, err := d.DecodeFull(block); !leavesTable(block) || err != nil {
			return
		}
		if newest, err := d.DecodeFull([]byte("\xbe")); err != nil || newest[0].Name != "own" {
			t.Errorf("after %q the newest entry is %v, %v", block, newest, err)
		}
	})
}
