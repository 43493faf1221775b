package webapi

import (
	"errors"
	"io"
	"net/http"
	"strings"
)

// The most parts that a request may have: its rows, keys and other fields together. The largest valid requests have
// fewer. A request takes memory for each part, however few bytes it has.
const (
	MostParts         = 250_000
	MostPartsOfBlocks = 400_000
)

// ErrParts means that a request has too many parts.
var ErrParts = errors.New("the request has too many rows, keys or fields; send at most 5000 rows at a time")

// countedBody is a JSON body that fails as soon as it has too many parts.
type countedBody struct {
	io.ReadCloser
	// room is how many more objects and fields may come.
	room int
	// inText says that a string has begun, and escaped that its last byte was a backslash that escapes the next.
	inText, escaped bool
}

func countParts(r *http.Request) io.ReadCloser {
	if strings.HasPrefix(r.URL.Path, "/v1/blocks") {
		return &countedBody{ReadCloser: r.Body, room: MostPartsOfBlocks}
	}
	return &countedBody{ReadCloser: r.Body, room: MostParts}
}

func (b *countedBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	for _, c := range p[:n] {
		switch {
		case b.escaped:
			b.escaped = false
		case c == '"':
			b.inText = !b.inText
		case b.inText:
			b.escaped = c == '\\'
		case c == '{' || c == ':':
			b.room--
		}
	}
	if b.room < 0 {
		return 0, ErrParts
	}
	return n, err
}
