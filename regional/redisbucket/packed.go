package redisbucket

import (
	"encoding/binary"
	"math"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// This file writes and reads the binary formats of Lua's struct library, in little-endian order.

// shorts appends numbers in the format "H".
func (w word) shorts(numbers ...int) word {
	for _, n := range numbers {
		w = binary.LittleEndian.AppendUint16(w, uint16(n))
	}
	return w
}

// long appends a number in the format "I4".
func (w word) long(n uint32) word { return binary.LittleEndian.AppendUint32(w, n) }

// doubles appends numbers in the format "d".
func (w word) doubles(numbers ...int64) word {
	for _, n := range numbers {
		w = binary.LittleEndian.AppendUint64(w, math.Float64bits(float64(n)))
	}
	return w
}

// packedReader decodes what a script has packed. After a malformed value, isCorrupt is set and nothing is left to read.
type packedReader struct {
	rest      string
	isCorrupt bool
}

func (p *packedReader) fail() {
	p.rest = ""
	p.isCorrupt = true
}

// bytes reads n bytes. It returns false if there are fewer.
func (p *packedReader) bytes(n int) (string, bool) {
	if n < 0 || n > len(p.rest) {
		p.fail()
		return "", false
	}
	text := p.rest[:n]
	p.rest = p.rest[n:]
	return text, true
}

// number reads the format "d": a double, which must be an integer that it represents exactly.
func (p *packedReader) number() int64 {
	text, ok := p.bytes(8)
	if !ok {
		return 0
	}
	n := math.Float64frombits(binary.LittleEndian.Uint64([]byte(text)))
	if n != math.Trunc(n) || math.Abs(n) > float64(quota.MaxTokens) {
		p.fail()
		return 0
	}
	return int64(n)
}

func (p *packedReader) tokens() quota.Tokens { return quota.Tokens(p.number()) }
func (p *packedReader) micros() quota.Micros { return quota.Micros(p.number()) }

// text reads the format "I4c0": a string that follows its length.
func (p *packedReader) text() string {
	length, ok := p.bytes(4)
	if !ok {
		return ""
	}
	text, _ := p.bytes(int(binary.LittleEndian.Uint32([]byte(length))))
	return text
}

// terms reads the format "s", a zero-terminated string, with a customer's terms as they end a stored hint.
func (p *packedReader) terms() usage.Terms {
	text, _ := p.bytes(strings.IndexByte(p.rest, 0))
	p.bytes(1)
	if text == "" {
		return usage.Terms{}
	}
	const emptyHint = "0 0 0 0 0"
	h, ok := parseHint(emptyHint + text)
	if !ok {
		p.fail()
	}
	return h.terms
}
