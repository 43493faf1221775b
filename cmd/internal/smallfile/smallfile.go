// Package smallfile reads a file that has to fit into memory. A wrong path, like that of a disk image or a device, gets a
// refusal that names the limit.
package smallfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
)

// Limit is how many bytes a file can have: a multiple of 1 KiB.
type Limit int64

// The limits, by what a file has.
const (
	Secret   Limit = 64 << 10 // a password or a token
	Settings Limit = 1 << 20
	PEM      Limit = 4 << 20 // certificates or a key; a bundle of all public CAs has 250 KiB
)

func (l Limit) String() string {
	if l%(1<<20) == 0 {
		return fmt.Sprintf("%d MiB", l>>20)
	}
	return fmt.Sprintf("%d KiB", l>>10)
}

// ErrTooLarge means that a file has more bytes than its limit.
var ErrTooLarge = errors.New("is too large")

// Read returns the content of a file. It refuses a regular file that is too large without reading it.
func Read(path string, most Limit) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err //nolint:wrapcheck // it names the file
	}
	defer func() { _ = f.Close() }() // nothing was written
	var text bytes.Buffer
	if about, err := f.Stat(); err == nil && about.Mode().IsRegular() {
		if about.Size() > int64(most) {
			return nil, tooLarge(path, most)
		}
		text.Grow(int(about.Size()) + bytes.MinRead)
	}
	return readInto(&text, f, path, most)
}

// ReadAll is Read for a stream. The name is for messages.
func ReadAll(r io.Reader, name string, most Limit) ([]byte, error) {
	return readInto(new(bytes.Buffer), r, name, most)
}

func readInto(text *bytes.Buffer, r io.Reader, name string, most Limit) ([]byte, error) {
	n, err := text.ReadFrom(io.LimitReader(r, int64(most)+1))
	switch {
	case err != nil:
		return nil, err //nolint:wrapcheck // it names the file
	case n > int64(most):
		return nil, tooLarge(name, most)
	}
	return text.Bytes(), nil
}

func tooLarge(name string, most Limit) error {
	return fmt.Errorf("%s %w: it must be at most %s; check that it is the right file", name, ErrTooLarge, most)
}
