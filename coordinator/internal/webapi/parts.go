package webapi

import (
	"errors"
	"io"
	"net/http"
	"strings"
)

// Limits on the total number of rows, keys and other fields in a request. Each takes memory when decoded, however short
// its encoding. All valid requests stay below these limits.
const (
	MaxParts         = 250_000
	MaxPartsOfBlocks = 400_000
)

// ErrParts means that a request has too many parts.
var ErrParts = errors.New("the request has too many rows, keys or fields; send at most 5000 rows at a time")

// countedBody wraps a JSON body, and fails as soon as it exceeds the limit on parts.
type countedBody struct {
	io.ReadCloser
	// remaining is how many more objects and fields are allowed.
	remaining int
	// inString is set inside a string literal, and escaped if the previous byte started an escape sequence.
	inString, escaped bool
}

func countParts(r *http.Request) io.ReadCloser {
	if strings.HasPrefix(r.URL.Path, "/v1/blocks") {
		return &countedBody{ReadCloser: r.Body, remaining: MaxPartsOfBlocks}
	}
	return &countedBody{ReadCloser: r.Body, remaining: MaxParts}
}

func (b *countedBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	for _, c := range p[:n] {
		switch {
		case b.escaped:
			b.escaped = false
		case c == '"':
			b.inString = !b.inString
		case b.inString:
			b.escaped = c == '\\'
		case c == '{' || c == ':':
			b.remaining--
		}
	}
	if b.remaining < 0 {
		return 0, ErrParts
	}
	return n, err
}
