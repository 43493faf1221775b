package smallfile

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestAFileCanHaveExactlyItsLimit(t *testing.T) {
	path := filepath.Join(t.TempDir(), "token")
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for size, refused := range map[int64]bool{0: false, int64(Secret): false, int64(Secret) + 1: true, 3 << 30: true} {
		if err := os.Truncate(path, size); err != nil {
			t.Fatal(err)
		}
		text, err := Read(path, Secret)
		if refused != errors.Is(err, ErrTooLarge) || refused && !strings.Contains(err.Error(), "at most 64 KiB") || !refused && int64(len(text)) != size {
			t.Errorf("%d bytes: have %d bytes and %v", size, len(text), err)
		}
	}
}

// endless counts the bytes that were asked of it.
type endless struct{ read Limit }

func (e *endless) Read(p []byte) (int, error) {
	e.read += Limit(len(p))
	return len(p), nil
}

func TestAStreamIsReadOnlyToItsLimit(t *testing.T) {
	var stream endless
	if _, err := ReadAll(&stream, "stdin", Settings); !errors.Is(err, ErrTooLarge) || stream.read != Settings+1 {
		t.Errorf("have %v after %d bytes", err, stream.read)
	}
}
