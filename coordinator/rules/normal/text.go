package normal

import (
	"bytes"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Text percent-encodes the bytes of a value that are not UTF-8, so that Müller in Latin-1 counts as M%FCller. Keys must
// be UTF-8, but an error would let a request pass uncounted, and one replacement character would merge customers. All
// else stays, including percent signs, so that such a byte does not change which pattern the value matches.
func Text(value string) string {
	if utf8.ValidString(value) {
		return value
	}
	const hex = "0123456789ABCDEF"
	var b strings.Builder
	for value != "" {
		r, size := utf8.DecodeRuneInString(value)
		if r == utf8.RuneError && size == 1 {
			b.Write([]byte{'%', hex[value[0]>>4], hex[value[0]&0xf]})
		} else {
			b.WriteString(value[:size])
		}
		value = value[size:]
	}
	return b.String()
}

// jsonEscape finds escapes in JSON: two halves of a UTF-16 surrogate pair, one half alone, or anything else.
var jsonEscape = regexp.MustCompile(`(?i)\\(?:ud[89ab][0-9a-f]{2}\\ud[c-f][0-9a-f]{2}|ud[89a-f][0-9a-f]{2}|.)`)

// JSON applies Text to the strings of a JSON document, before a decoder can replace or refuse them. Half a surrogate
// pair, which JavaScript and Python write, counts as its three bytes in WTF-8.
func JSON(body []byte) []byte {
	if !utf8.Valid(body) {
		body = []byte(Text(string(body)))
	}
	if !bytes.Contains(body, []byte(`\u`)) {
		return body
	}
	return jsonEscape.ReplaceAllFunc(body, func(escape []byte) []byte {
		if len(escape) != len(`\ud800`) {
			return escape
		}
		half, _ := strconv.ParseUint(string(escape[2:]), 16, 16) // the pattern has matched four digits
		return fmt.Appendf(nil, "%%ED%%%X%%%X", 0x80|half>>6&0x3f, 0x80|half&0x3f)
	})
}
