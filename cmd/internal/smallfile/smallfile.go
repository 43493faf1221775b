// Package smallfile reads files into memory with a size limit, so that a wrong path, such as a disk image or a device,
// causes a clear error instead of exhausting memory.
package smallfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/quorate/quorate/coordinator/text/textfile"
)

// Limit is a maximum file size in bytes. It is a multiple of 1 KiB.
type Limit int64

// The limits for each kind of file.
const (
	Secret   Limit = 64 << 10 // a password or a token
	Settings Limit = 1 << 20
	PEM      Limit = 4 << 20 // certificates or a key; a bundle of all public CAs is 250 KiB
)

func (l Limit) String() string {
	if l%(1<<20) == 0 {
		return fmt.Sprintf("%d MiB", l>>20)
	}
	return fmt.Sprintf("%d KiB", l>>10)
}

// ErrTooLarge means that a file exceeds its limit.
var ErrTooLarge = errors.New("is too large")

// Read returns the text of a file, in UTF-8. An oversized regular file is rejected without being read.
func Read(path string, limit Limit) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err //nolint:wrapcheck // it names the file
	}
	defer func() { _ = f.Close() }() // nothing was written
	var text bytes.Buffer
	if info, err := f.Stat(); err == nil && info.Mode().IsRegular() {
		if info.Size() > int64(limit) {
			return nil, tooLarge(path, limit)
		}
		text.Grow(int(info.Size()) + bytes.MinRead)
	}
	return readInto(&text, f, path, limit)
}

// ReadAll is like Read for a stream. The name is used in error messages.
func ReadAll(r io.Reader, name string, limit Limit) ([]byte, error) {
	return readInto(new(bytes.Buffer), r, name, limit)
}

func readInto(text *bytes.Buffer, r io.Reader, name string, limit Limit) ([]byte, error) {
	n, err := text.ReadFrom(io.LimitReader(r, int64(limit)+1))
	switch {
	case err != nil:
		return nil, err //nolint:wrapcheck // it names the file
	case n > int64(limit):
		return nil, tooLarge(name, limit)
	}
	return io.ReadAll(textfile.NewReader(text, nil))
}

func tooLarge(name string, limit Limit) error {
	return fmt.Errorf("%s %w: it must be at most %s; check that it is the right file", name, ErrTooLarge, limit)
}
