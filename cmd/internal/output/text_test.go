package output

import (
	"fmt"
	"io"
	"strings"
	"testing"
)

func TestNoTableControlsTheTerminal(t *testing.T) {
	const hostile = "é\x1b[2J\a\r\u009b\u202e\u2028\x9b"
	var have strings.Builder
	err := Write(&have, Table, nil, func(w io.Writer) error {
		_, err := fmt.Fprintf(w, "%s\t%s\n", hostile, Line("a\nb"))
		return err
	})
	if want := "é?[2J?????\uFFFD\ta?b\n"; err != nil || have.String() != want {
		t.Errorf("have %q, %v, want %q", have.String(), err, want)
	}
}
