// Package textfile turns the bytes of every file that a user writes into text.
//
// A file is UTF-8, unless it has a byte order mark or the user names its encoding. Nothing is guessed, because a wrong
// guess stores a customer under a wrong key. Invalid UTF-8 is passed through, so that a parser can name its line.
package textfile

import (
	"cmp"
	"io"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// NewReader returns the text of a file, without its byte order mark. That mark overrides e, which is nil for UTF-8.
func NewReader(file io.Reader, e encoding.Encoding) io.Reader {
	return transform.NewReader(file, unicode.BOMOverride(cmp.Or(e, encoding.Nop).NewDecoder()))
}
