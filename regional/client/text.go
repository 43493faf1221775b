package client

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"
)

// inUTF8 percent-encodes the bytes of values that are not UTF-8, as agents do. Package json would replace them all with
// one character, so that two customers could share an account.
func inUTF8(descriptors []Descriptor) []Descriptor {
	encoded := slices.Clone(descriptors)
	for i, descriptor := range descriptors {
		encoded[i] = make(Descriptor, len(descriptor))
		for key, value := range descriptor {
			encoded[i][key] = encodeInvalid(value)
		}
	}
	return encoded
}

// encodeInvalid is a copy of normal.Text, because this package imports only the standard library.
func encodeInvalid(value string) string {
	if utf8.ValidString(value) {
		return value
	}
	var b strings.Builder
	for value != "" {
		r, size := utf8.DecodeRuneInString(value)
		if r == utf8.RuneError && size == 1 {
			fmt.Fprintf(&b, "%%%X", value[0])
		} else {
			b.WriteString(value[:size])
		}
		value = value[size:]
	}
	return b.String()
}
