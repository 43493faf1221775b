package envoyrls

import (
	"bytes"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	rls "github.com/envoyproxy/go-control-plane/envoy/service/ratelimit/v3"
	"golang.org/x/net/http2"
)

// newField is a header block that adds an entry to the table.
const newField = "\x83\x40\x01a\x01b"

func checkWith(t *testing.T, block string) []byte {
	return requestWith(t, block, asking(0, false))
}

func requestWith(t *testing.T, block string, request *rls.RateLimitRequest) []byte {
	m := marshalled(t, request)
	data := framed(func(f *http2.Framer) { f.WriteData(3, true, append([]byte{0, 0, 0, 0, byte(len(m))}, m...)) })
	return slices.Concat(headersOf(3, block, true), data)
}

// This client does not obey, so gRPC needs all of its headers.
func TestAClientIsToldOnceToDisableItsTable(t *testing.T) {
	settings := framed(func(f *http2.Framer) { f.WriteSettings(http2.Setting{ID: http2.SettingHeaderTableSize}) })
	conn := &recorded{from: strings.NewReader(http2.ClientPreface)}
	s := newScreen(conn, refusingChecks{})
	io.ReadAll(s)
	for _, step := range []struct {
		reason string
		checks int
		ready  bool
		want   []byte
	}{
		{"a few changes", toleratedChanges, true, nil},
		{"gRPC is within a header block", 1, false, nil},
		{"it has ended the block", 1, true, settings},
		{"many more changes", 3 * toleratedChanges, true, nil},
	} {
		s.ready = step.ready
		conn.to.Reset()
		check := checkWith(t, newField)
		for range step.checks {
			conn.from = bytes.NewReader(check)
			if have, _ := io.ReadAll(s); !bytes.Equal(have, check) {
				t.Fatalf("%s: gRPC reads %q, want %q", step.reason, have, check)
			}
		}
		if have := conn.to.Bytes(); !bytes.Equal(have, step.want) {
			t.Errorf("%s: the client reads %q, want %q", step.reason, have, step.want)
		}
	}
}

func TestNewFieldsAreDroppedOnlyWithoutATable(t *testing.T) {
	const toZero, to4096 = "\x20", "\x3f\xe1\x1f"
	weighted := http2.PriorityParam{Weight: 1}
	plain := func(block string) []byte { return headersOf(1, block+"\x83\x86", true) }
	enlarging := func(p http2.HeadersFrameParam) []byte {
		p.StreamID = 1
		p.BlockFragment = []byte(to4096)
		return slices.Concat(plain(toZero), framed(func(f *http2.Framer) { f.WriteHeaders(p) }))
	}
	for reason, tt := range map[string]struct {
		before []byte
		block  string
		drops  int
	}{
		"no table":                {plain(toZero), newField, 1},
		"still no table":          {slices.Concat(plain(toZero), plain("")), newField, 1},
		"the update itself":       {nil, toZero + newField, 0},
		"a small table":           {plain("\x3f\x40"), newField, 0},
		"only emptied":            {plain(toZero + to4096), newField, 0},
		"enlarged now":            {plain(toZero), to4096 + newField, 0},
		"enlarged before":         {enlarging(http2.HeadersFrameParam{}), newField, 0},
		"enlarged with padding":   {enlarging(http2.HeadersFrameParam{PadLength: 1}), newField, 0},
		"enlarged with priority":  {enlarging(http2.HeadersFrameParam{Priority: weighted}), newField, 0},
		"a second one may follow": {headersOf(1, toZero, false), newField, 0},
	} {
		before := iotest.OneByteReader(strings.NewReader(http2.ClientPreface + string(tt.before)))
		s := newScreen(&recorded{from: io.MultiReader(before, bytes.NewReader(checkWith(t, tt.block)))}, refusingChecks{})
		s.ready = true
		io.ReadAll(s)
		if s.drops != tt.drops {
			t.Errorf("%s: have %d drops, want %d", reason, s.drops, tt.drops)
		}
	}
}
