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
	for size, rejected := range map[int64]bool{0: false, int64(Secret): false, int64(Secret) + 1: true, 3 << 30: true} {
		if err := os.Truncate(path, size); err != nil {
			t.Fatal(err)
		}
		text, err := Read(path, Secret)
		if rejected != errors.Is(err, ErrTooLarge) || rejected && !strings.Contains(err.Error(), "at most 64 KiB") ||
			!rejected && int64(len(text)) != size {
			t.Errorf("%d bytes: have %d bytes and %v", size, len(text), err)
		}
	}
}

// endlessReader never reaches EOF, and counts the bytes read from it.
type endlessReader struct{ read Limit }

func (e *endlessReader) Read(p []byte) (int, error) {
	e.read += Limit(len(p))
	return len(p), nil
}

func TestAStreamIsReadOnlyToItsLimit(t *testing.T) {
	var stream endlessReader
	if _, err := ReadAll(&stream, "stdin", Settings); !errors.Is(err, ErrTooLarge) || stream.read != Settings+1 {
		t.Errorf("have %v after %d bytes", err, stream.read)
	}
}

func TestASecretFromWindowsIsDecoded(t *testing.T) {
	for _, file := range []string{"\ufeffpw", "\xff\xfep\x00w\x00"} {
		if have, err := ReadAll(strings.NewReader(file), "password", Secret); err != nil || string(have) != "pw" {
			t.Errorf("%q: have %q, %v", file, have, err)
		}
	}
}
