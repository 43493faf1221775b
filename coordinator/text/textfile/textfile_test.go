package textfile

import (
	"io"
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
)

func TestOnlyAMarkOrANameSelectsAnEncoding(t *testing.T) {
	for _, tt := range []struct {
		reason, file string
		named        encoding.Encoding
		want         string
	}{
		{"UTF-8", "řá", nil, "řá"},
		{"UTF-8 with a mark", "\ufeffřá", nil, "řá"},
		{"little-endian UTF-16", "\xff\xfe\x59\x01\xe1\x00", nil, "řá"},
		{"big-endian UTF-16", "\xfe\xff\x01\x59\x00\xe1", nil, "řá"},
		{"a named encoding", "\xf8\xe1", charmap.Windows1250, "řá"},
		{"a mark overrides the name", "\ufeffřá", charmap.Windows1250, "řá"},
		{"invalid UTF-8 stays", "\xf8\xe1", nil, "\xf8\xe1"},
		{"also after a mark", "\ufeff\xf8\xe1", nil, "\xf8\xe1"},
	} {
		have, err := io.ReadAll(NewReader(strings.NewReader(tt.file), tt.named))
		if err != nil || string(have) != tt.want {
			t.Errorf("%s: have %q, %v, want %q", tt.reason, have, err, tt.want)
		}
	}
}
